package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.size;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.storm.Patience;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Thieves of an image, a code or an enroller's key, against a node that runs that enroller. */
@Tag("attack")
@ExtendWith(Table.class)
class EnrolmentAttackTest {
  private static final int NO_ANSWER = -1;
  private static final int UNREACHED = 0;
  private static final int GRANTED = 1;
  private static final int REFUSED = 2;
  private static final int UNAVAILABLE = 4;
  private static final long CUT_MILLIS = 3_000;

  private final FleetOwner fleet = new FleetOwner();
  private final AtomicInteger addresses = new AtomicInteger();

  @TempDir
  private Path storage;

  /** An enroller's answer. Its content is a grant, or a reason. */
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  private record Answer(int outcome, byte[] content) {}

  private String nextAddress() {
    return address(addresses.getAndIncrement() % 10_000);
  }

  /** Waits until the enroller makes a code. */
  private static String code(Node node, String name) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Patience.until(
        () -> {
          reply.set(node.post("/api/v1/enroller/codes", "{\"names\": [\"" + name + "\"]}")
              .body());
          return reply.get().contains("fwcode1");
        },
        () -> "there is no code: " + reply.get());
    return reply.get().replaceAll("(?s).*(fwcode1[^\"]*).*", "$1");
  }

  private Answer apply(Node node, Key device, Frame application, String from) throws IOException {
    try (Stranger applicant = Stranger.call(node, fleet.applicant(device), from)) {
      if (applicant.awaitInvitationToApply()) {
        applicant.send(application);
        Frame answer = applicant.await(Frame.ENROLMENT);
        if (answer != null) {
          return new Answer(
              answer.body()[4],
              Arrays.copyOfRange(answer.body(), 7, 7 + answer.read().getShort(5)));
        }
      }
    } catch (SocketException | SSLException cutOff) {
      // a full node displaces applicants
    }
    return new Answer(NO_ANSWER, new byte[0]);
  }

  private Answer apply(Node node, Key device, @Nullable String code) throws IOException {
    return apply(node, device, fleet.application(device, code), nextAddress());
  }

  private static void expectOutcome(int outcome, Answer answer, String what) {
    expect(
        answer.outcome == outcome,
        "%s got the outcome %d: %s",
        what,
        answer.outcome,
        new String(answer.content, UTF_8));
  }

  private void expectRefusal(Node node, Key key, String what) throws IOException {
    try (Stranger stranger = Stranger.call(node, key, nextAddress())) {
      expect(stranger.shakeHands() != Stranger.ACCEPTED, "%s was admitted", what);
    }
  }

  /** A member forwards these batches, and the node must count each as refused. */
  private void expectNoneAccepted(Node node, List<Frame> batches) throws IOException {
    long refused = refusedBatches(node);
    try (Stranger accomplice = Stranger.join(node, fleet.member(), nextAddress())) {
      accomplice.send(batches.toArray(Frame[]::new));
      Patience.until(
          () -> refusedBatches(node) == refused + batches.size(),
          () ->
              (refusedBatches(node) - refused) + " of " + batches.size() + " batches were refused");
    }
  }

  private static long refusedBatches(Node node) {
    return node.metric("fencewire_gossip_forged_total")
        + node.metric("fencewire_gossip_denied_total");
  }

  /** Shows that the attackers' grants and batches are well-formed. */
  private void expectWorking(Node node, Key device, byte[] grant, String topic) throws IOException {

    try (Stranger member =
        Stranger.insist(node, fleet.showing(device, grant), nextAddress(), 20_000)) {
      member.send(fleet.batch(device, 1, topic, grant));
      Patience.until(
          () -> node.get("/api/v1/topics").body().contains("\"" + topic + "\""),
          () -> "the batch of an enrolled device was not accepted");
    }
  }

  @Test
  void aStolenImageGivesNoNameAndNoRight() {
    Row row = fleet.rowWithEnroller(
        "M6",
        "a stolen image: applications without a code and with guessed ones, other messages in their place, batches",
        storage);
    row.attack(node -> {
      String code = code(node, "acme/oslo/1");
      for (int i = 0; i < size(10, 300); i++) {
        Key thief = Key.draw();
        byte[] grant = fleet.owner.grant(thief, fleet.image);
        expectOutcome(UNAVAILABLE, apply(node, thief, null), "an application without a code");
        expectOutcome(REFUSED, apply(node, thief, FleetOwner.guess(i % 2)), "a guessed code");
        for (Frame frame :
            List.of(Frame.noncePing(1), fleet.batch(thief, 1, "readings/image", grant))) {
          try (Stranger applicant = Stranger.call(node, fleet.applicant(thief), nextAddress())) {
            expect(applicant.awaitInvitationToApply(), "an applicant may not apply");
            row.cut(applicant, frame.bytes(), CUT_MILLIS);
          }
        }
        expectNoneAccepted(
            node,
            List.of(
                fleet.batch(thief, 1, "readings/image", grant),
                fleet.batch(thief, 1, "\0fencewire.other", grant)));
        row.tried(4);
      }
      expectOutcome(GRANTED, apply(node, Key.draw(), code), "the real code, after the guesses,");
    });
  }

  @Test
  void aCodeEnrolsOneKey() {
    Row row = fleet.rowWithEnroller(
        "M7",
        "a code that is used again, and an application that another key replays, also after a kill",
        storage);
    row.attack(first -> {
      String code = code(first, "acme/oslo/1");
      Key device = Key.draw();
      Frame application = fleet.application(device, code);
      expectOutcome(
          UNREACHED,
          apply(first, Key.draw(), application, nextAddress()),
          "another key's application");
      Answer granted = apply(first, device, application, nextAddress());
      expectOutcome(GRANTED, granted, "the device");

      Node node = row.restart();
      code(node, "acme/oslo/2");
      for (int i = 0; i < size(10, 300); i++) {
        Key thief = Key.draw();
        expectOutcome(REFUSED, apply(node, thief, code), "a used code");
        expectOutcome(
            UNREACHED, apply(node, thief, application, nextAddress()), "a replayed application");
        expectRefusal(node, fleet.showing(thief, granted.content), "another key's grant");
        row.tried(3);
      }
      expect(
          Arrays.equals(apply(node, device, code).content, granted.content),
          "the device got another grant");
      expectWorking(node, device, granted.content, "readings/acme/oslo/1");
    });
  }

  @Test
  void aStolenEnrollerStaysWithinItsNamesUntilItIsSealed() {
    Row row = fleet.row(
        "M8",
        "a stolen enroller: other depths, serials and topics; then an old serial after the seal",
        storage);
    row.attack(node -> {
      Key thief = Key.draw();
      byte[] grant = fleet.grant(thief, 1, "oslo/1");
      expectWorking(node, thief, grant, "readings/acme/oslo/1");
      for (int i = 0; i < size(5, 200); i++) {
        Key key = Key.draw();
        for (byte[] wrong : List.of(
            fleet.grant(key, 2, "oslo"),
            fleet.grant(key, 2, "oslo/1/x"),
            fleet.grant(key, FleetOwner.SERIAL_MAX + 1, "oslo/2"),
            fleet.owner.grant(key, fleet.enroller))) {
          expectRefusal(node, fleet.showing(key, wrong), "a grant beyond the enroller's limits");
          row.tried(1);
        }
        byte[] inside = fleet.grant(key, 2, "oslo/2");
        expectNoneAccepted(
            node,
            List.of(
                fleet.batch(key, 1, "readings/acme/oslo/1", inside),
                fleet.batch(key, 1, "readings/bolt/oslo/2", inside),
                fleet.batch(key, 1, "prices", inside)));
        row.tried(3);
      }

      try (Stranger connected =
              Stranger.insist(node, fleet.showing(thief, grant), nextAddress(), 20_000);
          Stranger member = Stranger.join(node, fleet.member(), nextAddress())) {
        member.send(Owner.frame(fleet.policy(2, true)));
        connected.awaitEnd();
      }
      Key later = Key.draw();
      expectRefusal(node, fleet.showing(thief, grant), "the thief, after the seal,");
      expectRefusal(
          node,
          fleet.showing(later, fleet.grant(later, 1, "oslo/1")),
          "an old serial, after the seal,");
      expectNoneAccepted(node, List.of(fleet.batch(thief, 2, "readings/acme/oslo/1", grant)));
    });
  }

  @Test
  void aForgedNameIsWorthNothing() {
    Row row = fleet.row(
        "M9",
        "names, serials and generations that are changed, malformed or signed by other keys, in handshakes and batches",
        storage);
    row.attack(node -> {
      byte[] own = FleetOwner.naming(1, 1, "oslo/1");
      byte[] other = FleetOwner.naming(1, 1, "oslo/2");
      for (int i = 0; i < size(5, 200); i++) {
        Key key = Key.draw();
        List<Frame> batches = new ArrayList<>();
        for (byte[] forged : List.of(
            fleet.grant(key, fleet.enroller, own, other),
            fleet.grant(key, fleet.enroller, FleetOwner.naming(2, 1, "oslo/2"), other),
            fleet.grant(key, fleet.enroller, FleetOwner.naming(1, 2, "oslo/2"), other),
            fleet.grant(key, fleet.image, other, other),
            fleet.grant(key, fleet.owner.staff, other, other),
            fleet.grant(key, key, other, other))) {
          expectRefusal(node, fleet.showing(key, forged), "a forged name");
          batches.add(fleet.batch(key, batches.size() + 1, "readings/acme/oslo/2", forged));
        }
        expectNoneAccepted(node, batches);
        for (String name : List.of("oslo/*", "{id}/1", "oslo/", "/1", "os lo/1")) {
          expectRefusal(node, fleet.showing(key, fleet.grant(key, 3, name)), "the name " + name);
        }
        row.tried(17);
      }
      Key honest = Key.draw();
      expectWorking(node, honest, fleet.grant(honest, 1, "oslo/1"), "readings/acme/oslo/1");
    });
  }

  @Test
  void devicesWorkAndEnrolBesideAFloodOfApplicants() {
    Row row = fleet.rowWithEnroller(
        "M10",
        "a flood of applicants, which guess codes or stall, while devices enrol and publish",
        storage);
    row.attack(node -> {
      code(node, "acme/oslo/ready");
      AtomicBoolean isOver = new AtomicBoolean();
      ExecutorService flood = Executors.newCachedThreadPool();
      List<Future<?>> attackers = IntStream.range(0, 48)
          .<Future<?>>mapToObj(number -> flood.submit(() -> {
            while (!isOver.get()) {
              attackOnce(node, number);
              row.tried(1);
            }
            return null;
          }))
          .toList();
      try {
        Row.pause(3_000);
        long slowest = 0;
        for (int i = 0; i < size(5, 50); i++) {
          long start = System.nanoTime();
          enrolAndPublish(node, "acme/oslo/" + i);
          slowest = Math.max(slowest, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        }
        row.note("the slowest device had enrolled and published after %d ms", slowest);
      } finally {
        isOver.set(true);
        flood.shutdown();
      }
      for (Future<?> attacker : attackers) {
        attacker.get();
      }
    });
  }

  /** Half of the attackers stall when they may apply. */
  private void attackOnce(Node node, int number) throws IOException {
    Key key = Key.draw();
    String from = "127.2." + number % 8 + "." + (1 + number);
    if (number % 2 == 0) {
      expect(
          apply(node, key, fleet.application(key, FleetOwner.guess(0)), from).outcome != GRANTED,
          "a guessed code was granted");
      return;
    }
    try (Stranger applicant = Stranger.call(node, fleet.applicant(key), from)) {
      if (applicant.awaitInvitationToApply()) {
        applicant.awaitEnd();
      }
    } catch (SocketException | SSLException cutOff) {
      // a full node displaces applicants
    }
  }

  private void enrolAndPublish(Node node, String name) throws IOException {
    String code = code(node, name);
    Key device = Key.draw();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    Answer answer = apply(node, device, code);
    while (answer.outcome != GRANTED) {
      expect(System.nanoTime() - deadline < 0, "an honest device was not enrolled within 30 s");
      Row.pause(500);
      answer = apply(node, device, code);
    }
    expectWorking(node, device, answer.content, "readings/" + name);
  }
}
