package io.fencewire.sim.proof;

import java.io.Closeable;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles mutated files against the class path of this process, which it opens only once. */
final class MutantCompiler implements Closeable {
  private static final List<String> OPTIONS =
      List.of("--release", "25", "-proc:none", "-nowarn", "-g", "-XDstringConcat=inline");

  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);

  /**
   * Writes the classes into a directory.
   *
   * @throws IllegalArgumentException if they do not compile
   */
  synchronized void compile(String mutant, Map<Path, String> sources, Path into)
      throws IOException {
    List<Source> units = sources.entrySet().stream().map(Source::new).toList();
    StringWriter out = new StringWriter();
    files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(into));
    if (!compiler.getTask(out, files, null, OPTIONS, null, units).call()) {
      throw new IllegalArgumentException(mutant + " does not compile: " + out);
    }
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    private Source(Map.Entry<Path, String> source) {
      super(source.getKey().toUri(), JavaFileObject.Kind.SOURCE);
      this.text = source.getValue();
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }
}
