package io.fencewire.protocol.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes are kept from a key that is in use. */
@Tag("process")
class KeyLockTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir
  private Path folder;

  private Path key = Path.of("");

  @BeforeEach
  void make() throws IOException {
    key = folder.resolve("node.key");
    KeyFile.loadOrCreate(key, Ed25519Identity.KEY_FORM, new SecureRandom());
  }

  /** Two web applications have the same classes twice, and the process and its locks once. */
  @Test
  void ofTwoApplicationsInOneProcessTheSecondIsRefusedAndTheFirstKeepsItsLock() throws Exception {
    String used = "key file " + key + " is used by node 'alpha' of process "
        + ProcessHandle.current().pid();
    try (URLClassLoader second = application()) {
      Closeable lock = KeyFile.lock(key, "alpha");
      assertThat(refusal(second)).startsWith(used);
      assertThat(refusalElsewhere()).startsWith(used);
      lock.close();
      assertThat(refusal(second)).isEmpty();
    }
    assertThat(refusalElsewhere()).isEmpty();
  }

  /** Another application with all our classes of its own. */
  private static URLClassLoader application() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : CLASS_PATH.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private String refusal(ClassLoader application) throws ReflectiveOperationException {
    try {
      return (String) application
          .loadClass(Other.class.getName())
          .getMethod("refusal", Path.class)
          .invoke(null, key);
    } catch (InvocationTargetException e) {
      throw new AssertionError(e.getCause());
    }
  }

  private String refusalElsewhere() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process = new ProcessBuilder(
            java, "-cp", CLASS_PATH, Other.class.getName(), key.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  /** Another process that wants the key. */
  public static final class Other {
    private Other() {}

    /** Prints why it can't have it. */
    public static void main(String[] args) {
      System.out.print(refusal(Path.of(args[0])));
    }

    /** Why it can't have the key; empty if it can, and then it gives it back. */
    public static String refusal(Path key) {
      try {
        KeyFile.lock(key, "beta").close();
        return "";
      } catch (IOException refused) {
        return refused.getMessage();
      }
    }
  }
}
