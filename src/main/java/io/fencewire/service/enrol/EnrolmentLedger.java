package io.fencewire.service.enrol;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentCode;
import io.fencewire.policy.NameHolder;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The codes and the grants of one enroller. Each change is also a record, which must be on disk before anybody hears of that change.
 * docs/internals/formats.md has the format.
 */
final class EnrolmentLedger {

  private static final int CODE = 1;
  private static final int GRANT = 2;
  private static final long NO_CODE = 0xffff_ffffL;

  private final PeerId key;
  private final List<Code> codes = new ArrayList<>();
  private final BitSet usedCodes = new BitSet();
  // In the order of their serials.
  private final List<EnrolledNode> grants = new ArrayList<>();
  private final Map<PeerId, EnrolledNode> byNode = new HashMap<>();
  private final Map<String, EnrolledNode> latestByName = new HashMap<>();
  private final List<byte[]> unsaved = new ArrayList<>();

  private record Code(Bytes secret, String name, long expiresAt, boolean replaces) {}

  /**
   * A name that a code or the application gives to a device, and that is not granted yet.
   *
   * @param name the part after the prefix
   * @param code the index of its code, or {@link #NO_CODE}
   */
  record Claim(PeerId device, String name, boolean replaces, long code) {}

  /** The ledger does not permit a grant. */
  static final class RefusalException extends Exception {
    private static final long serialVersionUID = 1;

    private RefusalException(String reason) {
      super(reason, null, false, false);
    }
  }

  /** An empty one, of the enroller with this key. */
  EnrolmentLedger(PeerId key) {
    this.key = key;
  }

  /** The highest serial. */
  int serials() {
    return grants.size();
  }

  /** Whether it has used all serials that the policy permits. */
  boolean isFull(EnrollerEntry enroller) {
    return grants.size() >= enroller.serialMax();
  }

  /** The grants after a serial. */
  List<EnrolledNode> grantsAfter(long serial) {
    return Collections.unmodifiableList(
        grants.subList((int) Math.min(serial, grants.size()), grants.size()));
  }

  /** The grant that a node has got; null if it has none. */
  @Nullable
  EnrolledNode grantOf(PeerId node) {
    return byNode.get(node);
  }

  /**
   * Makes a code for each name, or none.
   *
   * @param expiresAt on this enroller's wall clock
   * @param replaces whether the names may be in use
   * @throws IllegalArgumentException if it can't grant one of the names
   */
  List<EnrolmentCode> createCodes(
      EnrollerEntry enroller,
      List<String> members,
      long expiresAt,
      boolean replaces,
      RandomGenerator random) {
    Set<String> names = new LinkedHashSet<>();
    for (String member : members) {
      String name = enroller.suffixOf(member);
      if (!names.add(name)) {
        throw new IllegalArgumentException(
            "the name '" + enroller.prefix() + name + "' is given twice");
      }
      String refusal = refusalOf(enroller, name, replaces);
      if (refusal != null) {
        throw new IllegalArgumentException(refusal);
      }
    }
    if (codes.size() + names.size() > EnrolmentCode.INDEX_MAX + 1) {
      throw new IllegalStateException("enroller '" + enroller.name() + "' has reached its limit of "
          + (EnrolmentCode.INDEX_MAX + 1) + " codes; add another enroller");
    }
    List<EnrolmentCode> created = new ArrayList<>();
    for (String name : names) {
      EnrolmentCode code = EnrolmentCode.draw(key, codes.size(), random);
      ByteWriter record = new ByteWriter(80)
          .u8(CODE)
          .u32(code.index())
          .bytes(code.secret())
          .u64(expiresAt)
          .u8(replaces ? 1 : 0);
      TopicMessage.encode(name, record);
      unsaved.add(record.toArray());
      codes.add(new Code(code.secret(), name, expiresAt, replaces));
      created.add(code);
    }
    return created;
  }

  /** Why an earlier grant of a name forbids another; null if none does. */
  private @Nullable String refusalOf(EnrollerEntry enroller, String name, boolean replaces) {
    EnrolledNode latest = latestByName.get(name);
    return latest == null
        ? null
        : new NameHolder(enroller.name(), enroller.stateOf(latest.grant().serial()), false)
            .refusal(enroller, enroller.prefix() + name, replaces);
  }

