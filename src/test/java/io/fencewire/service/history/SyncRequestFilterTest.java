package io.fencewire.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.policy.ReadScope;
import org.junit.jupiter.api.Test;

/** The rules that no honest peer triggers. */
class SyncRequestFilterTest {
  @Test
  void aRestrictedPeersDenialIsTemporary() {
    assertThat(SyncRequestFilter.withoutDenial(new SyncFailure(FailureKind.DENIED, "no")))
        .isEqualTo(new SyncFailure(FailureKind.TEMPORARY, "no"));
  }

  @Test
  void anUnknownPeerIsNotAsked() {
    assertThat(
            SyncRequestFilter.refusal(new CatalogRequest(0, 0, 0), ReadScope.ALL, ReadScope.NONE))
        .isNotNull();
  }
}
