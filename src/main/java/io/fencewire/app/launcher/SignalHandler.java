package io.fencewire.app.launcher;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Handles SIGTERM and SIGINT. The first signal starts a graceful shutdown with a timeout. A second
 * one halts the process immediately; the JVM alone would ignore it.
 */
public final class SignalHandler {
  /** Shutdown may take 5 s, from the signal or from the last wait with its own timeout. */
  private static final long SHUTDOWN_MILLIS = 4_500;

  private static final long CHECK_MILLIS = 100;

  private static final int SIGNALLED = 128;

  private final AtomicBoolean ending = new AtomicBoolean();

  private final BooleanSupplier isWaiting;

  private SignalHandler(BooleanSupplier isWaiting) {
    this.isWaiting = isWaiting;
  }

  /**
   * Installs the handlers. A JVM without signal support keeps its default behaviour.
   *
   * @param isWaiting whether shutdown is in a wait with its own timeout, such as a drain
   */
  public static void install(BooleanSupplier isWaiting) {
    SignalHandler signals = new SignalHandler(isWaiting);
    signals.listen("TERM", SIGNALLED + 15);
    signals.listen("INT", SIGNALLED + 2);
  }

  /** By reflection: the class is no part of Java SE, and a warning of the compiler is an error. */
  private void listen(String name, int exitCode) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      InvocationHandler calls = (proxy, method, args) -> {
        end(exitCode);
        return null;
      };
      Object listener = Proxy.newProxyInstance(
          SignalHandler.class.getClassLoader(), new Class<?>[] {handler}, calls);
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), listener);
    } catch (ReflectiveOperationException e) {
      // With -Xrs, or on a JVM without the class.
    }
  }

  private void end(int exitCode) {
    if (!ending.compareAndSet(false, true)) {
      Runtime.getRuntime().halt(exitCode);
    }
    new Timer("goodbye", true)
        .schedule(
            new TimerTask() {
              private long since = System.nanoTime();

              @Override
              public void run() {
                if (isWaiting.getAsBoolean()) {
                  since = System.nanoTime();
                } else if (System.nanoTime() - since >= SHUTDOWN_MILLIS * 1_000_000) {
                  Runtime.getRuntime().halt(exitCode);
                }
              }
            },
            CHECK_MILLIS,
            CHECK_MILLIS);
    System.exit(exitCode);
  }
}
