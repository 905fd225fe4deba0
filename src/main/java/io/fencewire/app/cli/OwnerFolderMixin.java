package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.peer.MemberState;
import io.fencewire.service.members.OwnerStore;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Finds the folder of a private network's owner, and runs a command on it. */
class OwnerFolderMixin {
  private final String directory;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--owner",
      paramLabel = "DIR",
      description =
          "The owner's directory. Default: the current directory if it has owner.key, else its only subdirectory that has one.")
  private @Nullable Path folder;

  /** The search starts in this directory. */
  OwnerFolderMixin(String directory) {
    this.directory = directory;
  }

  /** The folder that the option names, or that the search finds. */
  Path folder() throws IOException {
    Path here = Path.of(directory).toAbsolutePath();
    if (folder != null) {
      return here.resolve(folder);
    }
    List<Path> found;
    try {
      found = search(here);
    } catch (IOException | UncheckedIOException problem) {
      throw new IOException(
          "can't search " + here + " (" + problem + "); name the owner's directory with --owner",
          problem);
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException("there are several networks here: "
          + found.stream().map(Path::getFileName).toList() + "; name one with --owner");
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException("there is no " + OwnerStore.OWNER_KEY + " in " + here
          + " or its subdirectories; name the owner's directory with --owner"
          + (line().getCommandName().equals("recover")
              ? ", or a new one if it is lost"
              : ", or make one with 'fencewire init'"));
    }
    return found.get(0);
  }

  /** A path of the command line, from the current directory. */
  Path resolve(Path path) {
    return Path.of(directory).resolve(path);
  }

  /** Whether a command in this directory finds that owner's directory without {@code --owner}. */
  static boolean finds(Path here, Path owner) {
    try {
      return search(here).equals(List.of(owner));
    } catch (IOException | UncheckedIOException unreadable) {
      return false;
    }
  }

  private static List<Path> search(Path here) throws IOException {
    if (hasKey(here)) {
      return List.of(here);
    }
    try (Stream<Path> entries = Files.list(here)) {
      return entries.filter(OwnerFolderMixin::hasKey).sorted().toList();
    }
  }

  private static boolean hasKey(Path candidate) {
    return Files.exists(candidate.resolve(OwnerStore.OWNER_KEY));
  }

  /** Opens the folder, and waits for a call. */
  <T> T run(OwnerOptions options, Function<NetworkOwner, Future<T>> call) throws IOException {
    String found = folder().toString();
    return OwnerRunner.await(
        line(),
        vertx -> NetworkOwner.open(vertx, found).compose(owner -> call.apply(owner.with(options))));
  }

  /** Runs a change, and prints its report. It names the nodes by the folder's list of members. */
  void change(String done, OwnerOptions options, Function<NetworkOwner, Future<OwnerReport>> call)
      throws IOException {
    try {
      print(done, run(options, call));
    } catch (IOException problem) {
      if (problem.getCause() instanceof SilentReplicaException partial) {
        print(done, partial.report());
      }
      throw problem;
    }
  }

  private void print(String done, OwnerReport report) {
    List<NetworkReport.MemberReport> members = List.of();
    if (OwnerReportFormatter.hasNodes(report)) {
      try {
        members = stored().members();
      } catch (IOException problem) { // the change has succeeded
        line().getErr().println("warning: can't read the members' names: " + problem.getMessage());
      }
    }
    print(OwnerReportFormatter.change(done, report, members));
  }

  /** Whether the folder knows a name or a node only as removed. */
  boolean isRemoved(String who) throws IOException {
    return stored().members().stream()
        .filter(member -> member.status().name().equals(who)
            || member.nodes().stream()
                .anyMatch(node -> node.identity().toString().equalsIgnoreCase(who)))
        .map(member -> member.status().state())
        .distinct()
        .toList()
        .equals(List.of(MemberState.REMOVED));
  }

  /** The network as the folder knows it. */
  NetworkReport stored() throws IOException {
    return run(new OwnerOptions().setOffline(true), NetworkOwner::list);
  }

  /** Prints to standard output. */
  void print(String text) {
    line().getOut().println(text);
  }

  /** The command line that these options are part of. */
  CommandLine line() {
    return Objects.requireNonNull(spec).commandLine();
  }
}
