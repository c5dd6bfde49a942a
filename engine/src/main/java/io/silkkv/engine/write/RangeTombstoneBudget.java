package io.silkkv.engine.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Bounds the heap that the range tombstones of a node take, in memtables and tables together.
 *
 * <ul>
 *   <li>From a quarter of the budget, the engines with the most are asked to purge theirs.
 *   <li>At the budget, new range deletes are refused.
 *   <li>At one and a half times the budget, those that are committed already wait for the purge.
 *       That is the limit of a follower, which cannot refuse.
 * </ul>
 *
 * <p>An engine with less than a quarter of an equal share is not asked, since a purge may rewrite
 * all of its data. It is refused only at the last stage, so a shard that cannot purge does not stop
 * the others.
 *
 * <p>Thread-safe; its lock is a leaf.
 */
public final class RangeTombstoneBudget {
  private static final int PURGE_AT_ONE_IN = 4;
  private static final double WAIT_AT = 1.5;

  /** The waiting thread applies the log of other shards too, and a stop waits for it. */
  private static final long LONGEST_WAIT_SECONDS = 5;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition chosen = lock.newCondition();

  @GuardedBy("lock")
  private final Set<Account> accounts = new LinkedHashSet<>();

  // Written under the lock.
  private volatile long usedBytes;
  private volatile int engines;

  /** Set before the first engine opens. */
  private volatile long budgetBytes;

  public RangeTombstoneBudget(long budgetBytes) {
    this.budgetBytes = budgetBytes;
  }

  public void limit(long bytes) {
    budgetBytes = bytes;
  }

  public long budgetBytes() {
    return budgetBytes;
  }

  public long usedBytes() {
    return usedBytes;
  }

  /**
   * An account for an engine. It counts from {@link Account#open} on.
   *
   * @param bytes the heap that its range tombstones take; takes no lock
   * @param purging whether it is asked to purge and able to; takes no lock
   */
  public Account account(LongSupplier bytes, BooleanSupplier purging) {
    return new Account(bytes, purging);
  }

  /**
   * Decides who purges: the largest, until the others hold a third of what is free. So more engines
   * join in as the budget fills, also when the largest cannot purge.
   */
  public void choose() {
    lock.lock();
    try {
      List<Account> large = new ArrayList<>();
      for (Account account : accounts) {
        if (account.isSmall()) {
          account.asked = false;
        } else {
          large.add(account);
        }
      }
      large.sort(Comparator.comparingLong(account -> -account.counted));
      long tolerated = (budgetBytes - usedBytes) / (PURGE_AT_ONE_IN - 1);
      long rest = usedBytes;
      for (Account account : large) {
        account.asked = rest > tolerated;
        rest -= account.counted;
      }
      chosen.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean isOverfull() {
    return usedBytes >= WAIT_AT * budgetBytes;
  }

  /** What one engine holds. */
  public final class Account {
    private final LongSupplier bytes;
    private final BooleanSupplier purging;

    // Written under the lock.
    private volatile long counted;
    private volatile boolean asked;

    private Account(LongSupplier bytes, BooleanSupplier purging) {
      this.bytes = bytes;
      this.purging = purging;
    }

    public void open() {
      lock.lock();
      try {
        accounts.add(this);
        engines = accounts.size();
      } finally {
        lock.unlock();
      }
      treeChanged();
    }

    /** A flush or compaction has changed the engine's tables. */
    public void treeChanged() {
      if (recount()) {
        choose();
      }
    }

    /** The engine has added range tombstones. The next tick decides who purges. */
    void wrote() {
      boolean _ = recount();
    }

    private boolean recount() {
      lock.lock();
      try {
        long before = counted;
        long others = usedBytes - before;
        counted = accounts.contains(this) ? bytes.getAsLong() : 0;
        usedBytes = others + counted;
        return counted != before;
      } finally {
        lock.unlock();
      }
    }

    /** Whether the engine should purge its range tombstones. */
    public boolean isAsked() {
      return asked;
    }

    /** Whether a leader should admit new range deletes. */
    public boolean accepts() {
      return usedBytes < budgetBytes || (isSmall() && !isOverfull());
    }

    private boolean isSmall() {
      return counted * PURGE_AT_ONE_IN * engines < budgetBytes;
    }

    /** Holds a write of range tombstones back while the node has far too many and a purge runs. */
    void awaitBudget() {
      if (!isOverfull()) {
        return;
      }
      lock.lock();
      try {
        long left = TimeUnit.SECONDS.toNanos(LONGEST_WAIT_SECONDS);
        while (left > 0
            && isOverfull()
            && accounts.stream().anyMatch(account -> account.purging.getAsBoolean())) {
          left = chosen.awaitNanos(left);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        lock.unlock();
      }
    }

    /** The engine is gone. */
    public void close() {
      lock.lock();
      try {
        accounts.remove(this);
        engines = accounts.size();
        asked = false;
      } finally {
        lock.unlock();
      }
      treeChanged();
    }
  }
}
