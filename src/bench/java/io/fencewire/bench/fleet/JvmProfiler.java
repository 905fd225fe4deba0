package io.fencewire.bench.fleet;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/** Profiles this JVM with JFR, or with async-profiler if {@code ASYNC_PROFILER} names its library. */
final class JvmProfiler {
  private static final String OURS = "io.fencewire.";
  private static final String ASYNC_PROFILER = FleetSettings.text("ASYNC_PROFILER", "");

  private @Nullable Recording recording;

  /** Whether {@code PROFILE} asks for a measure of a process. */
  static boolean isWanted(String process, String measure) {
    return List.of(FleetSettings.text("PROFILE", "").split(",")).contains(process + ":" + measure);
  }

  /** The live bytes after a full GC. The class histogram goes to a file. */
  static long heapBytes(Path file) throws IOException, JMException {
    String text = diagnose("gcClassHistogram");
    Files.write(file, text.lines().limit(60).toList());
    return Long.parseLong(text.substring(text.lastIndexOf(' ')).trim());
  }

  boolean startRecording() throws JMException {
    if (!ASYNC_PROFILER.isEmpty()) {
      diagnose("jvmtiAgentLoad", ASYNC_PROFILER, "\"start,event=itimer,interval=4ms,threads\"");
      return true;
    }
    recording = new Recording();
    recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
    recording.start();
    return true;
  }

  /** Writes each Fencewire line's share of the samples, callees included. */
  int writeProfile(Path file) throws IOException, JMException {
    if (!ASYNC_PROFILER.isEmpty()) {
      diagnose("jvmtiAgentLoad", ASYNC_PROFILER, "\"stop,collapsed,threads,file=" + file + "\"");
      return 0;
    }
    Path dump = Path.of(file + ".jfr");
    try (Recording open = Objects.requireNonNull(recording)) {
      open.dump(dump);
    }
    List<RecordedEvent> samples = RecordingFile.readAllEvents(dump);
    Map<String, Long> counts = samples.stream()
        .filter(one -> one.getStackTrace() != null)
        .flatMap(one -> one.getStackTrace().getFrames().stream()
            .flatMap(JvmProfiler::ourLine)
            .distinct())
        .collect(Collectors.groupingBy(line -> line, Collectors.counting()));
    Files.write(
        file,
        counts.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .limit(150)
            .map(one -> String.format(
                Locale.ROOT,
                "%5.1f%% of %d %s",
                100.0 * one.getValue() / samples.size(),
                samples.size(),
                one.getKey()))
            .toList());
    return samples.size();
  }

  private static Stream<String> ourLine(RecordedFrame frame) {
    String type = frame.getMethod().getType().getName();
    return type.startsWith(OURS) && frame.getLineNumber() > 0
        ? Stream.of(type.substring(OURS.length()) + "." + frame.getMethod().getName() + ":"
            + frame.getLineNumber())
        : Stream.empty();
  }

  private static String diagnose(String command, String... arguments) throws JMException {
    return (String) ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            command,
            new Object[] {arguments},
            new String[] {String[].class.getName()});
  }
}
