package io.silkkv.ops.lab;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a task on SIGHUP, SIGINT or SIGTERM, and only then lets the JVM exit. A shutdown hook would
 * run beside that of Testcontainers, which removes the containers. Thread-safe.
 */
final class StopSignals {
  /** The JVM's own: 128 and the signal's number. */
  private static final Map<String, Integer> EXIT_CODES =
      Map.of("HUP", 129, "INT", 130, "TERM", 143);

  /** 0 until a signal has come. */
  private final AtomicInteger exitCode = new AtomicInteger();

  void beforeExit(Runnable task) {
    EXIT_CODES.forEach((signal, code) ->
        handle(
            signal,
            () -> {
              if (exitCode.compareAndSet(0, code)) {
                try {
                  task.run();
                } finally {
                  System.exit(code);
                }
              }
            }));
  }

  /** The exit code of the signal, if one has come. */
  int exitCodeOr(int usual) {
    return exitCode.get() == 0 ? usual : exitCode.get();
  }

  /** By reflection, because javac's warning about these classes cannot be suppressed. */
  private static void handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle run =
          MethodHandles.lookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class));
      Object proxy =
          MethodHandleProxies.asInterfaceInstance(
              handler, MethodHandles.dropArguments(run.bindTo(action), 0, signal));
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM does not pass on SIG" + name, e);
    }
  }
}
