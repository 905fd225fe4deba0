package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.storage.replica.ReplicaState.Lifecycle;
import io.fencewire.storage.replica.ReplicaState.Origin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The transitions of a replica and of its catalog. */
class ReplicaStateTest {
  private static final long SEQUENCE = 9;

  private final ReplicaState replica = new ReplicaState(
      new ReplicaAddress(Fakes.peer(2), ""),
      new ReplicaReputation(new ReplicaReputation()),
      new TaskScheduler(0));
  private final CatalogProgress catalog = replica.catalog();

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # events                              | lifecycle | down  | trusted
      connect                               | ACTIVE    | false | true
      connect disconnect                    | ACTIVE    | true  | true
      connect connect disconnect            | ACTIVE    | false | true
      connect begin disconnect end          | ACTIVE    | true  | true
      connect disconnect pull               | ACTIVE    | true  | true
      begin end                             | ACTIVE    | false | true
      meet unreachable                      | ACTIVE    | true  | true
      connect unreachable                   | ACTIVE    | false | true
      meet timeout timeout                  | ACTIVE    | false | true
      meet timeout timeout timeout          | ACTIVE    | true  | true
      meet timeout timeout pull timeout     | ACTIVE    | false | true
      connect unsupported                   | ACTIVE    | false | false
      connect unsupported connect           | ACTIVE    | false | true
      connect expel                         | ACTIVE    | false | false
      meet retire                           | REPLACED  | true  | false
      meet retire connect                   | ACTIVE    | false | true
      meet remove retire                    | REMOVED   | true  | false
      """)
  void eventsChangeTheReplica(
      String events, Lifecycle lifecycle, boolean isDown, boolean isTrusted) {
    apply(events);

    assertThat(replica.lifecycle()).isEqualTo(lifecycle);
    assertThat(replica.isDown()).isEqualTo(isDown);
    assertThat(replica.isTrusted()).isEqualTo(isTrusted);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # events                              | state        | stale | requested | next read after
      connect                               | UNKNOWN      | false | true      | 0
      connect begin end                     | LISTED       | false | false     | 9
      connect begin timeout                 | UNKNOWN      | false | true      | 0
      connect begin connect end             | UNKNOWN      | false | true      | 9
      connect begin end notice              | LISTED       | true  | false     | 9
      connect begin notice end              | LISTED       | true  | false     | 9
      connect notice begin end              | LISTED       | false | false     | 9
      connect begin end widen connect       | INSUFFICIENT | false | true      | 0
      connect begin widen end               | INSUFFICIENT | false | true      | 0
      connect widen begin end               | LISTED       | false | false     | 9
      connect begin truncate end            | LISTED       | false | false     | 9
      connect begin truncate end connect    | UNKNOWN      | false | true      | 0
      """)
  void eventsChangeTheCatalog(
      String events,
      CatalogProgress.State state,
      boolean isStale,
      boolean isRequested,
      long since) {
    apply(events);

    assertThat(catalog.state()).isEqualTo(state);
    assertThat(catalog.isStale()).isEqualTo(isStale);
    assertThat(catalog.isRequested()).isEqualTo(isRequested);
    assertThat(catalog.isReading()).isFalse();
    assertThat(catalog.readBegan()).isEqualTo(since);
  }

  @Test
  void aSecondaryFollowsItsPrimary() {
    apply("connect");
    ReplicaState secondary = replica.secondaryAdded(7);
    secondary.met();
    assertThat(secondary.origin()).isEqualTo(Origin.PEER_JVM);
    assertThat(secondary.isConnected()).isTrue();

    apply("disconnect");
    assertThat(secondary.isDown()).isTrue();

    apply("remove");
    assertThat(secondary.lifecycle()).isEqualTo(Lifecycle.REPLACED);
    assertThat(replica.secondaries()).isEmpty();
  }

  private void apply(String events) {
    for (String event : events.split(" ")) {
      switch (event) {
        case "connect" -> replica.connected(true);
        case "disconnect" -> replica.disconnected();
        case "meet" -> replica.met();
        case "begin" -> catalog.readBegan();
        case "end" -> replica.listingEnded(1, SEQUENCE, true);
        case "pull" -> replica.pullEnded();
        case "timeout" -> replica.listingFailed(FailureKind.TEMPORARY, 0);
        case "unreachable" -> replica.listingFailed(FailureKind.UNREACHABLE, 0);
        case "unsupported" -> replica.listingFailed(FailureKind.UNSUPPORTED, 0);
        case "expel" -> replica.membershipChanged(true);
        case "retire" -> replica.retired();
        case "remove" -> replica.removed();
        case "widen" -> catalog.widened();
        case "truncate" -> catalog.truncated();
        case "notice" -> {
          catalog.noticed();
          catalog.requestedBy(1_000);
        }
        default -> throw new IllegalArgumentException(event);
      }
    }
  }
}
