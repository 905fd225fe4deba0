package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Valid messages drawn at random. */
public final class RandomMessages {
  private final RandomGenerator random;

  public RandomMessages(RandomGenerator random) {
    this.random = random;
  }

  public WireMessage next(MessageType type) {
    return switch (type) {
      case BLOCK_REQUEST -> new AleoBlockRequest(random.nextInt(1000), 1000 + u32() / 2);
      case BLOCK_RESPONSE -> random.nextInt(4) == 0 ? noBlocks() : blocks();
      case CHALLENGE_REQUEST -> new ChallengeRequest(u32(), u16(), nodeType(), peer(), u64());
      case CHALLENGE_RESPONSE ->
        new ChallengeResponse(bytes(280), bytes(32), bytes(1 + random.nextInt(128)), u64());
      case DISCONNECT -> disconnect(random.nextInt(256));
      case PEER_REQUEST -> new AddressRequest();
      case PEER_RESPONSE -> new AddressResponse(list(0, 255, this::address));
      case PING ->
        random.nextBoolean()
            ? new Ping(u32(), nodeType(), null)
            : new Ping(u32(), nodeType(), locators(), random.nextBoolean() ? null : u32());
      case PONG -> new Pong(oneOf(Pong.Fork.values()));
      case PUZZLE_REQUEST -> new AleoPuzzleRequest();
      case PUZZLE_RESPONSE -> new AleoPuzzleResponse(bytes(32), bytes(280));
      case UNCONFIRMED_SOLUTION -> new UnconfirmedSolution(u64(), upTo(200));
      case UNCONFIRMED_TRANSACTION -> new UnconfirmedTransaction(bytes(32), upTo(5000));
      case VERDICT ->
        random.nextBoolean()
            ? new HandshakeVerdict(true, 0)
            : new HandshakeVerdict(
                false, random.nextInt(256), list(0, HandshakeVerdict.OTHERS_MAX, this::address));
      case NONCE_PING -> new NoncePing(u64());
      case NONCE_PONG -> new NoncePong(u64());
      case BATCH -> batch();
      case HAVE -> new HaveBatchesMessage(list(1, LogRange.RANGES_MAX, this::range));
      case WANT ->
        new WantBatchesMessage(list(1, LogRange.RANGES_MAX, this::range), random.nextBoolean());
      case STOP -> new StopPushMessage(list(1, LogRange.RANGES_MAX, this::log));
      case GONE -> new BatchesGoneMessage(list(1, LogRange.RANGES_MAX, this::range));
      case REQUEST -> new Request(u32(), u64(), 1 + u32() / 2, topic(), upTo(200));
      case REPLY -> new Reply(u32(), random.nextBoolean() ? null : failure(), upTo(200));
      case STREAM_OPEN -> new StreamOpen(u32(), topic());
      case STREAM_DATA -> new StreamData(u32(), random.nextBoolean(), upTo(200));
      case STREAM_CREDIT -> new StreamCredit(u32(), u32(), u32());
      case STREAM_RESET -> new StreamReset(u32(), failure(), u32());
      case FRAGMENT -> new FrameFragment(bytes(1 + random.nextInt(200)));
      case TOPICS -> new TopicFilter(list(0, 4, this::topic), list(0, 2, this::topic));
      case UPLINK ->
        new UplinkStatus(
            random.nextBoolean(),
            random.nextBoolean(),
            Stream.generate(() -> PeerId.of(bytes(PeerId.SIZE).unwrap()))
                .limit(random.nextInt(UplinkStatus.HUBS_MAX + 1))
                .toList());
      case ENROLMENT -> new EnrolmentMessage(upTo(500));
      case POLICY -> new PolicyMessage(bytes(1 + random.nextInt(500)));
    };
  }

  private AleoBlockResponse blocks() {
    return new AleoBlockResponse(
        1 + random.nextInt(9),
        10 + u32() / 2,
        upTo(999),
        random.nextBoolean() ? 0 : 12 + random.nextInt(20));
  }

  private AleoNoBlocksResponse noBlocks() {
    long start = random.nextInt(1000);
    return random.nextBoolean()
        ? new AleoNoBlocksResponse(
            start, start + 5, AleoNoBlocksResponse.Why.PRUNED, start + 1 + u32() / 2)
        : new AleoNoBlocksResponse(
            start, start + 5, AleoNoBlocksResponse.Why.NOT_YET, start + random.nextInt(4));
  }

  private Failure failure() {
    return Objects.requireNonNull(Failure.ofCode(1 + random.nextInt(3)));
  }

  private Batch batch() {
    return Batch.signed(
        bytes(8),
        log(),
        1 + u32(),
        1 + u32(),
        u64(),
        topic(),
        list(1, 20, () -> upTo(200)),
        random.nextBoolean() ? Bytes.EMPTY : bytes(Batch.CERTIFICATE_SIZE),
        digest -> bytes(64));
  }

  private LogRange range() {
    long from = 1 + u32();
    return new LogRange(log(), from, from + u32());
  }

  private LogId log() {
    return new LogId(peer(), u64());
  }

  private Disconnect disconnect(int code) {
    return new Disconnect(code, code == 14 ? u16() : 0);
  }

  /** Which blocks a node has, up to some height. */
  public AleoBlockLocators locators() {
    return SampleChain.upTo(random.nextInt(50_000), bytes(32));
  }

  /** Characters of one, two, three and four bytes. */
  private String topic() {
    StringBuilder topic = new StringBuilder();
    for (int i = 1 + random.nextInt(63); i > 0; i--) {
      topic.append(oneOf("t", "é", "水", "🜁"));
    }
    return topic.toString();
  }

  private ListenAddress address() {
    return ListenAddress.of(bytes(random.nextBoolean() ? 4 : 16).toArray(), u16());
  }

  private <T> List<T> list(int min, int max, Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(min, max + 1)).toList();
  }

  @SafeVarargs
  private final <T> T oneOf(T... values) {
    return values[random.nextInt(values.length)];
  }

  private NodeType nodeType() {
    return oneOf(NodeType.values());
  }

  private PeerId peer() {
    return PeerId.of(bytes(PeerId.SIZE).toArray());
  }

  private Bytes upTo(int max) {
    return bytes(random.nextInt(max + 1));
  }

  private Bytes bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private int u16() {
    return random.nextInt(0x10000);
  }

  private long u32() {
    return random.nextLong(0x1_0000_0000L);
  }

  private long u64() {
    return random.nextLong();
  }
}
