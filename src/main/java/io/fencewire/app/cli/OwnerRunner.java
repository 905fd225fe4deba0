package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.service.members.UnfinishedChangeException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Runs a call of {@link NetworkOwner}, and adds the options that its errors suggest. */
final class OwnerRunner {
  private static final long CLOSE_SECONDS = 10;

  /** A cold JVM on a busy machine loads classes for seconds. That is worth no warning. */
  private static final long BLOCKED_SECONDS = 20;

  /** A hint for the errors with a phrase. It is given if the command has the option. */
  private record Hint(String phrase, String option, String text) {}

  private static final List<Hint> HINTS = List.of(
      new Hint("force it|force the|with force", "--force", "to force it, add --force"),
      new Hint(
          "needs policy format 3",
          "--owner",
          "to upgrade, run 'fencewire network upgrade --format 3'"),
      new Hint(
          "upgrade the network(?! to that)",
          "--owner",
          "to upgrade, run 'fencewire network upgrade'"),
      new Hint("give it a read list", "--read", "add --read PATTERN, or --no-read"),
      new Hint("there is no role", "--role", "give --role one of them"),
      new Hint("list the held-back", "--owner", "to list them, run 'fencewire member held'"),
      new Hint("pin '([^' ]+)'", "--owner", "to pin it, run 'fencewire member pin $1'"),
      new Hint("purge them", "--purge", "to purge them, add --purge"),
      new Hint("approve (\\p{XDigit}{8,})", "--approve", "to approve it, add --approve $1"),
      new Hint("Name the address", "--peer", "to name an address, add --peer ADDRESS"),
      new Hint("Name the address", "--lan", "to search this LAN, add --lan"),
      new Hint("Name the address", "--offline", "to work without the network, add --offline"),
      new Hint("prune (old|the|removed)", "--owner", "to prune, run 'fencewire network prune'"),
      new Hint(
          "recover (the network )?with the root key",
          "--owner",
          "to recover, run 'fencewire network recover --root FILE'"));

  private OwnerRunner() {}

  /**
   * Waits for a call on a Vert.x of its own.
   *
   * @throws IllegalArgumentException if an argument is wrong
   * @throws IOException for any other failure
   */
  static <T> T await(CommandLine command, Function<Vertx, Future<T>> call) throws IOException {
    Runnable logsAsBefore = TerminalInfo.quiet();
    Vertx vertx = Vertx.vertx(VertxFileSettings.alone(
        new VertxOptions().setMaxEventLoopExecuteTime(TimeUnit.SECONDS.toNanos(BLOCKED_SECONDS))));
    try {
      Future<T> result = Future.succeededFuture(vertx).compose(call);
      result.otherwiseEmpty().await();
      if (result.succeeded()) {
        return result.result();
      }
      Throwable problem = result.cause();
      String message = TerminalFormat.lines(
          Objects.requireNonNullElse(problem.getMessage(), problem.toString()));
      if (problem instanceof IllegalArgumentException) { // a usage error has one line
        throw new IllegalArgumentException(withHints(message, "; ", command), problem);
      }
      String text = withHints(message, System.lineSeparator() + "hint: ", command);
      if (problem instanceof UnfinishedChangeException change && !change.hasTakenEffect()) {
        throw UnfinishedCommandException.unconfirmed(text, problem);
      }
      throw problem instanceof UnfinishedChangeException
              || problem instanceof SilentReplicaException
          ? UnfinishedCommandException.incomplete(text, problem)
          : new IOException(text, problem);
    } finally {
      try {
        vertx.close().await(CLOSE_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException late) { // an invitation must still be printed
        command.getErr().println("warning: stopping the temporary node timed out");
      } finally {
        logsAsBefore.run();
      }
    }
  }

  /** The message, and each hint that suits it and the command. */
  static String withHints(String message, String separator, CommandLine command) {
    StringBuilder text = new StringBuilder(message);
    for (Hint hint : HINTS) {
      Matcher found = Pattern.compile(hint.phrase).matcher(message);
      if (found.find() && command.getCommandSpec().findOption(hint.option) != null) {
        text.append(separator).append(found.group().replaceFirst(hint.phrase, hint.text));
      }
    }
    return text.toString();
  }

  /** Addresses as the library takes them. */
  static String[] texts(List<DialTarget> addresses) {
    return addresses.stream().map(DialTarget::toString).toArray(String[]::new);
  }
}
