package io.fencewire.service.enrol;

import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentCode;
import io.fencewire.policy.SerialSet;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.enrol.EnrolmentLedger.RefusalException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The codes and grants of an enroller, and what a crash after any record leaves of them. */
class EnrolmentLedgerTest {
  private static final EnrollerEntry NORTH = new EnrollerEntry(
      id(1),
      "north",
      "station",
      "hub",
      "acme/",
      2,
      100_000,
      false,
      null,
      SerialSet.NONE,
      SerialSet.NONE);

  private final EnrolmentLedger ledger = new EnrolmentLedger(NORTH.key());

  private static EnrolmentApplication application(int device, EnrolmentCode code) {
    return EnrolmentApplication.sign(NETWORK, key(device), NORTH.key(), 0, code, Bytes.EMPTY);
  }

  private static EnrolmentLedger restored(List<byte[]> records) throws WireException {
    EnrolmentLedger restored = new EnrolmentLedger(NORTH.key());
    for (byte[] record : records) {
      restored.restore(new ByteReader(record, 0, record.length));
    }
    return restored;
  }

  private EnrolmentCode code(String name, boolean replaces) {
    return ledger
        .createCodes(
            NORTH, List.of(name), 1_000, replaces, new Random(ledger.unsaved().size()))
        .get(0);
  }

  private static EnrolledNode redeem(
      EnrolmentLedger ledger, EnrolmentApplication application, long wallMillis)
      throws RefusalException {
    return ledger.grant(NORTH, ledger.claimOfCode(application, wallMillis));
  }

  private void approve(PeerId device, String name) throws RefusalException {
    ledger.grant(NORTH, EnrolmentLedger.claimOfApproval(NORTH, device, name, false));
  }

  @Test
  void ofTwoKeysThatHaveClaimedOneCodeOnlyTheFirstGetsAGrant() throws RefusalException {
    EnrolmentCode code = code("acme/a", true);
    EnrolmentLedger.Claim late = ledger.claimOfCode(application(11, code), 0);
    redeem(ledger, application(10, code), 0);
    assertThatThrownBy(() -> ledger.grant(NORTH, late))
        .hasMessageContaining("another key has used this code");
  }

  @Test
  void aCodeEnrolsOneKeyAlsoAfterARestart() throws Exception {
    EnrolmentCode code = code("acme/a", false);
    EnrolledNode first = redeem(ledger, application(10, code), 0);
    EnrolmentLedger restarted = restored(ledger.unsaved());
    assertThat(restarted.grantOf(first.identity())).isEqualTo(first);
    assertThatThrownBy(() -> redeem(restarted, application(11, code), 0))
        .hasMessageContaining("another key has used this code");
    assertThat(redeem(restored(ledger.unsaved().subList(0, 1)), application(11, code), 0)
            .grant())
        .isEqualTo(first.grant());
  }

  @Test
  void aProofIsWorthNothingForAnotherKey() {
    EnrolmentApplication heard = application(10, code("acme/a", false));
    EnrolmentApplication replayed = new EnrolmentApplication(
        NORTH.key(), id(11), 0, heard.codeIndex(), heard.proof(), Bytes.EMPTY, Bytes.EMPTY);
    assertThatThrownBy(() -> redeem(ledger, replayed, 0)).hasMessage("it has not made this code");
  }

  @Test
  void aReplacementCodeGivesTheNextGenerationOnce() throws RefusalException {
    approve(id(10), "acme/a");
    assertThatThrownBy(() -> approve(id(11), "acme/a")).hasMessageContaining("is in use");
    EnrolmentCode code = code("acme/a", true);
    assertThat(redeem(ledger, application(11, code), 999).grant())
        .isEqualTo(new Issuer(NORTH.key(), 2, 2, "a"));
    assertThatThrownBy(() -> redeem(ledger, application(12, code), 999))
        .hasMessageContaining("another key has used this code");
  }

  @Test
  void ifOneNameIsRefusedNoCodeIsMade() {
    assertThatThrownBy(() -> ledger.createCodes(
            NORTH, List.of("acme/a", "acme/" + "b".repeat(37)), 1, false, new Random(1)))
        .hasMessageContaining("has 37 bytes after 'acme/'");
    assertThat(ledger.unsaved()).isEmpty();
  }

  @Test
  void aLedgerWithoutOneOfItsRecordsIsNotRead() throws RefusalException {
    approve(id(10), "acme/a");
    approve(id(11), "acme/b");
    assertThatThrownBy(() -> restored(ledger.unsaved().subList(1, 2)))
        .isInstanceOf(WireException.class);
  }

  @Test
  void itGrantsAHundredThousandNamesAndIsThenFull() throws Exception {
    for (int device = 0; device < 100_000; device++) {
      assertThat(ledger.isFull(NORTH)).isFalse();
      approve(id(device), "acme/" + device);
    }
    assertThat(ledger.isFull(NORTH)).isTrue();
    assertThat(restored(ledger.unsaved()).grantsAfter(99_999))
        .containsExactly(
            new EnrolledNode(id(99_999), new Issuer(NORTH.key(), 100_000, 1, "99999")));
  }
}
