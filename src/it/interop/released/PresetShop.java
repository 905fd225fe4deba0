package released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import released.Network.Member;
import released.Network.Version;

/**
 * A private network with presets: two hubs that share a consumer group, and two tills that publish
 * orders and files, and take turns as the group's instance. One hub and one till run each version.
 * Each hub empties the outboxes alone, and hands the group to the other. Then the released nodes
 * are upgraded, the till with a full outbox. Each step waits for a state, and none for a time.
 */
final class PresetShop {
  private static final int ORDERS_PER_TILL = 25;
  private static final String GROUP = "groups=[{\"name\":\"billing\",\"topic\":\"orders\","
      + "\"maxAttempts\":3,\"backoff\":\"10ms\",\"hubRole\":\"hub\"}]";
  private static final List<String> SIDES = List.of("a", "b");

  private final Network network;
  private final Path folder;
  private final Version released;
  private final Version built;
  private final Map<String, Version> versions = new HashMap<>();
  private final Map<String, String> invitations = new HashMap<>();
  private final Map<String, String> identities = new HashMap<>();
  private final Map<String, Member> tills = new HashMap<>();
  private final List<Integer> deadLetters = new ArrayList<>();
  private int sold;
  private int booked;
  private int files;

  PresetShop(Network network, Path folder, Version released, Version built) {
    this.network = network;
    this.folder = folder.resolve("presets");
    this.released = released;
    this.built = built;
  }

  void run() throws Exception {
    versions.putAll(Map.of("a", released, "b", built));
    create();
    fillOutboxes();
    runRound("a", "b");
    fillOutboxes();
    runRound("b", "a");
    System.out.println(
        "hubs and tills of " + released.name() + " and " + built.name()
            + " with presets have emptied outboxes, exchanged files and handed a group over, both ways");
    fillOutboxes();
    versions.put("a", built);
    runRound("a", "b");
    for (Member till : tills.values()) {
      till.stop();
    }
    System.out.println("the nodes of " + released.name() + " were upgraded, and have kept all "
        + sold + " orders, " + files + " files, the group's offsets and its dead letters");
  }

  /** Each version invites the other's nodes. All four meet once, and then the hubs stop. */
  private void create() throws Exception {
    Path owner = folder.resolve("owner");
    Member founder = network.start("presets/founder", released);
    invitations.put("hub-a", founder.ask("create " + owner));
    Member first = startHub("a");
    founder.must("owner " + owner + " bootstrap " + first.address, "ok");
    invitations.put("hub-b", founder.ask("invite " + owner + " hub-b hub"));
    invitations.put("till-b", founder.ask("invite " + owner + " till-b member"));
    founder.stop();
    Member successor = network.start("presets/successor", built);
    invitations.put("till-a", successor.ask("invite " + owner + " till-a member"));
    successor.stop();

    Member second = startHub("b", first);
    startTills(first);
    sell();
    awaitCopies(2);
    book("b", first, second);
    second.stop();
    first.stop();
  }

  /** No hub runs. The tills stop, so that their outboxes are read from the disk. */
  private void fillOutboxes() throws Exception {
    sell();
    for (Member till : tills.values()) {
      till.stop();
    }
  }

  /** The first hub starts alone, and the second is alone at the end. */
  private void runRound(String firstSide, String secondSide) throws Exception {
    Member first = startHub(firstSide);
    startTills(first);
    book(secondSide, first); // no flush: the outboxes empty by themselves

    Member second = startHub(secondSide, first);
    awaitState(second);
    sell();
    awaitCopies(2);
    book(firstSide, first, second);
    for (Member hub : List.of(first, second)) {
      hub.awaits("replicating", true);
      hub.must("stored " + sold, sold);
    }

    first.stop();
    sell();
    awaitCopies(1);
    book(firstSide, second);
    second.stop();
  }

  /** Each till publishes orders and a file. */
  private void sell() throws IOException {
    for (String side : SIDES) {
      Member till = tills.get(side);
      till.must("sell " + sold + " " + (sold + ORDERS_PER_TILL), sold + ORDERS_PER_TILL);
      till.must("put " + path(side, files), "ok");
      sold += ORDERS_PER_TILL;
      files++;
    }
  }

  private void awaitCopies(int copies) throws IOException {
    for (Member till : tills.values()) {
      till.must("copies " + copies, "ok");
    }
  }

  /** One till gets the new orders and no earlier one, and each fetches the other's new file. */
  private void book(String side, Member... hubs) throws Exception {
    Member instance = tills.get(side);
    instance.must("join " + booked, "ok");
    String expected = sold - booked + " from " + booked + " to " + (sold - 1);
    instance.awaits("booked", expected);
    deadLetters.add(booked);
    booked = sold;
    for (Member hub : hubs) {
      awaitState(hub);
    }
    instance.must("leave", "ok");
    instance.must("booked", expected);
    tills.get("a").must("get " + path("a", files - 1), true);
    tills.get("b").must("get " + path("b", files - 2), true);
  }

  private void awaitState(Member hub) throws Exception {
    hub.awaits("files", files);
    hub.awaits("letters", deadLetters);
    hub.awaits("lag", 0);
  }

  private Path path(String side, int file) throws IOException {
    return Files.createDirectories(folder.resolve("files-" + side)).resolve(file + ".log");
  }

  private Member startHub(String side, Member... peers) throws IOException {
    return start("hub", side, List.of("preset=hub", GROUP), peers);
  }

  private void startTills(Member hub) throws IOException {
    for (String side : SIDES) {
      tills.put(side, start("till", side, List.of("preset=device"), hub));
    }
  }

  /** A node takes a free port at each start, and gets its invitation only once. */
  private Member start(String role, String side, List<String> keys, Member... peers)
      throws IOException {
    String name = role + "-" + side;
    List<String> all = new ArrayList<>(keys);
    all.addAll(List.of("data=" + folder.resolve(name), "listen.host=127.0.0.1", "listen.port=0"));
    for (Member peer : peers) {
      all.add("peers.bootstrap=" + peer.address);
    }
    if (invitations.containsKey(name)) {
      all.add("network.invitation=" + invitations.remove(name));
    }
    Member member =
        network.start("presets/" + name, versions.get(side), all.toArray(String[]::new));
    identities.putIfAbsent(name, member.identity);
    Network.same("the identity of " + member.name, identities.get(name), member.identity);
    return member;
  }
}
