package io.fencewire.app.cli;

import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The groups and the examples of {@code --help}. */
final class CommandHelp {
  private static final String OVERVIEW = """

      Start:
        demo        Shows the fence and durable delivery, in a few seconds
        run         Starts a node: --listen, --bootstrap, --data, --invitation,
                    --admin, --conf, and Vert.x's -cluster, -cluster-port and others
      Send and receive, with --bootstrap or through a running node:
        publish     Publishes a message
        subscribe   Prints the messages of a topic
        request     Sends a request, and prints the reply
      Operate a running node:
        file                                Publish, fetch and list files
        topics, readers, groups, tables     Stored data and its consumers
        rules, drain                        What retention waits for; drain a hub
        peers, connect, disconnect, ban     Connections
        log, record, replay                 Log levels and flight records
        token                               Limited rights for scripts and web pages
      Own a private network:
        network, member, role               Create it, invite members, set rights
      Tools:
        doctor                              Find what a node lacks for production
        config, keygen                      Check a configuration, create a key
        check                               Verify a stopped node's files
        send-file, receive                  Copy a file to another machine
        devnet                              Stress-test many nodes in one process
        help, generate-completion           Describe a command, complete it in bash

      Examples:
        fencewire run --listen :4130 --data node
        fencewire subscribe news --bootstrap 192.168.1.10
        fencewire publish news hello --bootstrap 192.168.1.10
      """;

  /** A command shows those that begin with its name. */
  static final List<String> EXAMPLES = """
      demo
      run --listen :4130 --data node --admin 4180
      run --bootstrap 192.168.1.10 --data node
      run --invitation anna.txt --data node
      publish news hello --bootstrap 192.168.1.10
      publish orders --file order.json --copies 1
      subscribe news --bootstrap 192.168.1.10
      subscribe --pattern 'orders.*' --from-start --once
      request --topic stock tea --bootstrap 192.168.1.10:4130
      file put firmware charger-2.1.bin --copies 1
      file get firmware charger-2.1.bin next.bin
      file list firmware
      topics --json
      readers dead-letters orders billing
      readers retry orders billing --all
      readers discard orders billing --all
      readers seek orders billing 2027-01-15T08:00:00Z
      readers delete orders billing
      groups members shipping
      groups seek shipping start
      rules
      tables --json
      drain --data hub --timeout 1h
      drain --data hub --cancel
      peers
      peers --crawl 192.168.1.10:4130
      connect 192.168.1.10:4130
      disconnect 3b6a27bc
      ban 3b6a27bc 1h
      token create billing --read 'orders.*' --reader billing --expires 30d
      token list --data node
      token revoke billing
      log io.fencewire.server debug
      record flight.jsonl
      replay flight.jsonl
      send-file s8tsn6v4w2@192.168.1.10:39637 photos.tar
      receive --to downloads
      network create shops --format 2 --bootstrap hub.example.org:4130
      network recover --root root.key
      member invite anna --role till
      member list
      member remove anna
      role set till --publish 'orders/{name}' --read prices
      role list
      config --conf node.json --validate
      config --explain peers.inbound
      doctor --data node
      doctor --conf hub.json --preset hub --data hub
      doctor --folder shops --accept one-hub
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

  private static String examples(Help help) {
    String end = System.lineSeparator();
    String lines = EXAMPLES.stream()
        .map(one -> "fencewire " + one)
        .filter(one -> (one + " ").startsWith(help.commandSpec().qualifiedName() + " "))
        .map(one -> "  " + one + end)
        .collect(Collectors.joining());
    return lines.isEmpty() ? "" : end + "Examples:" + end + lines;
  }
}