  /** The claim of an application's code. Only the holder of a code learns why that is refused. */
  Claim claimOfCode(EnrolmentApplication application, long wallMillis) throws RefusalException {
    int index = application.codeIndex();
    Code code = index < codes.size() ? codes.get(index) : null;
    if (code == null
        || !MessageDigest.isEqual(
            EnrolmentCode.proof(code.secret, application.device()).toArray(),
            application.proof().toArray())) {
      throw new RefusalException("it has not made this code");
    }
    checkUnused(index);
    if (wallMillis >= code.expiresAt) {
      throw new RefusalException(
          "this code has expired at " + Instant.ofEpochMilli(code.expiresAt) + "; make another");
    }
    return new Claim(application.device(), code.name, code.replaces, index);
  }

  private void checkUnused(int code) throws RefusalException {
    if (usedCodes.get(code)) {
      throw new RefusalException(
          "another key has used this code. If this device has lost its key, order its replacement");
    }
  }

  /** The claim to a name that the application has approved. */
  static Claim claimOfApproval(
      EnrollerEntry enroller, PeerId device, String member, boolean replaces)
      throws RefusalException {
    try {
      return new Claim(device, enroller.suffixOf(member), replaces, NO_CODE);
    } catch (IllegalArgumentException wrong) {
      throw new RefusalException(String.valueOf(wrong.getMessage()));
    }
  }

  /** Grants a claim, unless a grant of this ledger forbids it. The ledger must not be full. */
  EnrolledNode grant(EnrollerEntry enroller, Claim claim) throws RefusalException {
    PeerId device = claim.device;
    String name = claim.name;
    long code = claim.code;
    if (code != NO_CODE) {
      checkUnused((int) code); // another key may have claimed it too
    }
    EnrolledNode latest = latestByName.get(name);
    int generation = latest == null ? 1 : latest.grant().generation() + 1;
    String refusal = refusalOf(enroller, name, claim.replaces);
    if (refusal != null) {
      throw new RefusalException(refusal);
    }
    if (generation > Issuer.GENERATION_MAX) {
      throw new RefusalException(
          "it has reached its limit of " + Issuer.GENERATION_MAX + " grants for one name");
    }
    EnrolledNode node =
        new EnrolledNode(device, new Issuer(key, grants.size() + 1L, generation, name));
    unsaved.add(new ByteWriter(96)
        .u8(GRANT)
        .u32(code)
        .bytes(device.toBytes())
        .bytes(node.grant().naming())
        .toArray());
    add(node, code);
    return node;
  }

  private void add(EnrolledNode node, long code) {
    grants.add(node);
    byNode.put(node.identity(), node);
    latestByName.put(node.grant().name(), node);
    if (code != NO_CODE) {
      usedCodes.set((int) code);
    }
  }

  /** The records that are not on disk yet. */
  List<byte[]> unsaved() {
    return List.copyOf(unsaved);
  }

  /** So many of those are on disk now. */
  void saved(int count) {
    unsaved.subList(0, count).clear();
  }

  /** Takes in the next record of the file. */
  void restore(ByteReader in) throws WireException {
    int kind = in.u8("kind");
    long code = in.u32("code");
    if (kind == CODE && code == codes.size()) {
      Bytes secret = in.bytes(EnrolmentCode.SECRET_SIZE, "secret");
      long expiresAt = in.u64("expiry");
      boolean replaces = in.flag("replacement");
      codes.add(new Code(secret, TopicMessage.decode(in), expiresAt, replaces));
      return;
    }
    EnrolledNode node = kind == GRANT
        ? new EnrolledNode(PeerId.of(in.array(PeerId.SIZE, "node")), Issuer.readNaming(key, in))
        : null;
    if (node == null
        || node.grant().serial() != grants.size() + 1
        || (code != NO_CODE && code >= codes.size())) {
      throw new WireException("a record of a ledger does not follow the one before it");
    }
    add(node, code);
  }
}
