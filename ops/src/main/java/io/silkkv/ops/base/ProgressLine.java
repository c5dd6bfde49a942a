package io.silkkv.ops.base;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows progress until it is closed: redrawn on a terminal, else a line every few seconds. */
public final class ProgressLine implements AutoCloseable {
  private static final long REDRAW_MILLIS = 200;
  private static final long LINE_MILLIS = 5_000;

  private final Console console;
  private final Supplier<String> text;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "progress");
        thread.setDaemon(true);
        return thread;
      });

  /** Asks for the text on a thread of its own. */
  public ProgressLine(Console console, Supplier<String> text) {
    this.console = console;
    this.text = text;
    long millis = console.interactive() ? REDRAW_MILLIS : LINE_MILLIS;
    Future<?> _ = timer.scheduleWithFixedDelay(this::draw, millis, millis, TimeUnit.MILLISECONDS);
  }

  private synchronized void draw() {
    if (!timer.isShutdown()) {
      console
          .err()
          .print(console.interactive() ? "\r" + text.get() + "\u001b[K" : text.get() + "\n");
      console.err().flush();
    }
  }

  @Override
  public synchronized void close() {
    timer.shutdown();
    console.clearLine();
  }
}
