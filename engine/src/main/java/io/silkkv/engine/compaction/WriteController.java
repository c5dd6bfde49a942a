package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineStats.Backlog;
import io.silkkv.engine.api.EngineStats.WriteRate;
import io.silkkv.engine.io.MaxMinShare;
import io.silkkv.engine.setting.EngineOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Computes the write rate of each engine of a node: the bytes a second that it may take. Each
 * {@link Backlog} allows a rate by the one rule of {@link DrainRate}, and the lowest counts. What
 * the backlogs of the node allow is shared out: engines that want little get it, and the others
 * equal parts of the rest.
 *
 * <p>Thread-safe. It has no thread: whoever asks for a rate that is out of date updates all, unless
 * somebody else does. Engines are sampled under its lock, and take none for that.
 */
public final class WriteController {
  private static final long PERIOD_NANOS = 100_000_000;

  /** Small writes go on until the write stall itself. */
  private static final long MIN_RATE = 2 << 10;

  /** The part of the memtables' memory from which writes are slowed. Flushes begin below it. */
  private static final double MEMORY_FROM = 0.85;

  /** The disk pressure from which writes are slowed. The space budget keeps it lower. */
  private static final double DISK_PRESSURE_FROM = 0.5;

  /** The budget of unmerged bytes, in multiples of the size from which writes are slowed. */
  private static final int BUDGET = 3;

  /**
   * Bytes on disk cause no write stall, and a tree may open beyond its budget. Writes go on there.
   */
  private static final double MAX_FILL_OF_BYTES = 0.9;

  /**
   * The windows over which the drain rate of space is averaged: twice what a settled backlog holds,
   * and so two rounds of long merges. A single merge frees much or little, as its level 0 is large
   * or small. The fill answers that already, and a drain rate that followed would add its own
   * swing.
   */
  private static final int SPACE_WINDOWS = 6;

  /** The time over which what an engine takes is measured. */
  private static final double TAKEN_SECONDS = 1;

  /**
   * The memtables of an engine at one moment.
   *
   * @param putBytes keys and values written since it was opened
   * @param writtenBytes the memory that those have taken
   * @param activeBytes the memory of the memtable that it writes to
   * @param waitingBytes that of those that wait for their flush
   * @param waiting their number
   * @param flushes since it was opened
   */
  public record Memtables(
      long putBytes,
      long writtenBytes,
      long activeBytes,
      long waitingBytes,
      int waiting,
      long flushes) {
    double putPerByte() {
      return (putBytes + 1.0) / (writtenBytes + 1.0);
    }

    /** The keys and values that they hold. */
    double heldBytes() {
      return putPerByte() * (activeBytes + waitingBytes);
    }
  }

  /** An engine at one moment. */
  record Load(Memtables memtables, CompactionBacklog.Sample tree, CompactionOptions options) {}

  /** What the engines of the node add up to in one update. */
  private static final class Totals {
    double put;
    double flushed;
    double waitingBytes;
    double memtableBytes;
    double retired;
    double spareBytes;
    double dataBytes;
    double minFree;
    boolean isShrinking;

    /** Since the last update, if any engine is written to. */
    double seconds;
  }

  private final long memoryBytes;
  private final LongSupplier memoryUsed;
  private final SpaceBudget disk;
  private final LongSupplier nanoTime;
  private final List<Account> accounts = new CopyOnWriteArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final DrainRate ofMemory = new DrainRate();

  @GuardedBy("lock")
  private final DrainRate ofSpace = DrainRate.damped(SPACE_WINDOWS);

  @GuardedBy("lock")
  private final DrainRate ofDisk = new DrainRate();

  /** Written under the lock. */
  private volatile long updatedNanos;

  /**
   * @param memoryBytes the budget of all memtables
   * @param nanoTime a clock that never goes back, in nanoseconds
   */
  public WriteController(
      long memoryBytes, LongSupplier memoryUsed, SpaceBudget disk, LongSupplier nanoTime) {
    this.memoryBytes = memoryBytes;
    this.memoryUsed = memoryUsed;
    this.disk = disk;
    this.nanoTime = nanoTime;
    this.updatedNanos = nanoTime.getAsLong();
  }

  /**
   * An account for an engine. It counts from {@link Account#open} on.
   *
   * @param load must not wait
   */
  Account account(Supplier<Load> load, SpaceBudget.Share share) {
    return new Account(load, share);
  }

