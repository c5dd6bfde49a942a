package io.silkkv.node.platform.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.Plural;
import io.silkkv.router.SuppressForbidden;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * Replaces {@link System#out} and {@link System#err} by {@link LossyStream}s, so that a hung
 * journal, log driver or disk holds up no thread. Loggers, stack traces and the ready line all go
 * through these two. Only for a process of SilkKV's own. Thread-safe.
 */
public final class StandardStreams {
  private static final long CHECK_MILLIS = 500;

  /** Empty in the JVM of another program. */
  private static final List<Output> OUTPUTS = new CopyOnWriteArrayList<>();

  private record Output(LossyStream stream, Descriptor descriptor) {}

  private StandardStreams() {}

  /** Call it once, before anything is written. An exit must then be preceded by {@link #finish}. */
  public static void detach() {
    System.setErr(lossy("stderr", new Descriptor(2)));
    System.setOut(lossy("stdout", new Descriptor(1)));
  }

  @SuppressForbidden(reason = "the border of the process: it has the JVM's clock")
  private static PrintStream lossy(String name, Descriptor descriptor) {
    LossyStream stream =
        LossyStream.start(
            "silkkv-" + name, descriptor, lines -> notice(name, lines), System::nanoTime);
    OUTPUTS.add(new Output(stream, descriptor));
    return new PrintStream(stream, true, UTF_8);
  }

  @SuppressForbidden(reason = "a log line has the wall clock's time")
  private static String notice(String name, long lines) {
    return Instant.now().truncatedTo(ChronoUnit.MILLIS)
        + " WARN  [silkkv-"
        + name
        + "] silkkv.log - dropped "
        + Plural.of(lines, "line")
        + " here, because "
        + name
        + " did not take them; check the program or disk that receives it\n";
  }

  /** Also keeps the JVM's own messages from waiting. */
  public static void guardJvm() {
    if (OUTPUTS.isEmpty()) {
      return;
    }
    try {
      check();
    } catch (LinkageError e) {
      LoggerFactory.getLogger(StandardStreams.class)
          .info("the JVM's own messages will wait for the reader of the log: {}", e.toString());
      return;
    }
    new PeriodicTask("checking stdout and stderr", StandardStreams::check)
        .repeat(Threads.timer("silkkv-output-check", 1), CHECK_MILLIS, CHECK_MILLIS);
  }

  private static void check() {
    boolean stuck = OUTPUTS.stream().anyMatch(output -> output.stream().isStuck());
    OUTPUTS.forEach(output -> output.descriptor().check(stuck));
  }

  /** Waits until the readers have the last lines, unless they are stuck. */
  public static void finish() {
    OUTPUTS.forEach(output -> output.stream().finish());
  }

  /** Ends the process after {@link #finish}, without its shutdown hooks. */
  public static void halt(int exitCode) {
    try {
      finish();
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  /** Shows the number of dropped lines under a name. */
  public static void bindTo(MeterRegistry registry, String name) {
    FunctionCounter.builder(
            name, OUTPUTS, all -> all.stream().mapToLong(each -> each.stream().dropped()).sum())
        .description("Log lines that were dropped because stderr or stdout did not take them")
        .register(registry);
  }
}
