package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fencewire.TestCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the cases in each layout, and keeps their results. */
final class AcceptanceSuite {
  static final List<Class<?>> CASES = List.of(
      MessageCases.class,
      RequestCases.class,
      ReaderCases.class,
      FileCases.class,
      NetworkCases.class,
      EnrolmentCases.class,
      AdminCases.class,
      AleoCases.class);

  /** Cases mostly wait, so several run at a time. */
  private static final int THREADS = 8;

  private final Pattern filter;
  private final List<Result> results = new CopyOnWriteArrayList<>();
  private final Set<String> commands = ConcurrentHashMap.newKeySet();

  /** One run of a case. {@code problem} is null if it has passed. */
  record Result(
      String name,
      AcceptanceCase about,
      Layout layout,
      List<Caller.Place> places,
      @Nullable Throwable problem) {}

  /** Only the runs in whose names the filter finds something take place. */
  AcceptanceSuite(Pattern filter) {
    this.filter = filter;
  }

  /** The cases, in the order in which they begin. */
  static List<Method> cases() {
    return CASES.stream()
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> method.isAnnotationPresent(AcceptanceCase.class))
        .sorted(Comparator.comparing((Method method) -> about(method).leavesReplicas())
            .thenComparing(method -> about(method).feature())
            .thenComparing(Method::getName))
        .toList();
  }

  private static AcceptanceCase about(Method method) {
    return method.getAnnotation(AcceptanceCase.class);
  }

  /** The layouts share one cluster. A node in one JVM also runs without a cluster, for the callers in its own JVM. */
  void run(Path directory) throws IOException {
    Vertx alone = Vertx.vertx();
    try (TestCluster cluster = new TestCluster()) {
      run(Layout.ONE_JVM, directory, List.of(alone), null, true);
      List<Vertx> jvms = List.of(cluster.join(), cluster.join());
      Vertx outside = cluster.join();
      for (Layout layout : Layout.values()) {
        run(layout, directory, jvms, outside, layout != Layout.ONE_JVM);
      }
    } finally {
      await(alone.close());
    }
  }

  private void run(
      Layout layout, Path directory, List<Vertx> jvms, @Nullable Vertx outside, boolean callsInside)
      throws IOException {
    List<Method> chosen = cases().stream()
        .filter(method -> filter.matcher(name(layout, method)).find())
        .toList();
    if (chosen.isEmpty()) {
      return;
    }
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try (Fleet fleet = new Fleet(
        layout, Files.createTempDirectory(directory, "fleet"), jvms, outside, callsInside)) {
      // The callers of one case take turns, so that they can share a consumer group.
      chosen.stream()
          .filter(method -> !runsAlone(method))
          .map(method -> CompletableFuture.runAsync(
              () -> fleet
                  .places(about(method).nodes())
                  .forEach(place -> run(fleet, method, List.of(place))),
              threads))
          .toList()
          .forEach(CompletableFuture::join);
      chosen.stream()
          .filter(AcceptanceSuite::runsAlone)
          .forEach(method -> run(fleet, method, fleet.places(about(method).nodes())));
    } finally {
      threads.shutdown();
    }
  }

  private static boolean runsAlone(Method method) {
    return method.getParameterTypes()[0] == List.class;
  }

  private static String name(Layout layout, Method method) {
    return layout + " " + about(method).feature() + " " + method.getName();
  }

  private void run(Fleet fleet, Method method, List<Caller.Place> places) {
    long start = System.nanoTime();
    List<Caller> callers =
        places.stream().map(place -> new Caller(fleet, place, commands::add)).toList();
    Throwable thrown =
        catchThrowable(() -> method.invoke(null, runsAlone(method) ? callers : callers.get(0)));
    Throwable atEnd = catchThrowable(() -> callers.forEach(Caller::close));
    Throwable problem = thrown instanceof InvocationTargetException wrapper
        ? wrapper.getCause()
        : thrown != null ? thrown : atEnd;
    String name = name(fleet.layout(), method) + " " + places;
    System.out.println(
        (problem == null ? "passed" : "FAILED") + " in " + (System.nanoTime() - start) / 1_000_000
            + " ms: " + name + (problem == null ? "" : ": " + problem));
    results.add(new Result(name, about(method), fleet.layout(), places, problem));
  }

  List<Result> results() {
    return List.copyOf(results);
  }

  /** The JSON commands that have succeeded in a case. */
  Set<String> commands() {
    return Set.copyOf(commands);
  }
}
