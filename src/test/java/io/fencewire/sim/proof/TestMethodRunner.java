package io.fencewire.sim.proof;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs single methods of a test class in this process. */
final class TestMethodRunner {
  private static final Path SOURCES = Path.of("src/test/java");

  // One session for the whole process: the end of each costs three garbage collections.
  private static final Launcher LAUNCHER = LauncherFactory.openSession().getLauncher();

  private final Map<String, List<UniqueId>> methods = new LinkedHashMap<>();

  /**
   * Finds the methods of the classes with this simple name, and of their nested classes.
   *
   * @throws IllegalArgumentException if there are none
   */
  TestMethodRunner(String simpleName) throws IOException {
    TestPlan plan;
    try (Stream<Path> files = Files.walk(SOURCES)) {
      plan = LAUNCHER.discover(request(files
          .filter(file -> file.endsWith(simpleName + ".java"))
          .map(file ->
              SOURCES.relativize(file).toString().replace(".java", "").replaceAll("\\W", "."))
          .map(DiscoverySelectors::selectClass)
          .toList()));
    }
    for (TestIdentifier root : plan.getRoots()) {
      for (TestIdentifier test : plan.getDescendants(root)) {
        if (test.getSource().orElse(null) instanceof MethodSource method) {
          methods
              .computeIfAbsent(method.getMethodName(), name -> new ArrayList<>())
              .add(test.getUniqueIdObject());
        }
      }
    }
    if (methods.isEmpty()) {
      throw new IllegalArgumentException("there is no test class " + simpleName);
    }
  }

  List<String> methods() {
    return List.copyOf(methods.keySet());
  }

  /** Runs one of {@link #methods}, and returns its first failure. */
  Optional<String> failure(String method) {
    return methods.get(method).stream()
        .flatMap(id -> runUntilFailure(id).getFailures().stream())
        .findFirst()
        .map(failure -> String.valueOf(failure.getException()));
  }

  /** Runs a parameterised method case by case, because each failing one may wait for a timeout. */
  private static TestExecutionSummary runUntilFailure(UniqueId method) {
    if (!method.getLastSegment().getType().equals("test-template")) {
      return run(method);
    }
    for (int index = 1; ; index++) {
      TestExecutionSummary summary = run(method.append("test-template-invocation", "#" + index));
      if (summary.getTotalFailureCount() > 0 || summary.getTestsFoundCount() == 0) {
        return summary;
      }
    }
  }

  private static TestExecutionSummary run(UniqueId test) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LAUNCHER.execute(request(List.of(DiscoverySelectors.selectUniqueId(test))), listener);
    return listener.getSummary();
  }

  private static LauncherDiscoveryRequest request(List<? extends DiscoverySelector> selectors) {
    return LauncherDiscoveryRequestBuilder.request()
        .selectors(selectors)
        .filters(EngineFilter.includeEngines("junit-jupiter")) // ArchUnit's reads all classes first
        .build();
  }
}
