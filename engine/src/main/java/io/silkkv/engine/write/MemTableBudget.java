package io.silkkv.engine.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.memtable.SlabPool;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's budget of memtable memory, like RocksDB's write buffer manager. Decides which engines
 * have to flush when memtable memory becomes scarce. Flushes are asked for, a few at a time, until
 * what they will free brings the use below the limit.
 *
 * <p>The victim is the memtable with the largest product of size and age. By age alone, tiny
 * memtables would free too little for their fsyncs. By size alone, idle ones would keep their
 * memory and leave none to a busy one. Close to a stall only size counts.
 *
 * <p>In the idle period after a peak the limit is lower, so that the next peak finds memory free.
 * In a burst it leaves memory for one more memtable: flushes are then hardly quicker than writes,
 * so about as much comes in while one is flushed.
 *
 * <p>Range deletions are on the heap, and take no slab; see {@link RangeTombstoneBudget}.
 *
 * <p>Thread-safe; its lock is a leaf.
 */
public final class MemTableBudget {
  /** Keeps the flush threads busy. A later choice is a better one, and memtables grow meanwhile. */
  public static final int FLUSHES_AT_A_TIME = 8;

  private static final double ASK_AT = 0.8;
  private static final double ASK_IN_IDLE_PERIOD_AT = 0.25;
  private static final double ASK_IN_BURST_FROM = 0.5;
  private static final double LARGEST_FIRST_AT = 0.9;

  private final SlabPool pool;
  private final LongSupplier nanoTime;
  private final Object lock = new Object();

  /** From here on flushes are asked for. Written by the ticker. */
  private volatile long limitBytes;

  /** Written by the owner. */
  private volatile double firstMemtableShare = 1;

  @GuardedBy("lock")
  private final Set<Account> accounts = new LinkedHashSet<>();

  /** The engines that were asked or have rotated, until they are seen to have flushed. */
  @GuardedBy("lock")
  private final Set<Account> flushing = new LinkedHashSet<>();

  /**
   * @param nanoTime a clock that never goes back, in nanoseconds
   */
  public MemTableBudget(SlabPool pool, LongSupplier nanoTime) {
    this.pool = pool;
    this.nanoTime = nanoTime;
    this.limitBytes = (long) (pool.budgetBytes() * ASK_AT);
  }

  /**
   * An account for an engine. It counts from {@link Account#open} on.
   *
   * @param activeBytes memory held by the memtable that it writes to, in whole slabs
   * @param waitingBytes memory held by the memtables that it is about to flush
   * @param wanted told when it should rotate; must not wait
   */
  Account account(LongSupplier activeBytes, LongSupplier waitingBytes, Runnable wanted) {
    return new Account(activeBytes, waitingBytes, wanted);
  }

  /** See {@link #firstMemtableShare}. */
  public void staggerFlushes(double share) {
    firstMemtableShare = share;
  }

  /** The part of the usual size at which a memtable is full if all replicas began it together. */
  double firstMemtableShare() {
    return firstMemtableShare;
  }

  /** Called by each tick. */
  public void follow(boolean idlePeriod, boolean burst) {
    double budget = (double) pool.budgetBytes();
    double usual = Math.max(budget * ASK_IN_BURST_FROM, budget * ASK_AT - (burst ? largest() : 0));
    limitBytes = (long) (idlePeriod ? budget * ASK_IN_IDLE_PERIOD_AT : usual);
    if (idlePeriod || burst) {
      check();
    }
  }

  private long largest() {
    synchronized (lock) {
      return accounts.stream().mapToLong(each -> each.activeBytes.getAsLong()).max().orElse(0);
    }
  }

  /** Whether all memory is in use. */
  public boolean exhausted() {
    return pool.usedBytes() >= pool.budgetBytes();
  }

  /** Asks for flushes if memory is scarce. Scans all engines only to choose a victim. */
  public void check() {
    if (pool.usedBytes() < limitBytes) {
      return;
    }
    List<Account> asked = new ArrayList<>();
    synchronized (lock) {
      for (Account victim = nextVictim(); victim != null; victim = nextVictim()) {
        victim.rotationWanted = true;
        flushing.add(victim);
        asked.add(victim);
      }
    }
    asked.forEach(account -> account.wanted.run());
  }

