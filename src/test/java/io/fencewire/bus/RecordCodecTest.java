package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.StoreCondition;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What one JVM writes the other reads, whatever it is, and whatever else comes does no harm. */
class RecordCodecTest {
  private static final String ONE_INSTANCE =
      "1b000000" + "01" + "16000000" // the lengths of the record and of its instance
          + "01" + "06" + hex("GOSSIP") + "1700000000000000" + "01" + "01000000" + hex("j");
  private static final int ROUNDS = 20;

  /** Records with a long message are cut within their first bytes only. */
  private static final int CUTS_MAX = 800;

  private static final int CUT_RECORDS = 4;
  private static final int GARBAGE_ROUNDS = 5_000;
  private static final ConnectionToken TOKEN = new ConnectionToken(new ServerId(1, 2), 3);

  static Stream<Class<? extends BusRecord>> types() {
    return ArbitraryRecords.types().stream();
  }

  @ParameterizedTest
  @MethodSource("types")
  @Tag("slow")
  void aRecordComesBackAsItWas(Class<? extends BusRecord> type) throws WireException {
    for (int seed = 0; seed < ROUNDS; seed++) {
      BusRecord record = new ArbitraryRecords(new SplittableRandom(seed)).next(type);
      assertThat(RecordCodec.decode(RecordCodec.encode(record)))
          .as("seed %d", seed)
          .isEqualTo(record);
    }
  }

  @ParameterizedTest
  @MethodSource("types")
  @Tag("slow")
  void aRecordThatIsCutShortAnywhereIsRefused(Class<? extends BusRecord> type) {
    for (int seed = 0; seed < CUT_RECORDS; seed++) {
      BusRecord record = new ArbitraryRecords(new SplittableRandom(seed)).next(type);
      byte[] bytes = RecordCodec.encode(record);
      for (int length = 0; length < Math.min(bytes.length, CUTS_MAX); length++) {
        byte[] part = Arrays.copyOf(bytes, length);
        assertThat(catchThrowableOfType(WireException.class, () -> RecordCodec.decode(part)))
            .as("seed %d, %d of %d bytes", seed, length, bytes.length)
            .isNotNull();
      }
    }
  }

  @Test
  void jvmsOfVersionFourWriteARecordLikeThis() {
    assertThat(HexFormat.of()
            .formatHex(RecordCodec.encode(
                new ServerCommand.Bye(new RoleInstance(Role.GOSSIP, 0x17, "j")))))
        .isEqualTo("04" + "11" + hex("ServerCommand.Bye") + ONE_INSTANCE);
  }

  @Test
  void componentsThatANewerVersionHasAddedAreSkipped() throws WireException {
    ServerAnswer.Answer answer = new ServerAnswer.Answer(Outcome.FULL, 5);
    byte[] bytes = RecordCodec.encode(answer);
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 3);
    int at = lengthOf(ServerAnswer.Answer.class);
    longer[at] = (byte) (longer[at] + 3);
    assertThat(RecordCodec.decode(longer)).isEqualTo(answer);
  }

  @Test
  void componentsThatAnOlderVersionDidNotHaveAreNothing() throws WireException {
    byte[] bytes = RecordCodec.encode(new RoleAnswer.RoleStats(Map.of("a", 1L), Map.of()));
    byte[] shorter = Arrays.copyOf(bytes, bytes.length - 5); // without the second map
    int at = lengthOf(RoleAnswer.RoleStats.class);
    shorter[at] = (byte) (shorter[at] - 5);
    assertThat(RecordCodec.decode(shorter))
        .isEqualTo(new RoleAnswer.RoleStats(Map.of("a", 1L), Map.of()));
  }

  @Test
  void randomAndDamagedBytesDoNoHarm() {
    List<byte[]> intact = IntStream.range(0, 500)
        .mapToObj(seed -> new ArbitraryRecords(new SplittableRandom(seed)).next())
        .map(RecordCodec::encode)
        .toList();
    int read = 0;
    for (int seed = 0; seed < GARBAGE_ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] bytes = intact.get(random.nextInt(intact.size())).clone();
      for (int i = random.nextInt(4); i >= 0; i--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      read += read(bytes, seed);
    }
    assertThat(read).as("some of them are records").isGreaterThan(250);
  }

  @Test
  void anotherVersionIsRefusedWithItsNumber() {
    byte[] bytes = RecordCodec.encode(new ServerCommand.Drain());
    bytes[0] = 1;
    assertThatThrownBy(() -> RecordCodec.decode(bytes))
        .isInstanceOf(WireException.class)
        .hasMessage("unsupported bus record version 1; this JVM reads version 4 only");
  }

  @Test
  void aRecordThatOnlyANewerVersionHasIsRefusedByName() {
    byte[] bytes = RecordCodec.encode(new ServerCommand.Drain());
    bytes[bytes.length - 5] = 'X';
    assertThatThrownBy(() -> RecordCodec.decode(bytes))
        .isInstanceOf(WireException.class)
        .hasMessage("unknown record 'ServerCommand.DraiX' in this JVM; a newer Fencewire may"
            + " have sent it");
  }

  @Test
  void aReasonOfANewerVersionSaysNothingAndARoleOfOneIsRefused() throws WireException {
    byte[] close =
        RecordCodec.encode(new ServerCommand.CloseConnection(TOKEN, 4, CloseReason.ROTATION));
    close[close.length - 1] = 'X';
    assertThat(RecordCodec.decode(close))
        .isEqualTo(new ServerCommand.CloseConnection(TOKEN, 4, CloseReason.NO_REASON_GIVEN));
    byte[] hello = RecordCodec.encode(
        new ServerCommand.Hello(new RoleInstance(Role.GOSSIP, 1, ""), StoreCondition.ABSENT));
    hello[lengthOf(ServerCommand.Hello.class) + 11] = 'X';
    assertThatThrownBy(() -> RecordCodec.decode(hello)).hasMessageContaining("'XOSSIP'");
  }

  /** Where the length of a record's components stands. */
  private static int lengthOf(Class<?> nested) {
    return 2 + (nested.getDeclaringClass().getSimpleName() + "." + nested.getSimpleName()).length();
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** 1 if it is a record; then it must survive being written and read again. */
  private static int read(byte[] bytes, int seed) {
    try {
      BusRecord record = RecordCodec.decode(bytes);
      if (!RecordCodec.decode(RecordCodec.encode(record)).equals(record)) {
        throw new AssertionError("seed " + seed + ": " + record + " does not come back");
      }
      return 1;
    } catch (WireException e) {
      return 0;
    } catch (RuntimeException e) {
      throw new AssertionError("seed " + seed + " made the reader fail", e);
    }
  }
}
