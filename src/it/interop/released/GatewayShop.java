package released;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import released.Network.Member;
import released.Network.Version;

/**
 * A private network with read rights: a till behind a gateway, a hub with a consumer group, and an
 * office that is the owner and the group's instance. Peers always differ in their version. All swap
 * it twice, so each node is upgraded and rolled back on its files.
 */
final class GatewayShop {
  private static final int ROUNDS = 3;
  private static final int STEP = 100;
  private static final String GROUP =
      "groups=[{\"name\":\"billing\",\"topic\":\"orders\",\"maxAttempts\":1}]";

  private final Network network;
  private final Path folder;
  private final Path ownerFolder;
  private final List<Version> versions;
  private final Map<String, String> invitations = new HashMap<>();
  private final Map<String, String> identities = new HashMap<>();
  private final List<Integer> deadLetters = new ArrayList<>();
  private int sold;
  private int booked;

  GatewayShop(Network network, Path folder, Version firstHub, Version firstGateway) {
    this.network = network;
    this.folder = folder.resolve("site");
    this.ownerFolder = this.folder.resolve("owner");
    this.versions = List.of(firstHub, firstGateway);
  }

  void run() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      runRound(round, versions.get(round % 2), versions.get(1 - round % 2));
    }
    System.out.println("a hub and a till of " + versions.get(0).name()
        + " have swapped versions twice with a gateway, an owner and a group's instance of "
        + versions.get(1).name() + "; they have kept all orders, offsets, dead letters and rights");
  }

  private void runRound(int round, Version hubVersion, Version gatewayVersion) throws Exception {
    Member hub = round == 0 ? create(hubVersion, gatewayVersion) : start("hub", hubVersion, GROUP);
    Member office = start("office", gatewayVersion);
    Member gateway = start("gateway", gatewayVersion, "gossip.gateway=true");
    Member till = start("till", hubVersion, "gossip.edge=true", "peers.inbound=0");
    if (round > 0) {
      for (Member alone : List.of(hub, gateway, till)) {
        alone.must("stored " + sold, sold); // before a peer can repair a loss
      }
      office.must(asOwner("bootstrap " + hub.address), "ok");
    }
    office.must("dial " + hub.address, hub.identity);
    gateway.must("dial " + hub.address, hub.identity);
    till.must("dial " + gateway.address, gateway.identity);

    hub.must("unwanted " + STEP, STEP);
    till.must("read " + round * STEP + " " + (round + 1) * STEP, (round + 1) * STEP);
    till.must("table", STEP);
    till.must("ask " + hub.identity + " 5", 5);
    till.must("peek unwanted", "role 'till' of member 'till' may not read 'unwanted'");
    sell(till, hub);
    office.must("consume " + hub.identity + " " + booked + " " + sold, sold);
    deadLetters.add(booked);
    booked = sold;
    hub.awaits("lag", 0);
    hub.awaits("letters", deadLetters);
    sell(till, hub); // the backlog of the next round

    for (Member member : List.of(till, gateway, office, hub)) {
      member.stop();
      Network.same(
          "unreadable messages at " + member.name, member == hub, network.storesUnwanted(member));
    }
  }

  /** Creates the network and the invitations, and returns the hub. */
  private Member create(Version hubVersion, Version ownerVersion) throws Exception {
    Member founder = start("founder", ownerVersion);
    invitations.put("hub", founder.ask("create " + ownerFolder + " 2"));
    Member hub = start("hub", hubVersion, GROUP);
    founder.must(asOwner("bootstrap " + hub.address), "ok");
    founder.must("restrict " + ownerFolder + " numbers,history,prices,orders", "ok");
    for (String name : List.of("office", "gateway", "till")) {
      invitations.put(name, founder.ask(asOwner("invite " + name)));
    }
    founder.stop();
    hub.must("price " + STEP, STEP);
    hub.must("write " + (ROUNDS + 1) * STEP, (ROUNDS + 1) * STEP);
    return hub;
  }

  private void sell(Member till, Member hub) throws IOException {
    till.must("sell " + sold + " " + (sold + STEP), sold + STEP);
    till.must("flush " + hub.identity, "ok");
    sold += STEP;
  }

  private String asOwner(String command) {
    return "owner " + ownerFolder + " " + command;
  }

  /** A node gets its invitation only once. */
  private Member start(String role, Version version, String... keys) throws IOException {
    List<String> all = new ArrayList<>(List.of(keys));
    all.add("storage.directory=" + folder.resolve(role).resolve("messages"));
    if (invitations.containsKey(role)) {
      all.add("network.invitation=" + invitations.remove(role));
    }
    Member member =
        network.start(folder.getFileName() + "/" + role, version, all.toArray(String[]::new));
    identities.putIfAbsent(role, member.identity);
    Network.same("the identity of " + member.name, identities.get(role), member.identity);
    return member;
  }
}
