package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys of one private network, and policies and batches that they have signed. */
public final class PolicySamples {
  public static final SigningIdentity ROOT = key(1);
  public static final SigningIdentity OWNER = key(2);

  /** The key of the invitation {@code fleet}. */
  public static final SigningIdentity FLEET = key(3);

  /** A node of that invitation. */
  public static final SigningIdentity NODE = key(4);

  /** The node {@code solo}, which is listed by its own key. */
  public static final SigningIdentity SOLO = key(5);

  public static final SigningIdentity STRANGER = key(6);
  public static final PrivateNetwork NETWORK = new PrivateNetwork("plant", ROOT.peerId());

  /** It has the same root key. */
  public static final PrivateNetwork OTHER_NETWORK = new PrivateNetwork("office", ROOT.peerId());

  public static final SignatureCheck CHECK = ROOT::verify;
  public static final List<DialTarget> ADDRESSES =
      List.of(DialTarget.parse("127.0.0.1:4130"), DialTarget.parse("seed.example.org:4131"));

  /** Version 1.1: {@code fleet} is a sensor, and {@code solo} has all rights. */
  public static final Policy FIRST = first(NETWORK);

  public static final MemberNode MEMBER =
      new MemberNode(NODE.peerId(), MemberCertificate.issue(NETWORK, FLEET, NODE), true);

  /** The manifest of the first two {@linkplain #reading readings}. */
  public static final Manifest KEPT = Manifest.of(Stream.of(reading(1), reading(2))
      .map(batch -> Bytes.wrap(batch.digest(NETWORK.id())))
      .toList());

  /** Version 1.2: {@code fleet} is removed, and those readings are kept. */
  public static final Policy REMOVAL = PolicyEditor.after(FIRST)
      .setState(List.of(FLEET.peerId()), MemberState.REMOVED)
      .addManifest(KEPT.name())
      .sign(OWNER);

  private PolicySamples() {}

  /** A batch of {@link #MEMBER} that its role permits. */
  public static Batch reading(long number) {
    return batch(NODE, MEMBER.certificate().grant(), "temp.1", number);
  }

  /** A seed of 32 equal bytes. */
  public static Bytes seed(int value) {
    byte[] seed = new byte[32];
    Arrays.fill(seed, (byte) value);
    return Bytes.wrap(seed);
  }

  public static SigningIdentity key(int value) {
    return Ed25519Identity.fromSeed(seed(value).toArray());
  }

  /** An identity without a private key. */
  public static PeerId id(int number) {
    return PeerId.of(digest(number).toArray());
  }

  public static Bytes digest(int number) {
    return Bytes.wrap(Sha256.of(new ByteWriter(4).u32(number).toArray()));
  }

  public static Manifest manifest(int... numbers) {
    return Manifest.of(IntStream.of(numbers).mapToObj(PolicySamples::digest).toList());
  }

  /** {@link #FIRST} for any network of this root key. */
  public static Policy first(PrivateNetwork network) {
    return PolicyEditor.first(network, ROOT, OWNER.peerId())
        .setRole(new RoleRights("sensor", List.of("temp.*"), List.of("reset"), List.of("time")))
        .add(FLEET.peerId(), true, "fleet", "sensor")
        .add(SOLO.peerId(), false, "solo", "member")
        .sign(OWNER);
  }

  /** The version after {@link #FIRST}, in which a key has this state. */
  public static Policy with(SigningIdentity key, MemberState state) {
    return PolicyEditor.after(FIRST).setState(List.of(key.peerId()), state).sign(OWNER);
  }

  /** That of {@code fleet}. */
  public static Invitation invitation(PolicyVersion lowest, Bytes policy) {
    return new Invitation(NETWORK, seed(3), lowest, ADDRESSES, policy);
  }

  /** A batch with one message. */
  public static Batch batch(SigningIdentity author, Bytes grant, String topic, long number) {
    return Batch.signed(
        NETWORK.id(),
        new LogId(author.peerId(), 1),
        number,
        number,
        0,
        topic,
        List.of(Bytes.parse("6869")),
        grant,
        author::sign);
  }

  /** That of {@link #MEMBER}, without a policy. */
  public static PolicyState state(PolicyVersion lowest) {
    return new PolicyState(NETWORK, MEMBER, lowest, CHECK);
  }

  /** A copy with one bit changed. */
  public static Bytes flipped(Bytes bytes, int index) {
    byte[] changed = bytes.toArray();
    changed[index] ^= 1;
    return Bytes.wrap(changed);
  }

  /** What a writer writes. */
  public static Bytes written(Consumer<ByteWriter> writer) {
    ByteWriter out = new ByteWriter(256);
    writer.accept(out);
    return Bytes.wrap(out.toArray());
  }
}
