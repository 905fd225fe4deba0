package io.fencewire.options;

import static io.fencewire.options.OptionType.flag;
import static io.fencewire.options.OptionType.integer;
import static io.fencewire.options.OptionType.ip;

import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import java.util.List;

/** The keys of the admin port; listed by {@link OptionKeys}. */
final class AdminKeys {
  private static final AdminOptions OFF = AdminOptions.OFF;

  static final OptionKey<Boolean> ENABLED = OptionKey.of(
      "admin.enabled", flag(), OFF.enabled(), "whether there is a port for page, REST and metrics");
  static final OptionKey<String> HOST = OptionKey.of(
      "admin.host",
      ip(),
      OFF.listen().ip(),
      "where it listens; an IP address, loopback unless exposed");
  static final OptionKey<Integer> PORT = OptionKey.of(
      "admin.port", integer(0, 65_535), OFF.listen().port(), "its port; 0 takes a free one");
  static final OptionKey<Boolean> EXPOSED = OptionKey.of(
      "admin.exposed",
      flag(),
      OFF.exposed(),
      "whether admin.host may be an address that others can reach; nobody is asked who he is");
  static final OptionKey<List<String>> NAMES = OptionKey.of(
      "admin.names",
      OptionType.list(
          "a list of host names such as [\"admin.example.org\"]",
          name -> new HostAddress(name, 1).name()),
      OFF.names(),
      "host names by which it may be asked, beside localhost and IP addresses");

  private AdminKeys() {}

  /** Their values, after a check that the port is not exposed by accident. */
  static AdminOptions options(NodeSettings all) {
    ListenAddress listen = new ListenAddress(all.get(HOST), all.get(PORT));
    if (all.get(ENABLED) && !all.get(EXPOSED) && !listen.inetAddress().isLoopbackAddress()) {
      throw all.wrong(
          HOST,
          listen.ip(),
          "whoever can reach it there may rule this node, because it asks nobody who he"
              + " is; a loopback address would be right, or admin.exposed = true if that is meant");
    }
    return new AdminOptions(all.get(ENABLED), listen, all.get(EXPOSED), all.get(NAMES));
  }

  static List<OptionKey<?>> all() {
    return List.of(ENABLED, HOST, PORT, EXPOSED, NAMES);
  }
}
