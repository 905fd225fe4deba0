package io.fencewire.app.cli;

import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The groups and the examples of {@code --help}. */
final class CommandHelp {
  private static final String OVERVIEW = """

      Start:
        demo        Shows the fence and durable delivery, in a few seconds
        init        Creates a private network, and prints the next commands
        run         Starts a node: --preset, --data, --invitation, --admin, --conf
        status      Says whether a running node is well
      Send and receive, through a running node or with an invitation:
        publish     Publishes a message
        subscribe   Prints the messages of a topic
        request     Sends a request, and prints the reply
      Operate a running node; 'fencewire NOUN list' lists each kind:
        devices, trace                      Who is silent; where a message is
        file                                Publish, fetch and list files
        topic, reader, group, table         Stored data and its consumers
        rule, flush, drain                  What waits for copies; drain a hub
        peer, connect, disconnect, ban      Connections
        log, flight                         Log levels and flight records
        token                               Limited rights for scripts and web pages
      Own a private network:
        member, role, network               Invite members, set rights, maintain it
        enroller, codes                     Let devices enrol from one factory image
      Tools:
        doctor                              Find what a node lacks for production
        config, keygen, check               Check settings, create a key, verify files
        send-file, receive                  Copy a file to another machine
        devnet                              Stress-test many nodes in one process
        help, generate-completion           Describe a command, complete it in bash
      Examples:
        fencewire init shops --hub hub1.example.org --hub hub2.example.org
        fencewire status --data hub-1
      """;

  /** A command shows those that begin with its name. */
  static final List<String> EXAMPLES = """
      demo
      init shops --hub hub1.example.org --hub hub2.example.org
      init farm --hub hub.example.org --publish 'readings/{name}' --group archive
      status --data hub-1
      devices --problems --data hub-1
      devices station-17 --data hub-1
      trace --pattern 'orders/*' --key A-1042 --data hub-1
      run --preset hub --data hub-1 --invitation hub-1.txt --admin 4180
      run --listen :4130 --data node --admin 4180
      run --bootstrap 192.168.1.10 --data node
      run --invitation anna.txt --data node
      publish news hello --bootstrap 192.168.1.10
      publish orders --file order.json --copies 1
      publish doors open -H Tenant:north --message-key door/7 --ttl 30s
      subscribe news --bootstrap 192.168.1.10
      subscribe prices --last 10 --headers
      subscribe --pattern 'orders.*' --from-start --once
      request --topic stock tea --bootstrap 192.168.1.10:4130
      request --peer anna status ping --data backend-1
      request peer.example.org:4130 chess e4
      file put logs - --name logs.tar
      file put firmware charger-2.1.bin --copies 1
      file get firmware charger-2.1.bin next.bin
      file list firmware
      topic list --data hub-1
      reader list
      reader dead-letters orders billing
      reader retry orders billing --all
      reader discard orders billing --all
      reader seek orders billing 2027-01-15T08:00:00Z
      reader delete orders billing
      group list --data hub-1
      group hubs shipping
      group dead-letters shipping
      group members shipping
      group seek shipping start
      rule list
      table list --json
      flush --data gateway --timeout 5m
      flush --data gateway --accept-loss
      drain --data hub --timeout 1h
      drain --data hub --cancel
      peer list --data hub-1
      peer explain anna
      peer crawl 192.168.1.10:4130
      connect 192.168.1.10:4130
      disconnect 7@9f3a01c2
      disconnect anna
      ban 3b6a27bc 1h
      token create billing --read 'orders.*' --reader billing --expires 30d
      token create shop --read prices --all-ports
      token list --data node
      token revoke billing
      log io.fencewire.server debug
      flight save flight.jsonl
      flight show flight.jsonl
      send-file s8tsn6v4w2@192.168.1.10:39637 photos.tar
      receive --to downloads
      network create shops --format 2 --hub-role --bootstrap hub.example.org:4130
      network recover --root root.key
      member invite anna --role till
      member invite ben carla --role till --out invitations
      member pin ben carla
      enroller add factory --role station --prefix acme/ --depth 3
      codes acme/north/17 --data hub-1
      member list
      member remove anna
      role set till --publish 'orders/{name}' --read prices
      role list
      config list --conf node.json --verbose
      config validate --conf node.json
      config explain peers.inbound
      doctor --data node
      doctor --conf hub.json --preset hub --data hub
      doctor --owner owner --accept one-hub
      check /var/lib/fencewire
      keygen --out node.key
      devnet --nodes 20 --hidden 10 --rotate-every 1s --late 2%
      """.lines().toList();

  private CommandHelp() {}

  /** Sets the help of the program and of all its commands. */
  static void install(CommandLine program) {
    UsageMessageSpec usage = program.getCommandSpec().usageMessage();
    usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_PARAMETER_LIST);
    usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
    usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    usage
        .sectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            help -> OVERVIEW.replace("\n", System.lineSeparator()));
    program.getSubcommands().values().forEach(CommandHelp::addExamples);
  }

  private static void addExamples(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    usage
        .abbreviateSynopsis(true)
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_FOOTER, help -> help.footer() + examples(help));
    command.getSubcommands().values().forEach(CommandHelp::addExamples);
  }

  /** The examples of a command, with those of its subcommands. */
  static List<String> examplesOf(CommandSpec command) {
    return EXAMPLES.stream()
        .map(one -> "fencewire " + one)
        .filter(one -> (one + " ").startsWith(command.qualifiedName() + " "))
        .toList();
  }

  private static String examples(Help help) {
    String end = System.lineSeparator();
    String lines = examplesOf(help.commandSpec()).stream()
        .map(one -> "  " + one + end)
        .collect(Collectors.joining());
    return lines.isEmpty() ? "" : end + "Examples:" + end + lines;
  }
}
