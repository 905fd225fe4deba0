package io.fencewire.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Loads Fencewire and its tests again, and counts the calls of the product's methods. That measures work without a clock.
 * The simulator has one thread.
 */
public final class CallCounter extends ClassLoader {
  /** The simulator's own checks use these too, for each message on a disk. */
  private static final Pattern VALUES = Pattern.compile("io\\.fencewire\\.(protocol|peer)\\.");

  private static final List<String> METHODS = new ArrayList<>();
  private static final Map<String, Integer> NUMBERS = new HashMap<>();
  private static final long[] CALLS = new long[1 << 17];

  CallCounter() {
    super(CallCounter.class.getClassLoader());
  }

  /** Each method of the product begins with this. */
  public static void count(int method) {
    CALLS[method]++;
  }

  /** The calls of each method since the last call of this one. */
  public static Map<String, Long> take() {
    Map<String, Long> calls = new HashMap<>();
    for (int method = 0; method < METHODS.size(); method++) {
      calls.put(METHODS.get(method), CALLS[method]);
      CALLS[method] = 0;
    }
    return calls;
  }

  private static int numberOf(String method) {
    return NUMBERS.computeIfAbsent(method, same -> {
      METHODS.add(method);
      return METHODS.size() - 1;
    });
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolves) throws ClassNotFoundException {
    if (!name.startsWith("io.fencewire.") || name.equals(CallCounter.class.getName())) {
      return super.loadClass(name, resolves);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      URL file = getResource(name.replace('.', '/') + ".class");
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      return Objects.requireNonNullElseGet(known, () -> define(name, file));
    }
  }

  private Class<?> define(String name, URL file) {
    try (InputStream in = file.openStream()) {
      byte[] bytes =
          file.getPath().contains("test-classes") || VALUES.matcher(name).lookingAt()
              ? in.readAllBytes()
              : counting(name, in.readAllBytes());
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static byte[] counting(String type, byte[] bytes) {
    ClassWriter out = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(bytes)
        .accept(
            new ClassVisitor(Opcodes.ASM9, out) {
              @Override
              public MethodVisitor visitMethod(
                  int access,
                  String name,
                  String descriptor,
                  @Nullable String signature,
                  String @Nullable [] exceptions) {
                return new MethodVisitor(
                    Opcodes.ASM9,
                    super.visitMethod(access, name, descriptor, signature, exceptions)) {
                  @Override
                  public void visitCode() {
                    super.visitCode();
                    visitLdcInsn(numberOf(type.substring(type.lastIndexOf('.') + 1) + "." + name));
                    visitMethodInsn(
                        Opcodes.INVOKESTATIC,
                        "io/fencewire/sim/CallCounter",
                        "count",
                        "(I)V",
                        false);
                  }
                };
              }
            },
            0);
    return out.toByteArray();
  }
}
