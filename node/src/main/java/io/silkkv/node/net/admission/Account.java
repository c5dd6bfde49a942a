package io.silkkv.node.net.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** What one connection holds of a {@link MemoryPool}. Thread-safe; the lock is a leaf. */
public final class Account {
  private final MemoryPool pool;
  private final Runnable onOverdraft;
  private final AtomicInteger waitingCalls = new AtomicInteger();
  private final AtomicLong wastedBytes = new AtomicLong();
  private final Object urgentSender = new Object();

  @GuardedBy("this")
  private long held;

  @GuardedBy("this")
  private long shortagesSeen;

  /**
   * @param onOverdraft run by any thread whose charge leaves the pool beyond its limit
   */
  public Account(MemoryPool pool, Runnable onOverdraft) {
    this.pool = pool;
    this.onOverdraft = onOverdraft;
    this.shortagesSeen = pool.shortages();
  }

  public MemoryPool pool() {
    return pool;
  }

  /** Calls of the connection that wait for a log entry, a file or another node. */
  public AtomicInteger waitingCalls() {
    return waitingCalls;
  }

  /** Values that were read for it and dropped for overload, in this iteration of its event loop. */
  public AtomicLong wastedBytes() {
    return wastedBytes;
  }

  /** Stands for the connection's urgent calls in queues that connections share evenly. */
  public Object urgentSender() {
    return urgentSender;
  }

  /** An empty reservation. */
  public Reservation open() {
    return new Reservation();
  }

  /** Whether it holds more than is free. */
  public synchronized boolean isFull() {
    return held >= MemoryPool.UNIT_BYTES && held > pool.limit() - pool.used();
  }

  /** Whether it has more than its share, and memory was short since this was last asked. */
  public synchronized boolean starvesOthers() {
    long before = shortagesSeen;
    shortagesSeen = pool.shortages();
    return shortagesSeen != before && held > pool.fairShare();
  }

  /**
   * Whether it has more than its share of a pool that is beyond its limit by over {@code slack}.
   */
  public synchronized boolean overdraws(long slack) {
    return held >= MemoryPool.UNIT_BYTES
        && pool.used() - pool.limit() > slack
        && held > pool.fairShare();
  }

  /** Memory for one purpose. It grows in steps and is freed at once. Thread-safe. */
  public final class Reservation implements AutoCloseable {
    @GuardedBy("Account.this")
    private long bytes;

    @GuardedBy("Account.this")
    private boolean closed;

    private Reservation() {}

    /** Reserves more; false when the pool refuses, or after {@link #close}. */
    public boolean tryAdd(long more) {
      synchronized (Account.this) {
        if (closed || !pool.tryGrow(held, bytes, more)) {
          return false;
        }
        bytes += more;
        held += more;
        return true;
      }
    }

    /** Charges what cannot be refused, such as the result of a write. */
    public void add(long more) {
      boolean overdraft;
      synchronized (Account.this) {
        if (closed) {
          return;
        }
        pool.change(held, more);
        bytes += more;
        held += more;
        overdraft = overdraws(0);
      }
      if (overdraft) {
        onOverdraft.run();
      }
    }

    /** Frees a part. */
    public void remove(long less) {
      synchronized (Account.this) {
        if (!closed) {
          pool.change(held, -less);
          bytes -= less;
          held -= less;
        }
      }
    }

    /** Frees all. Idempotent. */
    @Override
    public void close() {
      synchronized (Account.this) {
        remove(bytes);
        closed = true;
      }
    }
  }
}
