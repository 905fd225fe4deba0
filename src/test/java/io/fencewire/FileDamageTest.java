package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.FileFinding.Severity;
import io.fencewire.app.check.TextFileKind;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.peer.Gap;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of file is damaged, made newer and made unwritable under a real node. Nothing is lost silently. */
@Tag("slow")
class FileDamageTest {
  private static final long SEED = Long.getLong("damage.seed", 1);
  private static final String ONLY = System.getProperty("damage.only", ".*");

  /** A case mostly waits for its node's timers. */
  private static final int THREADS = 12;

  @TempDir
  private static Path folder;

  private static SampleFiles sample;

  private interface Trial<T> {
    void run(T fault, SampleFiles copy, Vertx vertx) throws Exception;
  }

  @BeforeAll
  static void createSample() throws IOException {
    sample = SampleFiles.create(Files.createDirectory(folder.resolve("sample")));
  }

  @Test
  void theSampleIsIntactAndHasEveryKindOfFile() throws IOException {
    assertThat(check(sample)).isEmpty();
    assertThat(sample.oneOfEachKind().keySet())
        .containsAll(EnumSet.allOf(FileKind.class))
        .contains(TextFileKind.values());

    // These are parts of an offset file, the prefixes of invitations and owners' keys, that of
    // a beacon, and the mark of a file's reference.
    Set<String> known = new HashSet<>(
        Set.of("fwfinish", "fwmarker", "fwinv", "fwenrol", "fwowner", "fwroot", "fwln", "fwfile"));
    // The admin port owns these, not a node: its tests of tokens damage and check them.
    known.addAll(Set.of("fwtokens", "fwshared"));
    // The MQTT bridge owns this, and has only the public API: BridgeStateFileTest damages it.
    known.add("fwbridge");
    Stream.of(FileKind.values()).forEach(kind -> known.add(kind.magic()));
    try (Stream<Path> sources = Files.walk(Path.of("src/main/java"))) {
      for (Path source : sources.filter(Files::isRegularFile).toList()) {
        assertThat(Pattern.compile("\"(fw[a-z]+)\"")
                .matcher(Files.readString(source))
                .results()
                .map(magic -> magic.group(1)))
            .as("a format in %s needs a FileKind", source)
            .isSubsetOf(known);
      }
    }
  }

  @Test
  void damageIsRecoveredOrReported() throws Exception {
    tryAll(
        faults().stream().filter(fault -> fault.type() != FileFault.Type.NEWER).toList(),
        (fault, copy, vertx) -> {
          fault.applyIn(copy.root());
          List<Severity> found = check(copy);
          assertThat(found).doesNotContain(Severity.NEWER);
          assertThat(!fault.isDetectable() || found.contains(Severity.DAMAGED))
              .as("check finds it")
              .isTrue();
          Node node;
          try {
            node = open(fault, copy, vertx);
          } catch (Exception refusal) {
            assertThat(fault.kind())
                .as("%s", refusal)
                .isIn(
                    TextFileKind.NODE_KEY,
                    TextFileKind.OWNER_KEY,
                    FileKind.MEMBERSHIP,
                    FileKind.HISTORY);
            if (fault.content() != null) {
              assertThat(copy.content().get(fault.file()))
                  .as("the refused file")
                  .isEqualTo(fault.content());
            }
            assertThat(found).contains(Severity.DAMAGED);
            return;
          }
          if (node == null) {
            assertThat(fault.isDetectable() && !fault.isInHeader())
                .as("an owner goes on with damage")
                .isFalse();
          } else {
            assertNothingIsLost(fault, copy, vertx, node);
            assertThat(await(node.health()).causes().containsKey("damage"))
                .as("health agrees with check")
                .isEqualTo(found.contains(Severity.DAMAGED));
            await(node.close());
            assertSetAside(fault, copy, found.contains(Severity.DAMAGED));
          }
        });
  }

  @Test
  void whatIsNewerIsRefusedBeforeAnyFileChanges() throws Exception {
    List<FileFault> newer = new ArrayList<>(
        faults().stream().filter(fault -> fault.type() == FileFault.Type.NEWER).toList());
    Bytes version = Bytes.wrap(StateFileCodec.finish(
        StateFileCodec.begin("fwdirver").u32(DirectoryVersion.THIS_RELEASE + 1)));
    for (String directory : List.of("hub/", "hub.key.network/", "owner/")) {
      newer.add(new FileFault(
          FileKind.VERSION, directory + DirectoryVersion.NAME, FileFault.Type.NEWER, 12, version));
    }
    tryAll(newer, (fault, copy, vertx) -> {
      fault.applyIn(copy.root());
      Files.writeString(copy.root().resolve("hub/copies.state.tmp"), "a start would delete this");
      Map<String, Bytes> before = copy.content();

      assertThat(check(copy)).containsOnly(Severity.NEWER);
      assertThatThrownBy(() -> open(fault, copy, vertx))
          .hasMessageContainingAll("a newer release", "restore a backup");
      assertThat(copy.content()).isEqualTo(before);
    });
  }

