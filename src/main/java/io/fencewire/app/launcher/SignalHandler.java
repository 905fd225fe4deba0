package io.fencewire.app.launcher;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * How the process ends: the first SIGTERM or SIGINT lets the node drain and say goodbye to its peers,
 * for a bounded time; a second one ends it at once. The JVM alone would ignore the second.
 */
public final class SignalHandler {
  /** The end may take 5 s, from the signal or from the last wait that has a limit of its own. */
  private static final long GOODBYE_MILLIS = 4_500;

  private static final long CHECK_MILLIS = 100;

  private static final int SIGNALLED = 128;

  private final AtomicBoolean ending = new AtomicBoolean();

  private final BooleanSupplier isWaiting;

  private SignalHandler(BooleanSupplier isWaiting) {
    this.isWaiting = isWaiting;
  }

  /**
   * Listens to both signals from now on; where the JVM knows none, its own ways remain.
   *
   * @param isWaiting whether the stop is in a wait that has a limit of its own, such as a drain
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
                } else if (System.nanoTime() - since >= GOODBYE_MILLIS * 1_000_000) {
                  Runtime.getRuntime().halt(exitCode);
                }
              }
            },
            CHECK_MILLIS,
            CHECK_MILLIS);
    System.exit(exitCode);
  }
}
