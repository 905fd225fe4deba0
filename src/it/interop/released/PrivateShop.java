package released;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import released.Network.Member;
import released.Network.Version;

/**
 * A private network of policy format 1, with a hub of one version, and an owner and an edge node of another. They
 * exchange messages and copies. Then this build continues on the files of all three.
 */
final class PrivateShop {
  private static final int MESSAGES = 500;
  private static final int OLD_MESSAGES = 2_000;
  private static final String EDGE = "gossip.edge=true";

  private final Network network;
  private final Path folder;
  private final Version hubVersion;
  private final Version tillVersion;
  private final Path ownerFolder;

  PrivateShop(Network network, Path folder, Version hubVersion, Version tillVersion) {
    this.network = network;
    this.folder = folder;
    this.hubVersion = hubVersion;
    this.tillVersion = tillVersion;
    this.ownerFolder = folder.resolve("owner-" + tillVersion.name());
  }

  void run(Version built) throws Exception {
    Member owner = start("office", tillVersion);
    Member hub =
        start("hub", hubVersion, "network.invitation=" + owner.ask("create " + ownerFolder + " 1"));
    owner.must(asOwner("bootstrap " + hub.address), "ok");
    owner.must(asOwner("allow numbers,history,orders"), "ok");
    String invitation = owner.ask(asOwner("invite anna"));
    hub.must("unwanted " + MESSAGES, MESSAGES);
    hub.must("price " + MESSAGES, MESSAGES);
    Member till = start("till", tillVersion, EDGE, "network.invitation=" + invitation);
    till.must("dial " + hub.address, hub.identity);
    exchange(hub, till);
    till.stop();
    Network.same("unwanted messages at " + till.name, false, network.storesUnwanted(till));
    Network.same("unwanted messages at " + hub.name, true, network.storesUnwanted(hub));

    owner.must(asOwner("remove anna"), "ok");
    hub.must("state " + till.identity, "REMOVED");
    owner.stop();
    hub.stop();
    upgrade(hub.identity, till.identity, built);
    System.out.println(
        "a private hub of " + hubVersion.name() + " has served an owner and an edge node of "
            + tillVersion.name() + ", with copies; this build continues on their files");
  }

  private static void exchange(Member hub, Member till) throws Exception {
    till.must("table", MESSAGES);
    hub.must("unwanted " + MESSAGES, MESSAGES);
    hub.must("flood " + MESSAGES, MESSAGES);
    till.must("flood " + MESSAGES, MESSAGES);
    till.must("ask " + hub.identity + " 5", 5);
    till.hears(hub);
    hub.hears(till);
    till.must("copy orders " + hub.identity, "ok");
    till.must(
        "copy prices " + hub.identity, "role 'till' of member 'anna' may not publish on 'prices'");
    till.must("write " + OLD_MESSAGES, OLD_MESSAGES);
    till.must("flush " + hub.identity, "ok");
    hub.must("read 0 100", 100);
  }

  /** No node gets its invitation again. Only the manifest keeps the removed till's messages valid. */
  private void upgrade(String hubIdentity, String tillIdentity, Version built) throws Exception {
    Member till = start("till", built, EDGE);
    Network.same("the identity of " + till.name, tillIdentity, till.identity);

    Member hub = start("hub", built);
    Network.same("the identity of " + hub.name, hubIdentity, hub.identity);
    hub.must("state " + tillIdentity, "REMOVED");
    hub.must(asOwner("bootstrap " + hub.address), "ok");
    Member newcomer =
        start("newcomer", tillVersion, "network.invitation=" + hub.ask(asOwner("invite ben")));
    newcomer.must("dial " + hub.address, hub.identity);
    newcomer.must("replay " + OLD_MESSAGES, OLD_MESSAGES);
    hub.must("read 100 " + (OLD_MESSAGES - 1), OLD_MESSAGES - 1);
    newcomer.stop();
    hub.stop();

    // Last, because a member without peers waits 15 s before its table is complete.
    till.must("table", MESSAGES);
    till.must("flush " + hubIdentity, "ok"); // from the stored acknowledgements
    till.stop();
  }

  private String asOwner(String command) {
    return "owner " + ownerFolder + " " + command;
  }

  private Member start(String role, Version version, String... keys) throws IOException {
    String name = "private-" + hubVersion.name() + "-" + role;
    List<String> all = new ArrayList<>(List.of(keys));
    all.add("cache.maxBytes=1MiB");
    all.add("storage.directory=" + folder.resolve(name).resolve("messages"));
    return network.start(name, version, all.toArray(String[]::new));
  }
}
