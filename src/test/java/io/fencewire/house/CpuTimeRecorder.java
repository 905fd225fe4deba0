package io.fencewire.house;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Writes the milliseconds of CPU time that the JVM has used during each test class, to a file with the name of that class in the
 * directory {@code test.cpuTimes}. The gate compares them. JUnit finds this extension by itself.
 */
public final class CpuTimeRecorder implements BeforeAllCallback, AfterAllCallback {
  private static final ExtensionContext.Namespace STARTS =
      ExtensionContext.Namespace.create(CpuTimeRecorder.class);
  private static final String DIRECTORY = System.getProperty("test.cpuTimes", "");

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isRecorded(context)) {
      context.getStore(STARTS).put(Duration.class, cpuTime());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (isRecorded(context)) {
      Duration used = cpuTime().minus(context.getStore(STARTS).get(Duration.class, Duration.class));
      Path directory = Files.createDirectories(Path.of(DIRECTORY));
      Files.writeString(
          directory.resolve(context.getRequiredTestClass().getName()), used.toMillis() + "\n");
    }
  }

  /** A nested class counts for the class around it. */
  private static boolean isRecorded(ExtensionContext context) {
    return !DIRECTORY.isEmpty() && context.getRequiredTestClass().getEnclosingClass() == null;
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
