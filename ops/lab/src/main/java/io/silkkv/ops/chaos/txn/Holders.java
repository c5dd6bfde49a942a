package io.silkkv.ops.chaos.txn;

import io.silkkv.ops.chaos.check.Finding;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The processes of the {@link Holder}s. Now and then, one is paused while it has the lock.
 * Thread-safe.
 */
final class Holders {
  private static final int TENURES_PER_PAUSE = 4;

  /** The exit code after SIGINT. */
  private static final int INTERRUPTED = 130;

  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Consumer<Finding> findings;
  private final Tenures tenures;
  private final LongAdder pauses = new LongAdder();
  private volatile boolean over;

  Holders(Consumer<Finding> findings) {
    this.findings = findings;
    this.tenures = new Tenures(findings);
  }

  /** Starts a holder. The task that is returned follows it until {@link #stop}. */
  Callable<Void> start(ProcessBuilder holder, RandomGenerator random) throws IOException {
    Process process = holder.start();
    processes.add(process);
    return () -> {
      try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = lines.readLine(); line != null && !over; line = lines.readLine()) {
          if (!line.isEmpty()) {
            tenures.add(Tenure.parse(line));
          } else if (random.nextInt(TENURES_PER_PAUSE) == 0) {
            pause(process, random);
          }
        }
      }
      // Ctrl-C reaches the holders too.
      if (!over && process.waitFor() != INTERRUPTED) {
        findings.accept(Finding.of(Tenures.NAME, "a holder ended with " + process.exitValue()));
      }
      return null;
    };
  }

  /** For half the lock's TTL at least, and twice that TTL at most. */
  private void pause(Process process, RandomGenerator random)
      throws IOException, InterruptedException {
    long ttl = Holder.TTL.toMillis();
    signalAfter(random.nextInt(300), "-STOP", process);
    signalAfter(random.nextLong(ttl / 2, 2 * ttl), "-CONT", process);
    pauses.increment();
  }

  private static void signalAfter(long millis, String signal, Process process)
      throws IOException, InterruptedException {
    if (!process.waitFor(millis, TimeUnit.MILLISECONDS)) {
      new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
    }
  }

  void stop() {
    over = true;
    // Unlike the process, its handle leaves the streams open for their readers.
    processes.forEach(process -> process.toHandle().destroyForcibly());
  }

  /** Whether the store has applied any fenced write. */
  boolean haveWritten() {
    return tenures.writes() > 0;
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "Locks: %,d tenures, %,d with a pause; %,d fenced writes applied, %,d refused.",
        tenures.count(),
        pauses.sum(),
        tenures.writes(),
        tenures.refused());
  }
}
