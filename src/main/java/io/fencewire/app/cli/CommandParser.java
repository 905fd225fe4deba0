package io.fencewire.app.cli;

import io.fencewire.app.launcher.CommandSuggester;
import io.fencewire.app.launcher.LaunchCheck;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.app.launcher.LaunchException;
import io.fencewire.app.launcher.NodeFlags;
import io.fencewire.app.launcher.OptionSuggester;
import io.fencewire.bus.VertxInternals;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.InvitationMasker;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
import io.vertx.launcher.application.impl.VertxApplicationCommand;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Parses the command line and runs a subcommand. Without one, it starts a node through the Vert.x
 * launcher, whose options it accepts. Exit codes: 0 for success, 1 for a failure, 2 for an invalid
 * command line or configuration.
 */
@Command(
    name = "fencewire",
    description = {
      "Brokerless messaging for the JVM: publish/subscribe, requests and streams.",
      "Without a COMMAND it starts a node, with the options of 'run'."
    },
    footer = {
      "",
      "'fencewire COMMAND --help' has options and examples; --version the version.",
      "'fencewire config list' lists all keys. Each is also a variable:",
      "peers.inbound is FENCEWIRE_PEERS_INBOUND.",
      "Exit codes: 0 success, 1 failure, 2 usage error, 130 or 143 ended by a signal."
    },
    customSynopsis = {"fencewire COMMAND [ARGUMENTS]", "       fencewire [OPTIONS] [VERTICLE]"},
    versionProvider = CommandParser.Version.class)
public final class CommandParser implements Callable<Integer> {
  private static final List<Class<?>> COMMANDS = List.of(
      DemoCommand.class,
      InitCommand.class,
      StatusCommand.class,
      DevicesCommand.class,
      TraceCommand.class,
      PublishCommand.class,
      FlushCommand.class,
      SubscribeCommand.class,
      RequestCommand.class,
      FileCommand.class,
      TopicsCommand.class,
      ReadersCommand.class,
      GroupsCommand.class,
      CodesCommand.class,
      RulesCommand.class,
      TablesCommand.class,
      DrainCommand.class,
      PeerCommand.class,
      ConnectCommand.class,
      DisconnectCommand.class,
      BanCommand.class,
      TokenCommand.class,
      LogCommand.class,
      FlightCommand.class,
      SendFileCommand.class,
      ReceiveCommand.class,
      NetworkCommand.class,
      MemberCommand.class,
      RoleCommand.class,
      EnrollerCommand.class,
      ConfigCommand.class,
      DoctorCommand.class,
      CheckCommand.class,
      KeygenCommand.class,
      DevnetCommand.class);

  /** Looks like an option, but is not a known one. */
  private static final Pattern MISTYPED =
      Pattern.compile("--[A-Za-z][A-Za-z-]*(=.*)?", Pattern.DOTALL);

  /** The error of the command {@code help}, which has no exception type of its own. */
  private static final Pattern UNKNOWN_TO_HELP = Pattern.compile("Unknown subcommand '(.*)'\\.");

  private static final String BY_PAIRING_CODE =
      "the two ends of a file transfer use a pairing code, and join no network";

