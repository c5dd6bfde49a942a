package io.silkkv.ops.bench.availability;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.data.KeyFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Puts without a pause: so many are always under way, from the start to {@link #close}. What they
 * find goes to all windows that are open. Thread-safe.
 */
final class WriteLoad implements AutoCloseable {
  private static final long SEED = 20_260_601L;
  private static final int FIRST_ERRORS = 5;
  private static final KeyFormat KEYS = new KeyFormat.Text("a/");

  private final AsyncLoadTarget target;
  private final int keys;
  private final int valueBytes;
  private final LongSupplier nanoClock;
  private final Semaphore free;
  private final Thread caller = new Thread(this::call, "availability-load");
  private final List<Window> windows = new CopyOnWriteArrayList<>();

  private volatile boolean ending;
  private volatile long lastSuccess;

  @GuardedBy("this")
  private final List<String> firstErrors = new ArrayList<>();

  /**
   * Starts.
   *
   * @param target is not closed
   * @param inFlight puts under way
   * @param keys how many different ones
   */
  WriteLoad(
      AsyncLoadTarget target, int inFlight, int keys, int valueBytes, LongSupplier nanoClock) {
    this.target = target;
    this.keys = keys;
    this.valueBytes = valueBytes;
    this.nanoClock = nanoClock;
    this.free = new Semaphore(inFlight);
    this.lastSuccess = nanoClock.getAsLong();
    caller.setDaemon(true);
    caller.start();
  }

  private void call() {
    SplittableRandom random = new SplittableRandom(SEED);
    while (!ending) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      byte[] key = KEYS.key(random.nextInt(keys));
      free.acquireUninterruptibly();
      long called = nanoClock.getAsLong();
      var unused =
          target
              .put(key, value)
              .whenComplete(
                  (done, failure) -> {
                    ended(called, failure == null ? "" : failure.toString());
                    free.release();
                  });
    }
  }

  private void ended(long called, String error) {
    long now = nanoClock.getAsLong();
    if (error.isEmpty()) {
      lastSuccess = now;
      windows.forEach(window -> window.success(called, now));
    } else {
      windows.forEach(Window::failure);
      remember(error);
    }
  }

  private synchronized void remember(String error) {
    if (firstErrors.size() < FIRST_ERRORS) {
      firstErrors.add(error);
    }
  }

  /** A window that is open from now on. */
  Window open() {
    Window window = new Window(lastSuccess);
    windows.add(window);
    return window;
  }

  /** The window takes no more. */
  void shut(Window window) {
    windows.remove(window);
  }

  /** What the first calls that failed said. */
  synchronized List<String> firstErrors() {
    return List.copyOf(firstErrors);
  }

  /** No more calls; those under way end by their deadlines. */
  @Override
  public void close() {
    ending = true;
  }
}
