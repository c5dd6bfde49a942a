package io.silkkv.ops.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.Console;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** Draws the progress of one step of an ingest, until it is closed. Thread-safe. */
final class IngestMonitor implements AutoCloseable {
  private final Console console;
  private final String step;
  private final LongSupplier bytes;
  private final LongSupplier records;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private final ProgressText progress;

  @GuardedBy("this")
  private boolean closed;

  /**
   * @param size bytes of the step, 0 when unknown
   */
  IngestMonitor(Console console, String step, long size, LongSupplier bytes, LongSupplier records) {
    this.console = console;
    this.step = step;
    this.bytes = bytes;
    this.records = records;
    this.progress = new ProgressText(size, 0, console.nanoClock().getAsLong());
    this.timer = LoadMonitor.startDrawing(console, this::draw);
  }

  private synchronized void draw() {
    if (!closed) {
      long now = console.nanoClock().getAsLong();
      LoadMonitor.show(
          console, step + " " + progress.line(now, bytes.getAsLong(), records.getAsLong()));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    timer.shutdown();
    console.clearLine();
    console.err().flush();
  }
}