  /** Updates all rates, unless another thread does. */
  public void update() {
    if (lock.tryLock()) {
      try {
        long now = nanoTime.getAsLong();
        double seconds = Math.max(0, now - updatedNanos) / 1e9;
        updatedNanos = now;
        recompute(List.copyOf(accounts), seconds);
      } finally {
        lock.unlock();
      }
    }
  }

  @GuardedBy("lock")
  private void recompute(List<Account> engines, double elapsed) {
    Totals all = new Totals();
    engines.forEach(engine -> engine.sample(elapsed, all));
    double seconds = all.seconds;

    double band = (1 - MEMORY_FROM) * memoryBytes;
    double left = (double) (memoryBytes - memoryUsed.getAsLong());
    ofMemory.note(all.flushed, all.waitingBytes > 0 ? seconds : 0, (double) memoryBytes);
    // A flush frees nothing before its end, so the rate must not have fallen to nothing by then.
    double byMemory =
        Math.min(1, 2 * band / Math.max(1, all.waitingBytes))
            * ofMemory.rate(DrainRate.fill(band - left, 0, band));
    WriteRate node = lower(WriteRate.UNLIMITED, Backlog.MEMORY, byMemory);
    double free = Math.max(all.dataBytes / 2, all.minFree);
    double space = fillOfBytes(all.spareBytes, free, BUDGET * free);
    double pressure = fillOfBytes(disk.diskPressure(), DISK_PRESSURE_FROM, 1);
    ofSpace.note(all.retired, all.isShrinking && space > 0 ? seconds : 0, free / 2);
    ofDisk.note(
        all.retired, all.isShrinking && pressure > 0 ? seconds : 0, disk.diskPressureBytes() / 4);
    if (all.isShrinking) {
      node = lower(node, Backlog.SPACE, ofSpace.rate(space));
    }
    // Also between two jobs: on a disk that garbage has filled, none would fit any more.
    node = lower(node, Backlog.DISK, ofDisk.rate(pressure));

    double[] taken = engines.stream().mapToDouble(engine -> engine.taken).toArray();
    double sum = Math.max(1, Arrays.stream(taken).sum());
    if (node.isLimited()) {
      double total = (double) node.bytesPerSecond();
      // What is unused goes to all in proportion, or each would get all of it.
      double growth = Math.max(MaxMinShare.GROWTH, total / sum);
      node = lower(node, node.limitedBy(), MaxMinShare.level(total, taken, growth));
    }
    // Each may take the level at once. Together they fill at most half of the rest in one period.
    // Where memory is small for the load, one period's writes could cross the whole band.
    boolean isShort = left < Math.max(band, 2 * all.put);
    double rest = isShort ? left / (2 * PERIOD_NANOS / 1e9) : Double.POSITIVE_INFINITY;
    for (Account engine : engines) {
      double part = (engine.taken / sum + 1.0 / taken.length) / 2;
      engine.settle(lower(node, Backlog.MEMORY, part * rest), Math.max(space, pressure));
    }
  }

  private static double fillOfBytes(double held, double from, double limit) {
    return Math.min(MAX_FILL_OF_BYTES, DrainRate.fill(held, from, limit));
  }

  private static WriteRate lower(WriteRate known, Backlog cause, double rate) {
    return rate < (double) known.bytesPerSecond()
        ? new WriteRate(Math.max(MIN_RATE, (long) rate), cause)
        : known;
  }

  /** One engine. Its fields are guarded by the lock, but for the rate. */
  public final class Account {
    private final Supplier<Load> load;
    private final SpaceBudget.Share share;
    private final DrainRate ofMemtables = new DrainRate();
    private final DrainRate ofRuns = new DrainRate();
    private final DrainRate ofRunBytes = new DrainRate();
    private Load last;

    /** Bytes per second, lately. */
    private double taken;

    /** The keys and values of a flush, lately. */
    private double flushBytes;

    // By its own backlogs.
    private WriteRate own = WriteRate.UNLIMITED;
    private double ownFill;

    private volatile WriteRate rate = WriteRate.UNLIMITED;

    private Account(Supplier<Load> load, SpaceBudget.Share share) {
      this.load = load;
      this.share = share;
      this.last = load.get();
    }

    /** From now on other threads sample the engine. */
    public void open() {
      accounts.add(this);
    }

    /** What the engine may take now. */
    public WriteRate rate() {
      if (nanoTime.getAsLong() - updatedNanos >= PERIOD_NANOS) {
        WriteController.this.update();
      }
      return rate;
    }

