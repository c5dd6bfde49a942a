package io.silkkv.ops.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Monitors a load: draws its progress and stores its state, until it is closed. Thread-safe. */
final class LoadMonitor implements AutoCloseable {
  private static final long REDRAW_MILLIS = 200;
  private static final long LINE_MILLIS = 5_000;
  private static final long SAVE_MILLIS = 1_000;

  private final Console console;
  private final LoadReader reader;
  private final BulkLoader loader;
  private final String clusterId;
  private final @Nullable Path file;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private final ProgressText progress;

  @GuardedBy("this")
  private BulkLoader.Totals saved;

  @GuardedBy("this")
  private boolean warned;

  /**
   * @param start stays stored until the load has come further
   * @param file where the state belongs to; null when there is none
   * @param size bytes of the file, 0 when unknown
   */
  LoadMonitor(
      Console console,
      LoadReader reader,
      BulkLoader loader,
      LoadState start,
      @Nullable Path file,
      long size) {
    this.console = console;
    this.reader = reader;
    this.loader = loader;
    this.clusterId = start.clusterId();
    this.file = file;
    this.saved = start.done();
    this.progress = new ProgressText(size, reader.bytesRead(), console.nanoClock().getAsLong());
    this.timer = startDrawing(console, this::draw);
    Future<?> unusedSave =
        timer.scheduleAtFixedRate(this::save, SAVE_MILLIS, SAVE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** A timer that draws often on a terminal, and seldom in a log; the caller shuts it down. */
  static ScheduledExecutorService startDrawing(Console console, Runnable draw) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(task -> {
          Thread thread = new Thread(task, "load-watch");
          thread.setDaemon(true);
          return thread;
        });
    long drawMillis = console.interactive() ? REDRAW_MILLIS : LINE_MILLIS;
    Future<?> unusedDraw =
        timer.scheduleAtFixedRate(draw, drawMillis, drawMillis, TimeUnit.MILLISECONDS);
    return timer;
  }

  private synchronized void draw() {
    BulkLoader.Totals now = loader.acknowledged();
    String line = progress.line(console.nanoClock().getAsLong(), reader.bytesRead(), now.loaded());
    if (console.interactive() || now.loaded() > 0) {
      show(console, line);
    }
  }

  static void show(Console console, String line) {
    if (console.interactive()) {
      // Back to the start of the line, and clear what a longer line has left.
      console.err().print("\r" + line + "\u001b[K");
      console.err().flush();
    } else {
      console.err().println(line);
    }
  }

  /** Stores how far the load came. A load works without that, so a failure is only reported. */
  private synchronized void save() {
    BulkLoader.Totals now = loader.acknowledged();
    if (file == null || now.records() <= saved.records()) {
      return;
    }
    saved = now;
    try {
      new LoadState(clusterId, now).write(file);
    } catch (IOException e) {
      if (!warned) {
        warned = true;
        console.clearLine();
        console.report(
            "warning: cannot write "
                + LoadState.fileFor(file)
                + " ("
                + UserFiles.reason(e)
                + "), so this load could not go on after a stop");
      }
    }
  }

  /** Ends the monitoring and stores the state; the last line stays. */
  @Override
  public void close() {
    timer.shutdown();
    save();
    if (console.interactive()) {
      draw();
      console.err().println();
    }
  }
}
