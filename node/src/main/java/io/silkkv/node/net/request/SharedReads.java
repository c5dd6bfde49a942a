package io.silkkv.node.net.request;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The independent reads of one request, which several workers share, so that they wait for the disk
 * at the same time. Each is made at most once, and none begins after a failure. Thread-safe.
 */
final class SharedReads {
  private final List<Runnable> reads;
  private final AtomicInteger taken = new AtomicInteger();
  private final Semaphore finished = new Semaphore(0);
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  SharedReads(List<Runnable> reads) {
    this.reads = reads;
  }

  /** What a further worker does. Nothing is lost if its turn comes late or never. */
  QueuedRequest share(long now) {
    return new QueuedRequest(now) {
      @Override
      protected long bytes() {
        return 0;
      }

      @Override
      protected Next run() {
        work();
        return Next.DONE;
      }

      @Override
      protected void refused(String why) {}

      @Override
      protected void stopped() {}
    };
  }

  /** Makes the reads that nobody has begun, waits for the others, and throws the first failure. */
  void finish() {
    work();
    finished.acquireUninterruptibly(reads.size());
    Throwable first = failure.get();
    if (first instanceof RuntimeException exception) {
      throw exception;
    }
    if (first instanceof Error error) {
      throw error;
    }
  }

  private void work() {
    for (int i = taken.getAndIncrement(); i < reads.size(); i = taken.getAndIncrement()) {
      try {
        if (failure.get() == null) {
          reads.get(i).run();
        }
      } catch (RuntimeException | Error e) {
        failure.compareAndSet(null, e);
      } finally {
        finished.release();
      }
    }
  }
}
