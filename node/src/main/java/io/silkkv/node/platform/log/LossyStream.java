package io.silkkv.node.platform.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.runtime.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Passes lines to a reader that may be slow or stuck. Writers never wait: beyond {@link #CAPACITY}
 * the oldest lines are dropped and counted, and a notice takes their place. Thread-safe.
 */
final class LossyStream extends OutputStream {
  /** Bytes that wait for the reader; several thousand lines. */
  static final int CAPACITY = 1 << 20;

  /** A reader that takes nothing for this long is stuck. */
  static final Duration STUCK = Duration.ofMillis(250);

  /** How long an exit waits for a slow reader to take all, and then again for the last lines. */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  private static final int LAST_BYTES = 16 << 10;

  /** The heap that a queued write takes beside its bytes. */
  private static final int OVERHEAD = 32;

  private static final long POLL_MILLIS = 10;

  private final OutputStream target;
  private final LongFunction<String> notice;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Deque<byte[]> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private long queuedBytes;

  @GuardedBy("this")
  private long dropped;

  /** The part of {@link #dropped} that the reader has been told of. */
  @GuardedBy("this")
  private long noticed;

  @GuardedBy("this")
  private boolean writing;

  @GuardedBy("this")
  private long writingSince;

  private LossyStream(OutputStream target, LongFunction<String> notice, LongSupplier nanoTime) {
    this.target = target;
    this.notice = notice;
    this.nanoTime = nanoTime;
  }

  /**
   * Starts its thread now, because the last lines may have to say that no thread can be started.
   *
   * @param notice the line that stands for a number of dropped ones
   */
  static LossyStream start(
      String name, OutputStream target, LongFunction<String> notice, LongSupplier nanoTime) {
    LossyStream stream = new LossyStream(target, notice, nanoTime);
    Threads.thread(name, stream::passOn).start();
    return stream;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    byte[] text = Arrays.copyOfRange(bytes, offset, offset + length);
    synchronized (this) {
      queue.addLast(text);
      queuedBytes += text.length + OVERHEAD;
      dropBeyond(CAPACITY);
      notifyAll();
    }
  }

  /** Lines that the reader will never get. */
  synchronized long dropped() {
    return dropped;
  }

  synchronized boolean isStuck() {
    return writing && nanoTime.getAsLong() - writingSince >= STUCK.toNanos();
  }

  /** Before an exit: lets a reader that reads have all lines, or at least the last ones. */
  synchronized void finish() {
    awaitReader();
    dropBeyond(LAST_BYTES);
    awaitReader();
  }

  @GuardedBy("this")
  private void awaitReader() {
    long start = nanoTime.getAsLong();
    boolean interrupted = false;
    while ((writing || !queue.isEmpty())
        && !isStuck()
        && nanoTime.getAsLong() - start < TIMEOUT.toNanos()) {
      try {
        wait(POLL_MILLIS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The newest write stays, whatever its size. */
  @GuardedBy("this")
  private void dropBeyond(int bytes) {
    while (queuedBytes > bytes && queue.size() > 1) {
      dropped += lines(removeOldest());
    }
  }

  @GuardedBy("this")
  private byte[] removeOldest() {
    byte[] text = queue.removeFirst();
    queuedBytes -= text.length + OVERHEAD;
    return text;
  }

  private void passOn() {
    try {
      while (true) {
        passOnOldest();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void passOnOldest() throws InterruptedException {
    byte[] text;
    long missing;
    synchronized (this) {
      writing = false;
      notifyAll();
      while (queue.isEmpty()) {
        wait();
      }
      text = removeOldest();
      missing = dropped - noticed;
      writing = true;
      writingSince = nanoTime.getAsLong();
    }
    try {
      if (missing > 0) {
        target.write(notice.apply(missing).getBytes(UTF_8));
        synchronized (this) {
          noticed += missing;
        }
      }
      target.write(text);
    } catch (IOException closedOrFull) {
      synchronized (this) {
        dropped += lines(text);
      }
    }
  }

  private static int lines(byte[] text) {
    int lines = 0;
    for (byte each : text) {
      lines += each == '\n' ? 1 : 0;
    }
    return lines;
  }
}