  @Test
  void aFailedWriteShowsInHealthAndIsRetried() throws Exception {
    failEachKind(false);
  }

  @Test
  void aFailedWriteIsRetriedAtAStop() throws Exception {
    failEachKind(true);
  }

  private static void failEachKind(boolean stops) throws Exception {
    Map<Enum<?>, String> files = sample.oneOfEachKind();
    // No running node writes these. A failure ends the start or the command that does.
    files
        .keySet()
        .removeAll(Set.of(TextFileKind.NODE_KEY, TextFileKind.OWNER_KEY, FileKind.HISTORY));
    files.remove(FileKind.BLOB_DATA); // its transfer fails
    files.remove(FileKind.BLOB_LOSSES); // only release 5 has written it
    files.remove(FileKind.DELTA); // only a large state file has one; see StateFileStoreTest
    files.remove(FileKind.SEGMENT_LIST); // only a stop writes it, and a start does without it
    if (stops) {
      files.remove(FileKind.LEDGER); // nobody has heard of a code or a grant that is not on disk
    }
    tryAll(List.copyOf(files.keySet()), (kind, copy, vertx) -> {
      WriteFault fault =
          new WriteFault(kind, copy.root().resolve(Objects.requireNonNull(files.get(kind))));
      Node node = fault.start(vertx, copy.options());
      changeAllFiles(copy, vertx, node);
      Patience.until(
          () -> await(node.health()).causes().containsKey("disk"), () -> "health is good");

      fault.heal();
      if (!stops) {
        Patience.until(
            () -> fault.isWritten() && !await(node.health()).causes().containsKey("disk"),
            () -> "no retry");
      }
      await(node.close());

      assertThat(fault.isWritten()).isTrue();
      assertThat(new TreeCheck(copy.root().resolve("hub")).run(bytes -> {})).isEmpty();
    });
  }

  /** Some of these calls fail or wait with the disk, so none is awaited. */
  private static void changeAllFiles(SampleFiles copy, Vertx vertx, Node node) {
    copy.addPeer(vertx, node);
    PeerNetwork network = node.network();
    SampleFiles.publishAndEvict(node);
    network.publish("orders", Buffer.buffer("order 9"));
    network.purge("manuals").compose(purged -> SampleFiles.publishFile(node, "photos", 10));
    SampleFiles.createCodes(node, "acme/3");
    network.replay("orders").handler(order -> {});
    network.read(
        "orders", "billing", SampleFiles.billing(), order -> Future.failedFuture("no database"));
    PrivateNetworkFixture.table(node, "prices")
        .complete()
        .onSuccess(done -> network.publish("prices", Buffer.buffer("1=2")));
    NetworkOwner.open(vertx, copy.root().resolve("owner").toString())
        .compose(owner -> owner.setBootstrap(node.address().toString()));
  }

  private static List<FileFault> faults() throws IOException {
    Random random = new Random(SEED);
    List<FileFault> all = new ArrayList<>();
    Map<Enum<?>, String> files = sample.oneOfEachKind();
    files.remove(FileKind.BLOB_DATA); // it is verified when it is used, as FileTransferTest shows
    for (Map.Entry<Enum<?>, String> one : files.entrySet()) {
      all.addAll(FileFault.all(
          one.getKey(),
          one.getValue(),
          Files.readAllBytes(sample.root().resolve(one.getValue())),
          random));
    }
    return all;
  }

  /** Starts the hub. For a file of the owner, it opens that folder and returns null. */
  private static @Nullable Node open(FileFault fault, SampleFiles copy, Vertx vertx) {
    if (fault.file().startsWith("owner")) {
      await(NetworkOwner.open(vertx, copy.root().resolve("owner").toString()));
      return null;
    }
    return await(Fencewire.start(vertx, copy.options()));
  }