    private void sample(double elapsed, Totals all) {
      Load now = load.get();
      Memtables memtables = now.memtables;
      double put = (double) (memtables.putBytes - last.memtables.putBytes);
      taken = (taken * TAKEN_SECONDS + put) / (TAKEN_SECONDS + elapsed);
      // A day on a full disk says nothing about how fast the volume is.
      double seconds = 2 * taken > MIN_RATE ? elapsed : 0;
      all.seconds = Math.max(all.seconds, seconds);
      double flushed = put - (memtables.heldBytes() - last.memtables.heldBytes());
      long flushes = memtables.flushes - last.memtables.flushes;
      if (flushes > 0) {
        flushBytes = Math.max(flushed / flushes, flushBytes / 2);
      }
      long full = Math.min(memoryBytes, now.options.get(EngineOption.MEMTABLE_BYTES));
      int stop = now.options.get(EngineOption.L0_STOP_WRITES);
      own = lower(WriteRate.UNLIMITED, Backlog.MEMTABLES, byMemtables(now, flushed, seconds));
      own = lower(own, Backlog.LEVEL_ZERO, byRuns(now, seconds));
      own = lower(own, Backlog.LEVEL_ZERO, byRunBytes(now, flushed, seconds, stop * full / 2.0));

      all.put += put;
      all.flushed += flushed;
      all.waitingBytes += (double) memtables.waitingBytes;
      all.memtableBytes = Math.min((double) memoryBytes, all.memtableBytes + full);
      if (!now.tree.isBlocked()) {
        all.retired += flushed - (now.tree.spareBytes() - last.tree.spareBytes());
        all.spareBytes += now.tree.spareBytes() + memtables.heldBytes();
        all.dataBytes += now.tree.dataBytes();
        all.minFree =
            Math.max(all.minFree, Math.max(now.tree.freeRunBytes(), stop * all.memtableBytes / 2));
        all.isShrinking |= now.tree.isShrinking();
      }
      last = now;
    }

    private double byMemtables(Load now, double flushed, double seconds) {
      Memtables memtables = now.memtables;
      int max = now.options.get(EngineOption.MAX_WAITING_MEMTABLES);
      double full = (double) now.options.get(EngineOption.MEMTABLE_BYTES);
      ofMemtables.note(flushed, last.memtables.waiting > 0 ? seconds : 0, max * full);
      double held = memtables.waiting + Math.min(1, memtables.activeBytes / full);
      // One memtable that is being flushed is no sign of trouble, however short the queue.
      return ofMemtables.rate(DrainRate.fill(held, Math.max(2, max - 2), max));
    }

    private double byRuns(Load now, double seconds) {
      int stop = now.options.get(EngineOption.L0_STOP_WRITES);
      boolean busy = now.tree.isUrgent() && now.tree.runs() > 0;
      ofRuns.note(last.tree.runs() - now.tree.runs(), busy ? seconds : 0, stop);
      double perRun = Math.max(flushBytes, now.memtables.putPerByte() * now.memtables.activeBytes);
      double active = now.memtables.putPerByte() * now.memtables.activeBytes / Math.max(1, perRun);
      double held = now.tree.runs() + now.memtables.waiting + active;
      double fill = busy ? DrainRate.fill(held, now.options.l0SlowdownWrites(), stop) : 0;
      return Math.max(1, perRun) * ofRuns.rate(fill);
    }

    private double byRunBytes(Load now, double flushed, double seconds, double minFree) {
      boolean busy = now.tree.isUrgent() && !now.tree.isBlocked();
      double free = Math.max(now.tree.freeRunBytes(), minFree);
      double grown = now.tree.runBytes() - last.tree.runBytes();
      double held = now.tree.runBytes() + now.memtables.heldBytes();
      ownFill = busy ? fillOfBytes(held, free, BUDGET * free) : 0;
      ofRunBytes.note(flushed - grown, ownFill > 0 ? seconds : 0, free / 2);
      return ofRunBytes.rate(ownFill);
    }

    private void settle(WriteRate ofNode, double fillOfNode) {
      rate = ofNode.bytesPerSecond() < own.bytesPerSecond() ? ofNode : own;
      share.fill(Math.max(ownFill, fillOfNode));
    }

    /** The engine is gone. */
    public void close() {
      accounts.remove(this);
    }
  }
}