  /** Null when enough flushes are under way, or all engines with writes were asked. */
  @GuardedBy("lock")
  private @Nullable Account nextVictim() {
    if (!needsVictim()) {
      return null;
    }
    boolean bySize = pool.usedBytes() >= pool.budgetBytes() * LARGEST_FIRST_AT;
    long now = nanoTime.getAsLong();
    Account victim = null;
    double highest = -1;
    for (Account account : accounts) {
      if (account.mayBeAsked()) {
        double age = bySize ? 1 : Math.max(1, now - account.firstWrite);
        double score = age * account.activeBytes.getAsLong();
        if (score > highest) {
          highest = score;
          victim = account;
        }
      }
    }
    return victim;
  }

  @GuardedBy("lock")
  private boolean needsVictim() {
    if (pool.isFull()) {
      // With writes that wait, all are asked: some of those asked before may be in such a write.
      return true;
    }
    // Owners that do not answer must not keep the others from ending a stall.
    if (manyAreFlushing() && !exhausted()) {
      return false;
    }
    long toBeFreed = 0;
    for (Account account : flushing) {
      toBeFreed += account.bytesToBeFreed();
    }
    return pool.usedBytes() - toBeFreed >= limitBytes;
  }

  private boolean manyAreFlushing() {
    synchronized (lock) {
      flushing.removeIf(account -> account.bytesToBeFreed() == 0);
      return flushing.size() >= FLUSHES_AT_A_TIME;
    }
  }

  /** What one engine holds. The writing methods have one caller at a time. */
  public final class Account {
    private final LongSupplier activeBytes;
    private final LongSupplier waitingBytes;
    private final Runnable wanted;

    // Written by the engine's writer. Times are compared by difference: the clock may overflow.
    private volatile long firstWrite;
    private volatile boolean hasWrites;

    /** Written under the lock. */
    private volatile boolean rotationWanted;

    /** Size of the memtable at the last check. Confined to the engine's writer. */
    private long checkedBytes;

    private Account(LongSupplier activeBytes, LongSupplier waitingBytes, Runnable wanted) {
      this.activeBytes = activeBytes;
      this.waitingBytes = waitingBytes;
      this.wanted = wanted;
    }

    /** From now on other threads can see the engine. */
    public void open() {
      synchronized (lock) {
        accounts.add(this);
      }
    }

    /** The engine has written to its memtable. */
    void wrote() {
      if (!hasWrites) {
        firstWrite = nanoTime.getAsLong();
        hasWrites = true;
      }
      long held = activeBytes.getAsLong();
      if (held != checkedBytes) {
        checkedBytes = held;
        check();
      }
    }

    /** Asks for a rotation if there are writes. */
    public void ask() {
      synchronized (lock) {
        if (!mayBeAsked() || !accounts.contains(this)) {
          return;
        }
        rotationWanted = true;
        flushing.add(this);
      }
      wanted.run();
    }

    /**
     * Asks for a rotation if the oldest write is older than an age in nanoseconds. To be repeated:
     * engines that were first written together are flushed a few at a time.
     */
    public void askIfOlder(long age) {
      if (mayBeAsked() && nanoTime.getAsLong() - firstWrite >= age && !manyAreFlushing()) {
        ask();
      }
    }

    /** The engine has queued its memtable and has an empty one now. */
    void rotated() {
      checkedBytes = 0;
      synchronized (lock) {
        hasWrites = false;
        rotationWanted = false;
        flushing.add(this);
      }
    }

    boolean rotationWanted() {
      return rotationWanted;
    }

    private boolean mayBeAsked() {
      return hasWrites && !rotationWanted;
    }

    private long bytesToBeFreed() {
      return waitingBytes.getAsLong() + (rotationWanted ? activeBytes.getAsLong() : 0);
    }

    /** The engine is gone. */
    public void close() {
      synchronized (lock) {
        accounts.remove(this);
        flushing.remove(this);
      }
    }
  }
}