  private static void assertNothingIsLost(
      FileFault fault, SampleFiles copy, Vertx vertx, Node node) {
    assertThat(node.identity()).isEqualTo(sample.hub());
    PolicyState policy = Objects.requireNonNull(PolicyRegistry.ofNode(vertx, node.name()));
    assertThat(policy.current().version()).isEqualTo(sample.policy());
    if (fault.isOf(FileKind.MANIFEST)) { // no other member has it here
      assertThat(await(node.health()).toString()).contains("a manifest is missing");
      return;
    }
    if (fault.isOf(FileKind.SEGMENT, FileKind.LOG_ENDS, FileKind.STORE_STATE)
        && !fault.isInHeader()) {
      copy.addPeer(vertx, node);
    }
    boolean mayHaveGaps = fault.isOf(FileKind.SEGMENT) && !fault.isInHeader();
    Set<String> missing = new ConcurrentSkipListSet<>(Set.of("read 3"));
    IntStream.rangeClosed(5, 8).forEach(number -> missing.add("read " + number));
    IntStream.rangeClosed(1, 8).forEach(number -> missing.add("replay " + number));
    BiConsumer<String, Gap> excuse = (what, gap) -> LongStream.rangeClosed(gap.from(), gap.to())
        .filter(any -> mayHaveGaps)
        .forEach(number -> missing.remove(what + number));
    PeerNetwork network = node.network();
    network
        .replay("orders")
        .gapHandler(gap -> excuse.accept("replay ", gap))
        .handler(order -> missing.remove("replay " + order.number()));
    await(network.reader("orders", "billing").deadLetters())
        .forEach(letter -> missing.remove("read " + letter.id().number()));
    Set<Long> read = ConcurrentHashMap.newKeySet();
    await(network.read(
        "orders",
        "billing",
        SampleFiles.billing().setGapHandler(gap -> excuse.accept("read ", gap)),
        order -> {
          read.add(order.number());
          missing.remove("read " + order.number());
          return Future.succeededFuture();
        }));

    if (fault.isOf(FileKind.LOG_ENDS, FileKind.STORE_STATE)
        && !await(node.health()).isDegraded()) {
      missing.add("the gap of an evicted message");
      network
          .replay("weather")
          .gapHandler(gap -> missing.remove("the gap of an evicted message"))
          .handler(none -> {});
    }
    Latest<String> prices = PrivateNetworkFixture.table(node, "prices");
    Patience.until(
        () -> missing.isEmpty()
            && prices.size() == SampleFiles.PRICES
            && prices.missingValues().isEmpty(),
        () -> missing + " are missing, and " + prices.size() + " prices are there");
    if (fault.isInHeader() || !fault.isOf(FileKind.OFFSETS, FileKind.LETTERS)) {
      assertThat(read).as("no needless repeat").isSubsetOf(5L, 6L, 7L, 8L);
    }
  }

  /** The node has repaired its files, and has kept the damaged bytes. */
  private static void assertSetAside(FileFault fault, SampleFiles copy, boolean isDamage)
      throws IOException {
    // A ledger that has lost records stays damaged, or its enroller would repeat their serials.
    boolean hasLostGrants = fault.isOf(FileKind.LEDGER)
        && !Objects.equals(copy.content().get(fault.file()), sample.content().get(fault.file()));
    Set<Severity> left =
        hasLostGrants ? Set.of(Severity.SET_ASIDE, Severity.DAMAGED) : Set.of(Severity.SET_ASIDE);
    assertThat(Set.copyOf(check(copy))).isEqualTo(isDamage ? left : Set.of());

    if (isDamage && fault.content() != null) {
      assertThat(copy.content().containsValue(fault.content()))
          .as("the damaged bytes are kept")
          .isTrue();
    }
  }

  private static List<Severity> check(SampleFiles files) throws IOException {
    Map<String, Bytes> before = files.content();
    List<FileFinding> findings = new TreeCheck(files.root()).run(bytes -> {});
    assertThat(files.content()).as("the files after a check").isEqualTo(before);
    return findings.stream()
        .map(FileFinding::severity)
        .filter(one -> one != Severity.NOTE)
        .toList();
  }

  private static <T> void tryAll(List<T> faults, Trial<T> trial) throws Exception {
    List<String> failures = new CopyOnWriteArrayList<>();
    List<Callable<Boolean>> cases = new ArrayList<>();
    faults.stream()
        .filter(fault -> fault.toString().matches(ONLY))
        .forEach(fault -> cases.add(() -> {
          Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
          try {
            trial.run(fault, sample.copyTo(Files.createTempDirectory(folder, "case")), vertx);
            return true;
          } catch (Exception | AssertionError failure) {
            return failures.add(fault + ": " + failure);
          } finally {
            await(vertx.close());
          }
        }));
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (var end : threads.invokeAll(cases)) {
        end.get();
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(failures)
        .as("%d cases with -Ddamage.seed=%d; -Ddamage.only=REGEX selects some", cases.size(), SEED)
        .isEmpty();
  }
}
