package io.fencewire.app.cli;

import io.fencewire.policy.PolicyEditor;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire codes}: has a running enroller make one-time codes. */
@Command(
    name = "codes",
    description = {
      "Has the enroller of a running node make a one-time code for each name. A device enrols with it as network.enrolCode.",
      "With one name it prints only the code. With several, each line has a name, a space and its code."
    },
    mixinStandardHelpOptions = true)
public final class CodesCommand implements Callable<Integer> {
  /** So many names fit a request and its reply. */
  private static final int PAGE_SIZE = 1_000;

  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      arity = "0..*",
      split = ",",
      paramLabel = "NAME",
      description = "Whole names, such as acme/north/17.")
  private @Nullable List<String> typed;

  @Option(names = "--from", paramLabel = "FILE", description = ListFile.NAMES)
  private @Nullable Path file;

  @Option(
      names = "--expires",
      paramLabel = "DURATION",
      description = "How long the codes can be used. Default: 90d.")
  private @Nullable Duration lifetime;

  @Option(
      names = "--replace",
      description =
          "Permit names that are in use. The earlier devices keep their rights until the owner suspends them.")
  private boolean replaces;

  CodesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    List<String> names =
        ListFile.names(typed, file).stream().map(PolicyEditor::memberName).toList();
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw new IllegalArgumentException("the name '" + name + "' is given twice");
      }
    }
    AdminClient client = admin.client();
    for (int from = 0; from < names.size(); from += PAGE_SIZE) {
      List<String> page = names.subList(from, Math.min(names.size(), from + PAGE_SIZE));
      JsonObject request = JsonObject.of("names", new JsonArray(page), "replace", replaces);
      JsonObject reply;
      try {
        reply = client.post(
            "/enroller/codes",
            lifetime == null ? request : request.put("seconds", lifetime.toSeconds()));
      } catch (IOException | IllegalArgumentException problem) {
        if (from > 0) {
          admin
              .line()
              .getErr()
              .println("The " + from + " codes above are valid. The names from '" + page.get(0)
                  + "' on have none.");
        }
        throw problem;
      }
      admin.print(
          reply,
          json -> IntStream.range(0, page.size())
              .mapToObj(index -> (names.size() == 1 ? "" : page.get(index) + " ")
                  + json.getJsonArray("codes").getString(index))
              .collect(Collectors.joining("\n")));
    }
    return 0;
  }
}
