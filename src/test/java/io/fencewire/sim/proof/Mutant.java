package io.fencewire.sim.proof;

import com.github.difflib.patch.PatchFailedException;
import com.github.difflib.unifieddiff.UnifiedDiff;
import com.github.difflib.unifieddiff.UnifiedDiffFile;
import com.github.difflib.unifieddiff.UnifiedDiffReader;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * The product with a mistake in it: a patch that begins with {@code #} lines on what it is and
 * where the field saw it. It is applied to the text of the sources alone.
 *
 * @param sources the classes it changes, by path
 */
record Mutant(String name, List<String> about, Map<String, String> sources) {
  /** Where the patches are, from the root. */
  static final Path DIRECTORY = Path.of("src/mutants");

  private static final Pattern TEST = Pattern.compile("Found by (\\w+Test)\\.");
  private static final Pattern SCHEDULE = Pattern.compile("Found by the (\\w+) schedules\\.");
  private static final String SUFFIX = ".patch";
  private static final Path CODE = Path.of("src/main/java");
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** All mutants there are, by name. */
  static List<Mutant> all(Path root) {
    try (Stream<Path> files = Files.list(root.resolve(DIRECTORY))) {
      return files
          .filter(file -> file.toString().endsWith(SUFFIX))
          .sorted()
          .map(file -> read(root, file))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Applies a patch to the sources.
   *
   * @throws IllegalArgumentException if it says nothing about itself, or does not apply
   */
  static Mutant read(Path root, Path patch) {
    String name = patch.getFileName().toString().replace(SUFFIX, "");
    List<String> about = new ArrayList<>();
    Map<String, String> sources = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(patch)) {
        if (!line.startsWith("#")) {
          break;
        }
        about.add(line.substring(1).strip());
      }
      UnifiedDiff diff = UnifiedDiffReader.parseUnifiedDiff(Files.newInputStream(patch));
      for (UnifiedDiffFile file : diff.getFiles()) {
        List<String> lines = Files.readAllLines(root.resolve(file.getFromFile()));
        // Nothing of what surrounds the change may differ; only its place in the file may.
        List<String> changed = file.getPatch().applyFuzzy(lines, 0);
        sources.put(file.getFromFile(), String.join("\n", changed) + "\n");
      }
    } catch (IOException | PatchFailedException e) {
      throw new IllegalArgumentException(name + " does not apply: " + e.getMessage(), e);
    }
    if (about.isEmpty() || sources.isEmpty()) {
      throw new IllegalArgumentException(name
          + " lacks its first lines, '# what it removes and where that was seen', or a change");
    }
    return new Mutant(name, List.copyOf(about), Map.copyOf(sources));
  }

  /** The test that finds it, if schedules can't, or too seldom. */
  Optional<String> test() {
    Matcher named = TEST.matcher(String.join(" ", about));
    return named.find() ? Optional.of(named.group(1)) : Optional.empty();
  }

  /** The kind of schedule that finds it, if the patch names one. */
  Optional<String> schedule() {
    Matcher named = SCHEDULE.matcher(String.join(" ", about));
    return named.find() ? Optional.of(named.group(1)) : Optional.empty();
  }

  /** Opens the class path of this process for {@link #compile}: once, as that takes its time. */
  static StandardJavaFileManager classPath() {
    return COMPILER.getStandardFileManager(null, null, null);
  }

  /**
   * Compiles the changed classes.
   *
   * @throws IllegalArgumentException if they do not compile
   */
  void compile(StandardJavaFileManager files, Path into) throws IOException {
    List<Source> units = sources.entrySet().stream().map(Source::new).toList();
    List<String> options = List.of("--release", "17", "-proc:none", "-nowarn", "-g");
    StringWriter out = new StringWriter();
    files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(into));
    if (!COMPILER.getTask(out, files, null, options, null, units).call()) {
      throw new IllegalArgumentException(name + " does not compile: " + out);
    }
  }

  /** A changed class as the compiler takes it. */
  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    private Source(Map.Entry<String, String> source) {
      super(
          URI.create("mutant:///" + CODE.relativize(Path.of(source.getKey()))),
          JavaFileObject.Kind.SOURCE);
      this.text = source.getValue();
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }
}
