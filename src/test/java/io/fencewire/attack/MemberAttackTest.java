package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.noise;
import static io.fencewire.attack.Row.size;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.storm.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Strangers, removed members and their accomplices against a member of a private network. */
@Tag("attack")
@ExtendWith(Table.class)
class MemberAttackTest {
  private static final int VIOLATION = 5;
  private static final int NOT_ADMITTED = 16;

  /** As a peer is told before it has proven that it has extensions. */
  private static final int OTHER_NETWORK = 1;

  private static final int NO_HANDLER = 2;
  private static final long CUT_MILLIS = 3_000;
  private static final String MEMBERS = "\0fencewire.kept.members";
  private static final byte[] NO_CERTIFICATE = {};

  private final Owner owner = new Owner();
  private int addresses;

  private Stranger join(Node node, Key issuer) throws IOException {
    return Stranger.join(node, owner.member(Key.draw(), issuer), address(addresses++));
  }

  /** Fails unless the node refuses this key, and keeps its policy to itself. */
  private int refused(Node node, Key key, String what, Frame... more) throws IOException {
    try (Stranger stranger = Stranger.call(node, key, address(addresses++))) {
      int verdict = stranger.shakeHandsWith(more);
      expect(verdict != Stranger.ACCEPTED, "%s was admitted", what);
      expect(!stranger.hasGotPolicy(), "%s got the policy", what);
      return verdict;
    }
  }

  private static void awaitMetric(Node node, String name, long value) {
    Patience.until(
        () -> node.metric("fencewire_" + name) == value,
        () -> name + " is " + node.metric("fencewire_" + name) + ", not " + value);
  }

  private static void awaitVersion(Node node, int version) {
    Patience.until(
        () -> node.get("/health/ready").body().contains("\"1." + version + "\""),
        () -> "not version " + version + ": " + node.get("/health/ready").body());
  }

  @Test
  void anOldOrForgedPolicyChangesNothing() {
    Row row = Row.of(
            "M1",
            "an old policy replayed, also after a restart; policies that the owner has not signed")
        .in(owner);
    row.attack(first -> {
      Frame old = Owner.frame(owner.policy(2, Owner.ACTIVE));
      try (Stranger till = join(first, owner.tills);
          Stranger accomplice = join(first, owner.staff)) {
        accomplice.send(Owner.frame(owner.policy(3, Owner.REMOVED)));
        expect(till.await(Frame.POLICY) != null, "the removed member was not told");
        expect(till.awaitEnd() == NOT_ADMITTED, "the removed member stays connected");
        accomplice.send(old);
        expect(accomplice.isHeard(), "a member with an old policy was closed");
      }
      Row.pause(500); // for the save
      Node node = row.restart();
      Key thief = Key.draw();
      Owner other = new Owner();
      byte[] content = owner.content(9, Owner.ACTIVE);
      List<byte[]> forged = List.of(
          owner.signed(thief, thief, thief, content),
          owner.signed(owner.root, owner.key, thief, content),
          owner.signed(owner.key, thief, thief, content),
          other.policy(9, Owner.ACTIVE),
          noise(400));
      for (int i = 0; i < size(4, 200); i++) {
        Key till = Key.draw();
        Key boasting = owner.claiming(till, 9, owner.grant(till, owner.tills), till);
        expect(
            refused(node, owner.member(till, owner.tills), "a removed member") == NOT_ADMITTED,
            "another reason");
        refused(node, boasting, "a removed member with an old policy", old);
        for (byte[] policy : forged) {
          expect(
              refused(node, boasting, "a forged policy", Owner.frame(policy)) == VIOLATION,
              "another reason");
          try (Stranger accomplice = join(node, owner.staff)) {
            row.cut(accomplice, Owner.frame(policy).bytes(), CUT_MILLIS);
          }
        }
        row.tried(2 + forged.size());
      }
      awaitVersion(node, 3);
    });
  }