  /** What to do instead of {@code --invitation}, by command. */
  private static final Map<String, String> NO_INVITATION = Map.of(
      "send-file", BY_PAIRING_CODE,
      "receive", BY_PAIRING_CODE);

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Print the version.")
  @SuppressWarnings("UnusedVariable") // the parser itself acts on it
  private boolean version;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VERTICLE",
      description = "The main verticle's class, if it is not the node itself.")
  @SuppressWarnings("UnusedVariable") // LaunchCheck reads it from what was parsed
  private @Nullable String verticle;

  @Mixin
  private final NodeFlags flags = new NodeFlags();

  @Spec
  private @Nullable CommandSpec spec;

  private final Surroundings around;
  private final ToIntFunction<Launch> launcher;

  private CommandParser(Surroundings around, ToIntFunction<Launch> launcher) {
    this.around = around;
    this.launcher = launcher;
  }

  /** Runs a subcommand, or passes a validated start to the launcher. */
  public static int run(String[] args, Surroundings around, ToIntFunction<Launch> launcher) {
    return run(args, around, launcher, command -> {});
  }

  /** The same, and tells the listener which command is about to run. */
  static int run(
      String[] args,
      Surroundings around,
      ToIntFunction<Launch> launcher,
      Consumer<Object> listener) {
    return commandLine(around, launcher, args)
        .setExecutionStrategy(parsed -> execute(parsed, around, listener))
        .setOut(TerminalInfo.writer(System.out, around.properties()))
        .setErr(TerminalInfo.writer(System.err, around.properties()))
        .execute(args);
  }

  @Override
  public Integer call() {
    ParseResult parsed = Objects.requireNonNull(spec).commandLine().getParseResult();
    return launcher.applyAsInt(LaunchCheck.check(parsed, flags, around));
  }

  /**
   * Builds the parser. It reports a usage error in one line. If the arguments begin with one of our
   * commands, it has only that one, and a start has none: building all takes longer than most commands do.
   */
  static CommandLine commandLine(
      Surroundings around, ToIntFunction<Launch> launcher, String... args) {
    CommandLine line = new CommandLine(
        new CommandParser(around, launcher),
        new CommandFactory(around, CommandLine.defaultFactory()));
    Class<?> named = args.length == 0 ? null : commandNamed(args[0]);
    if (named != null) {
      line.addSubcommand(named);
    } else {
      if (!startsNode(args)) {
        COMMANDS.forEach(line::addSubcommand);
      }
      line.addSubcommand(AutoComplete.GenerateCompletion.class);
      line.addSubcommand(CommandLine.HelpCommand.class);
      launcherOptions().forEach(option -> line.getCommandSpec().addOption(option));
      CommandLine run = new CommandLine(new RunCommand(around, launcher));
      launcherOptions().forEach(option -> run.getCommandSpec().addOption(option));
      line.addSubcommand(run);
    }
    for (CommandLine command : line.getSubcommands().values()) {
      if (command.getCommand() instanceof DoctorCommand doctor) {
        doctor.addNodeFlags(command.getCommandSpec());
      }
      AdminPortMixin.addDataOption(command.getCommandSpec());
    }
    CommandHelp.install(line);
    ArgumentConverters.register(line);
    for (String name : List.of("publish", "request")) {
      CommandLine speaking = line.getSubcommands().get(name);
      if (speaking != null) {
        speaking
            .setPosixClusteredShortOptionsAllowed(false)
            .setUnmatchedOptionsArePositionalParams(true); // "-5 degrees" is a text
      }
    }
    return line.setOptionsCaseInsensitive(true)
        .setExpandAtFiles(false) // "@alice" is one, too
        .setAllowSubcommandsAsOptionParameters(true)
        .setExecutionStrategy(parsed -> execute(parsed, around, command -> {}))
        .setParameterExceptionHandler(CommandParser::usageError)
        .setExecutionExceptionHandler((problem, command, parsed) -> failed(problem, command));
  }

  /** Whether the arguments begin with {@code run}, or are only options and values that can't be meant as a command. */
  private static boolean startsNode(String... args) {
    return args.length > 0
        && (args[0].equals("run")
            || (args[0].startsWith("-")
                && Arrays.stream(args).allMatch(arg -> arg.matches("(?s)-.*|.*[./:].*"))));
  }

  private static @Nullable Class<?> commandNamed(String name) {
    return COMMANDS.stream()
        .filter(type -> {
          Command command = type.getAnnotation(Command.class);
          return command.name().equals(name) || List.of(command.aliases()).contains(name);
        })
        .findFirst()
        .orElse(null);
  }

  /** Rejects undecodable arguments and mistyped options, then runs the command. */
  private static int execute(ParseResult parsed, Surroundings around, Consumer<Object> listener) {
    ParseResult last = parsed;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    CommandLine command = last.commandSpec().commandLine();
    List<String> args = parsed.originalArgs();
    if (args.stream().anyMatch(InvisibleCharacters::areLost)) {
      throw new ParameterException(command, "lost"); // said by the handler
    }
    if (parsed.hasSubcommand() && parsed.hasMatchedPositional(0)) {
      // The parser has taken the word before the command for a verticle, which no command uses.
      String word = parsed.matchedPositionalValue(0, "");
      throw new ParameterException(
          command,
          "there is no command '" + word + "'" + CommandSuggester.hint(word, parsed.commandSpec())
              + "; see 'fencewire --help'");
    }
    for (String flag : NodeFlags.NAMES) {
      if (parsed.hasSubcommand() && parsed.hasMatchedOption(flag)) {
        throw new ParameterException(command, "put " + flag + " after the command");
      }
    }
    if (command.getCommand() instanceof RunCommand && !parsed.matchedArgs().isEmpty()) {
      throw new ParameterException(command, "put all options after 'run'");
    }
    String folder = around.properties().getOrDefault("user.dir", "");
    if (InvisibleCharacters.areLost(folder)) { // the JDK itself fails there
      throw new ParameterException(
          command, "the current directory, " + folder + ", " + InvisibleCharacters.LOST);
    }
    int end = args.contains("--") ? args.indexOf("--") : args.size();
    for (String text : args.subList(0, end)) {
      if (MISTYPED.matcher(text).matches()
          && last.commandSpec().positionalParameters().stream()
              .anyMatch(said -> text.equals(said.getValue()))) {
        throw new ParameterException(
            command,
            "Unknown option: '" + text + "'" + OptionSuggester.hint(text, last.commandSpec())
                + "; to pass it as text, put it after --");
      }
    }
    listener.accept(command.getCommand());
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Reuses the launcher's option definitions, so that the two can't disagree. */
  private static List<OptionSpec> launcherOptions() {
    CommandSpec launcher = CommandSpec.forAnnotatedObject(new VertxApplicationCommand(
        new VertxApplication(new String[0]),
        VertxApplicationHooks.DEFAULT,
        VertxInternals.logger(CommandParser.class)));
    return launcher.options().stream().map(CommandParser::labelled).toList();
  }

  private static OptionSpec labelled(OptionSpec option) {
    String name = option.longestName();
    String label = "JSON";
    if (name.endsWith("port")) {
      label = "PORT";
    } else if (name.endsWith("host")) {
      label = "HOST";
    } else if (name.endsWith("instances")) {
      label = "N";
    } else if (name.endsWith("seconds")) {
      label = "SECONDS";
    }
    return OptionSpec.builder(option)
        .paramLabel(label)
        .description(
            name.equals("--conf")
                ? "The configuration: a JSON file, or JSON."
                : name.equals("--vertx-options")
                    ? "The VertxOptions: a JSON file, or JSON."
                    : option.description()[0])
        .build();
  }

  private static int usageError(ParameterException problem, String[] args) {
    if (Arrays.stream(args)
        .takeWhile(arg -> !arg.equals("--"))
        .anyMatch(arg -> arg.matches("(?is)--token(=.*)?"))) {
      // The parser's own message would print the token.
      return usageError(
          problem.getCommandLine(),
          "there is no option --token; use " + AdminToken.OPTION + " FILE");
    }
    if (Arrays.stream(args)
        .takeWhile(arg -> !arg.equals("--"))
        .anyMatch(arg -> arg.matches("(?is)--proxy[-.](user|pass|auth).*"))) {
      return usageError(
          problem.getCommandLine(),
          "a proxy's credentials have no option; set FENCEWIRE_PROXY_USERNAME and FENCEWIRE_PROXY_PASSWORD");
    }
    String refusal = NO_INVITATION.get(problem.getCommandLine().getCommandName());
    if (refusal != null
        && Arrays.stream(args)
            .takeWhile(arg -> !arg.equals("--"))
            .anyMatch(arg -> arg.matches("(?is)--invitation(=.*)?"))) {
      return usageError(
          problem.getCommandLine(), "there is no option --invitation here; " + refusal);
    }
    String message = Arrays.stream(args)
        .filter(InvisibleCharacters::areLost)
        .findFirst()
        .map(lost -> "'" + lost + "' " + InvisibleCharacters.LOST)
        .orElseGet(() -> message(problem, args));
    return usageError(problem.getCommandLine(), InvitationMasker.mask(message, List.of(args)));
  }

  private static int usageError(CommandLine command, String why) {
    String shown = InvitationMasker.mask(why);
    command.getErr().println("fencewire: " + shown.replaceAll("\\R", " "));
    command.getErr().flush();
    return CommandLine.ExitCode.USAGE;
  }

  private static String message(ParameterException problem, String[] args) {
    for (var number : LaunchCheck.numbers().entrySet()) {
      if (problem.getArgSpec() instanceof OptionSpec option
          && problem.getValue() != null
          && List.of(option.names()).contains(number.getKey())) {
        return number.getKey() + " = " + problem.getValue() + " is wrong: " + number.getValue();
      }
    }
    String message = String.valueOf(problem.getMessage()).replaceFirst("^Error: ", "");
    if (message.equals("Missing required subcommand")) {
      CommandSpec group = problem.getCommandLine().getCommandSpec();
      return "'" + group.name() + "' needs one of the commands "
          + String.join(", ", group.subcommands().keySet()) + "; see '" + group.qualifiedName()
          + " --help'";
    }
    Matcher unknown = UNKNOWN_TO_HELP.matcher(message);
    if (unknown.matches()) {
      return "there is no command '" + unknown.group(1) + "'"
          + CommandSuggester.hint(unknown.group(1), problem.getCommandLine().getCommandSpec());
    }
    if (problem instanceof UnmatchedArgumentException unmatched) {
      String option = unmatched.getUnmatched().stream()
          .map(typed -> OptionSuggester.hint(typed, problem.getCommandLine().getCommandSpec()))
          .filter(hint -> !hint.isEmpty())
          .findFirst()
          .orElse("");
      // After a mistyped option, its value stands in the place of a command.
      String word =
          option.isEmpty() || !args[0].startsWith("-") ? mistypedCommand(unmatched) : null;
      if (word != null) {
        message = "there is no command '" + word + "'"
            + CommandSuggester.hint(word, problem.getCommandLine().getCommandSpec())
            + InvisibleCharacters.hint(word);
      } else {
        message += option;
      }
      String command = problem.getCommandLine().getCommandSpec().qualifiedName();
      message += "; see '" + command + " --help'";
    }
    return message;
  }

  /** The word in the place of a command, unless it may be a verticle's class. */
  private static @Nullable String mistypedCommand(UnmatchedArgumentException unmatched) {
    CommandLine line = unmatched.getCommandLine();
    if (line.getCommand() instanceof CommandParser start) {
      String word = start.verticle;
      if (word == null || word.contains(".")) { // a class would have a package
        return null;
      }
      boolean isNear = !CommandSuggester.hint(word, line.getCommandSpec()).isEmpty();
      return isNear || !unmatched.isUnknownOption() ? word : null;
    }
    return line.getSubcommands().isEmpty() || unmatched.isUnknownOption()
        ? null
        : unmatched.getUnmatched().get(0);
  }

  /** A command that finds an argument wrong throws an {@link IllegalArgumentException}. */
  private static int failed(Exception problem, CommandLine command) {
    if (problem instanceof IllegalArgumentException) {
      int code = usageError(command, String.valueOf(problem.getMessage()));
      return problem instanceof LaunchException launch && launch.isTemporary()
          ? CommandLine.ExitCode.SOFTWARE
          : code;
    }
    String why =
        problem instanceof IOException ? String.valueOf(problem.getMessage()) : "" + problem;
    String outcome =
        problem instanceof UnfinishedCommandException unfinished ? unfinished.outcome() : "failed";
    command
        .getErr()
        .println(command.getCommandSpec().qualifiedName() + " " + outcome + ": "
            + InvitationMasker.mask(why));
    command.getErr().flush();
    return CommandLine.ExitCode.SOFTWARE;
  }

  /** Creates the commands, and passes the environment to those that need it. */
  private record CommandFactory(Surroundings around, CommandLine.IFactory others)
      implements CommandLine.IFactory {
    /** The commands that talk to a running node. */
    private static final Map<Class<?>, Function<AdminPortMixin, ?>> ADMIN_COMMANDS = Map.ofEntries(
        entry(TopicsCommand.class, TopicsCommand::new),
        entry(ReadersCommand.class, ReadersCommand::new),
        entry(GroupsCommand.class, GroupsCommand::new),
        entry(CodesCommand.class, CodesCommand::new),
        entry(RulesCommand.class, RulesCommand::new),
        entry(TablesCommand.class, TablesCommand::new),
        entry(DrainCommand.class, DrainCommand::new),
        entry(PublishCommand.class, PublishCommand::new),
        entry(FlushCommand.class, FlushCommand::new),
        entry(SubscribeCommand.class, SubscribeCommand::new),
        entry(RequestCommand.class, RequestCommand::new),
        entry(FileCommand.class, FileCommand::new),
        entry(ConnectCommand.class, ConnectCommand::new),
        entry(DisconnectCommand.class, DisconnectCommand::new),
        entry(BanCommand.class, BanCommand::new),
        entry(TokenCommand.class, TokenCommand::new),
        entry(DoctorCommand.class, DoctorCommand::new),
        entry(LogCommand.class, LogCommand::new),
        entry(RecordCommand.class, RecordCommand::new),
        entry(StatusCommand.class, StatusCommand::new),
        entry(DevicesCommand.class, DevicesCommand::new),
        entry(TraceCommand.class, TraceCommand::new),
        entry(AdminPortMixin.class, admin -> admin));

    private static Map.Entry<Class<?>, Function<AdminPortMixin, ?>> entry(
        Class<?> type, Function<AdminPortMixin, ?> constructor) {
      return Map.entry(type, constructor);
    }

    @Override
    public <K> K create(Class<K> type) throws Exception {
      if (type == ConfigCommand.class) {
        return type.cast(new ConfigCommand(around.environment()));
      }
      if (type == SendFileCommand.class) {
        return type.cast(new SendFileCommand(around.environment()));
      }
      String directory =
          around.properties().getOrDefault("user.dir", ""); // not yet known to be a valid path
      if (type == OwnerFolderMixin.class) {
        return type.cast(new OwnerFolderMixin(directory));
      }
      if (type == OwnerPeersMixin.class) {
        return type.cast(new OwnerPeersMixin(directory, around.environment()));
      }
      if (type == InitCommand.class) {
        return type.cast(new InitCommand(directory));
      }
      if (type == PeerCommand.class) {
        return type.cast(new PeerCommand(around.environment()));
      }
      if (type == NetworkCommand.class) {
        return type.cast(new NetworkCommand(directory));
      }
      Function<AdminPortMixin, ?> constructor = ADMIN_COMMANDS.get(type);
      return constructor == null
          ? others.create(type)
          : type.cast(constructor.apply(new AdminPortMixin(around.environment())));
    }
  }

  /** Provides the output of {@code --version}. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = CommandParser.class.getPackage().getImplementationVersion();
      return new String[] {
        "fencewire " + Objects.requireNonNullElse(version, "(from class files)"),
        "Java " + Runtime.version()
      };
    }
  }
}
