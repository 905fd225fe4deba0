package io.fencewire;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of a JVM that a test starts. Such a JVM spends most of its life on loading classes. */
final class JavaCommand {
  /** A class archive of target/fencewire.jar. CI sets it, because only there that jar is known to be current. */
  private static final String ARCHIVE = System.getProperty("test.archive", "");

  private JavaCommand() {}

  /** Everything before the main class. Unless the options have a class path, it is that of the tests. */
  static List<String> withHeap(String size, List<String> options) {
    String classPath = System.getProperty("java.class.path");
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx" + size,
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-XX:MetaspaceSize=128m"));
    if (!ARCHIVE.isEmpty() && !options.contains("-cp")) {
      command.add("-XX:SharedArchiveFile=" + ARCHIVE);
      classPath = "target/fencewire.jar" + File.pathSeparator + classPath;
    }
    command.addAll(List.of("-cp", classPath));
    command.addAll(options);
    return command;
  }
}