  @Test
  void aForgedOrSwappedCertificateIsWorthNothing() {
    Row row = Row.of(
            "M2",
            "certificates that are forged, swapped, stripped or made by a node, in handshakes and batches")
        .in(owner);
    row.attack(node -> {
      int rounds = size(10, 500);
      try (Stranger relay = join(node, owner.staff)) {
        for (int i = 0; i < rounds; i++) {
          Key key = Key.draw();
          Key victim = Key.draw();
          byte[] forged = Owner.bytes(out -> out.put(owner.staff.id()).put(noise(64)));
          refused(node, owner.claiming(key, 0, forged, key), "a forged certificate");
          refused(
              node,
              owner.claiming(key, 0, owner.grant(victim, owner.staff), key),
              "another node's certificate");
          refused(
              node,
              owner.claiming(key, 0, owner.grant(key, owner.staff), victim),
              "a certificate that its node has not accepted");
          refused(node, owner.member(key, owner.listed), "a certificate by a node");
          refused(node, owner.member(key, Key.draw()), "an unknown invitation");
          expect(
              refused(node, key, "a node of an open network") == OTHER_NETWORK, "another reason");

          byte[] asTill = Owner.fields(key, 1, 0, "prices", "0", owner.grant(key, owner.tills));
          relay.send(
              owner.batch(key, Owner.fields(key, 1, 0, "prices", "1", forged)),
              owner.batch(
                  key, Owner.fields(key, 1, 0, "prices", "2", owner.grant(victim, owner.staff))),
              owner.batch(
                  key,
                  asTill,
                  Owner.fields(key, 1, 0, "prices", "0", owner.grant(key, owner.staff))),
              owner.batch(key, asTill, Owner.fields(key, 1, 0, "prices", "0", NO_CERTIFICATE)),
              owner.batch(key, asTill),
              owner.batch(key, Owner.fields(key, 1, 0, "prices", "3", NO_CERTIFICATE)),
              owner.batch(
                  key, Owner.fields(key, 1, 0, "prices", "4", owner.grant(key, owner.listed))),
              owner.batch(
                  key,
                  Owner.fields(
                      key, 1, 0, "\0fencewire.other", "5", owner.grant(key, owner.staff))));
          row.tried(14);
        }
        awaitMetric(node, "gossip_forged_total", 4L * rounds);
        awaitMetric(node, "gossip_denied_total", 4L * rounds);
        awaitMetric(node, "gossip_accepted_total", 0);
        relay.send(owner.batch(
            owner.listed, Owner.fields(owner.listed, 1, 0, "prices", "6", NO_CERTIFICATE)));
        awaitMetric(node, "gossip_accepted_total", 1);
      }
    });
  }

  @Test
  void aRemovedKeySignsInVain() {
    Row row = Row.of(
            "M3",
            "back-dated, re-signed and new batches of a removed member, through an accomplice")
        .in(owner);
    row.attack(node -> {
      Key till = Key.draw();
      byte[] grant = owner.grant(till, owner.tills);
      long then = System.currentTimeMillis() - 86_400_000;
      byte[] honest = Owner.fields(till, 2, then, "orders", "honest", grant);
      byte[] manifest = owner.digest(honest);
      try (Stranger accomplice = join(node, owner.staff);
          Stranger witness = join(node, owner.staff)) {
        accomplice.send(
            Owner.frame(owner.policy(2, Owner.REMOVED, Owner.manifestName(manifest, 1))));
        serveManifest(accomplice, manifest);
        Patience.until(
            () -> !node.get("/health/ready").body().contains("manifest"),
            () -> "the manifest is missing");
        int rounds = size(100, 10_000);
        for (int i = 0; i < rounds; i++) {
          accomplice.send(
              owner.batch(till, Owner.fields(till, 1, i, "orders", "back-dated", grant)),
              owner.batch(till, Owner.fields(till, 2, then, "orders", "re-signed " + i, grant)),
              owner.batch(
                  till,
                  Owner.fields(till, 3 + i, System.currentTimeMillis(), "orders", "new", grant)));
          awaitMetricEvery(node, i, 3L * (i + 1));
          row.tried(3);
        }
        awaitMetric(node, "gossip_denied_total", 3L * rounds);
        accomplice.send(owner.batch(till, honest));
        Frame first = Stranger.expect(Frame.BATCH, witness.await(Frame.BATCH));
        expect(new String(first.body(), UTF_8).contains("honest"), "a void batch was forwarded");
        awaitMetric(node, "gossip_accepted_total", 1);
        expect(accomplice.isHeard(), "the peer that brought them was blamed");
      }
    });
  }

  /** Keeps the attacker below the rate at which a node sheds gossip. */
  private static void awaitMetricEvery(Node node, int round, long denied) {
    if (round % 100 == 99) {
      awaitMetric(node, "gossip_denied_total", denied);
    }
  }

  /** Answers the next request for a manifest with these bytes. */
  private static void serveManifest(Stranger peer, byte[] part) throws IOException {
    Frame request = Stranger.expect(Frame.REQUEST, peer.await(Frame.REQUEST));
    while (!new String(request.body(), UTF_8).contains(MEMBERS)) {
      request = Stranger.expect(Frame.REQUEST, peer.await(Frame.REQUEST));
    }
    int number = request.read().getInt();
    peer.send(Frame.of(
        Frame.REPLY,
        body -> body.putInt(number).put((byte) 0).putInt(part.length).put(part)));
  }

  @Test
  void anOversizedPolicyOrManifestIsRefused() {
    Row row = Row.of(
            "M4",
            "policies beyond each limit, manifests that are too long or wrong, and promised policies that never come")
        .in(owner);
    row.attack(node -> {
      byte[] manifest = noise(32);
      byte[][] tooMany =
          Stream.generate(() -> Owner.manifestName(noise(32), 1)).limit(257).toArray(byte[][]::new);
      for (byte[] said : List.of(
          new Frame(Frame.POLICY, new byte[4]).announced(2 + 4 + 128 * 1024 + 1),
          Frame.of(Frame.POLICY, body -> body.putInt(-1).put(noise(100))).bytes(),
          Owner.frame(noise(128 * 1024)).bytes(),
          Owner.frame(owner.policy(2, Owner.ACTIVE, tooMany)).bytes(),
          Owner.frame(owner.policy(2, Owner.ACTIVE, Owner.manifestName(manifest, (1 << 20) + 1)))
              .bytes(),
          Owner.frame(owner.policy(2, Owner.ACTIVE, Owner.manifestName(manifest, 0xffffffffL)))
              .bytes())) {
        try (Stranger member = join(node, owner.staff)) {
          row.cut(member, said, CUT_MILLIS);
        }
      }
      awaitVersion(node, 1);

      List<Stranger> silent = new ArrayList<>();
      for (int i = 0; i < size(40, 120); i++) {
        Key key = Key.draw();
        Stranger stranger = Stranger.call(
            node, owner.claiming(key, 9, owner.grant(key, Key.draw()), key), address(addresses++));
        stranger.send(stranger.hello(0));
        stranger.send(stranger.response(
            Stranger.expect(Frame.CHALLENGE_REQUEST, stranger.await(Frame.CHALLENGE_REQUEST))));
        silent.add(stranger);
      }
      join(node, owner.staff).close();
      for (Stranger stranger : silent) {
        row.cut(stranger, new byte[0], 16_000);
        stranger.close();
      }

      try (Stranger liar = join(node, owner.staff)) {
        liar.send(Owner.frame(owner.policy(2, Owner.REMOVED, Owner.manifestName(manifest, 1))));
        serveManifest(liar, noise(128 * 1024));
        serveManifest(liar, noise(32));
        expect(node.get("/health/ready").body().contains("manifest"), "a wrong manifest was taken");
        row.tried(2);
        try (Stranger honest =
            join(node, owner.staff)) { // the liar now keeps its next request open
          serveManifest(honest, manifest);
          Patience.until(
              () -> !node.get("/health/ready").body().contains("manifest"),
              () -> "the manifest is missing");
        }
      }
    });
  }

  @Test
  void aMemberGetsNoMoreThanItsRole() {
    Row row = Row.of(
            "M5",
            "requests without the right, those of the owner, and items that the node would sign itself")
        .in(owner);
    row.attack(node -> {
      try (Stranger till = join(node, owner.tills)) {
        String denial = ask(till, "stock", new byte[0], NO_HANDLER);
        expect(
            denial.equals("role 'till' of member 'tills' may not request on 'stock'"),
            "it was told: %s",
            denial);
        for (int kind = 2; kind <= 3; kind++) {
          expect(
              ask(till, MEMBERS, new byte[] {(byte) kind, 0, 0, 0, 0}, 1)
                  .contains("only the owner"),
              "it was answered");
        }
        byte[] item = noise(40);
        row.cut(
            till,
            Frame.of(
                    Frame.TRANSACTION,
                    body -> body.put(Stranger.sha256(item))
                        .put((byte) 1)
                        .putInt(item.length)
                        .put(item))
                .bytes(),
            CUT_MILLIS);
        awaitMetric(node, "gossip_accepted_total", 0);
        row.tried(3);
      }
    });
  }

  /** The text of a request's failure. */
  private static String ask(Stranger peer, String topic, byte[] request, int failure)
      throws IOException {
    peer.send(Frame.of(
        Frame.REQUEST,
        body -> body.putInt(1)
            .putLong(1)
            .putInt(5_000)
            .put(Owner.text(topic))
            .putInt(request.length)
            .put(request)));
    byte[] reply = Stranger.expect(Frame.REPLY, peer.await(Frame.REPLY)).body();
    expect(reply[4] == failure, "the request on %s ended with %d", topic, reply[4]);
    return new String(reply, 9, reply.length - 9, UTF_8);
  }
}
