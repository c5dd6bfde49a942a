package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Needs;
import io.silkkv.engine.scheduler.BandwidthController.Sample;
import io.silkkv.engine.setting.SilkSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * An engine and its volume reduced to bytes, in virtual time: memtables, level 0 and two levels
 * below it, updates of uniformly chosen keys. The real token policy and controller decide; one job
 * of each kind moves its bytes request by request.
 */
final class VirtualTree {
  private static final long SECOND = 1_000_000_000;
  private static final long DEVICE = 20_000_000;
  private static final long MEMTABLE = 6_400_000;
  private static final int TRIGGER = 4;
  private static final int STOP = 36;
  private static final long FILE = 3_200_000;
  private static final double[] TARGET = {0, 25_600_000, 256_000_000, 2_560_000_000.0};

  /** As in the compaction policy, like the next. */
  private static final int SHRINK_BASE_AT = 2;

  private static final int SHRINK_BASE_FIRST_AT = 8;

  int flushes;
  int compactions;
  int pauses;
  int mostPending;
  int mostUnflushed;
  int grantsPastFlush;

  private final long period;
  private long now;
  private final PriorityTokenPolicy tokens = new PriorityTokenPolicy(true, 0);
  private final BandwidthController controller =
      new BandwidthController(SilkSettings.DEFAULTS.on(DeviceBudget.shared(DEVICE)), 2);
  private final EngineDemand demand = new EngineDemand();

  private double readRate;
  private double writeRate;
  private double clientRead;
  private double moved;
  private double written;
  private double active;
  private int unflushed;
  private int l0;
  private boolean baseLevelJobIsNext;
  private final double[] level = {0, TARGET[1], TARGET[2], TARGET[3]};
  private final List<Work> running = new ArrayList<>();

  /** A job under way with its open request. */
  private static final class Work {
    final IoJob job;
    final Runnable end;
    IoRequest request;
    int asked;
    long askedAt;

    Work(IoJob job, Runnable end) {
      this.job = job;
      this.end = end;
    }
  }

  /**
   * @param period between two samples of the controller, in nanoseconds
   */
  VirtualTree(long period) {
    this.period = period;
  }

  long now() {
    return now;
  }

  /** What clients do from now on, in bytes per second. */
  void load(double reads, double writes) {
    readRate = reads;
    writeRate = writes;
  }

  void runUntil(long end) {
    while (now < end) {
      write();
      control();
      long tick = now + period;
      schedule();
      progress();
      while (now < tick) {
        long due = tick;
        for (Work work : running) {
          due = Math.min(due, now + Math.max(1, wait(work)));
        }
        now = due;
        tokens.advance(now);
        progress();
      }
    }
  }

  private long wait(Work work) {
    return Math.min(tokens.nanosUntilDue(work.request, now), period);
  }

  private void write() {
    double bytes = writeRate * period / SECOND;
    clientRead += readRate * period / SECOND;
    written += bytes;
    active += bytes;
    if (active >= MEMTABLE) {
      active = 0;
      unflushed++;
      mostUnflushed = Math.max(mostUnflushed, unflushed);
    }
  }

  private void control() {
    long flushed = running(IoClass.FLUSH) == null ? 0 : running(IoClass.FLUSH).job.movedBytes();
    EngineLoad load =
        new EngineLoad(
            (long) written,
            unflushed * MEMTABLE,
            (long) (MEMTABLE - active),
            (double) l0 / STOP,
            debt(),
            false,
            1);
    long jobs =
        running.stream()
            .map(work -> work.job.description())
            .filter(job -> job.why() != IoClass.FLUSH)
            .mapToLong(IoJob.Description::totalBytes)
            .sum();
    double amplification = 2 * (TRIGGER * MEMTABLE + level[1]) / (TRIGGER * MEMTABLE);
    demand.sample(load, flushed, jobs, amplification, now);
    boolean paused = controller.current().deepPaused();
    IoAllocation next =
        controller.sample(
            new Sample(
                now,
                RequestShare.Totals.NONE,
                new Moved((long) clientRead, (long) written),
                new Moved(0, (long) moved),
                0,
                0,
                new Needs(demand.flushNeed(), demand.l0Need(), demand.dueBytes(), false),
                BandwidthController.Verdicts.UNKNOWN));
    pauses += next.deepPaused() && !paused ? 1 : 0;
    tokens.setRates(next.internal(), now);
    tokens.reserve(IoClass.FLUSH, next.flushFloor(), now);
    tokens.reserve(IoClass.L0, next.l0Floor(), now);
    tokens.setPaused(IoClass.DEEP, next.deepPaused());
  }

  /** What compactions have to write until each level has its size. */
  private long debt() {
    double debt = l0 < TRIGGER ? 0 : l0 * MEMTABLE + level[1];
    for (int i = 1; i < 3; i++) {
      debt += Math.max(0, level[i] - TARGET[i]) * (1 + level[i + 1] / level[i]);
    }
    return (long) debt;
  }

  private Work running(IoClass why) {
    for (Work work : running) {
      if (work.job.description().why() == why) {
        return work;
      }
    }
    return null;
  }

  private void schedule() {
    if (unflushed > 0 && running(IoClass.FLUSH) == null) {
      start(
          IoClass.FLUSH,
          MEMTABLE,
          MEMTABLE,
          () -> {
            unflushed--;
            l0++;
            flushes++;
          });
    }
    if (l0 >= TRIGGER && running(IoClass.L0) == null) {
      // As the engine does. Else a large level 1 raises the floor of level 0, which pauses the deep
      // compactions that would shrink it.
      boolean relief =
          level[1] > (baseLevelJobIsNext ? SHRINK_BASE_AT : SHRINK_BASE_FIRST_AT) * TARGET[1];
      baseLevelJobIsNext = !relief;
      if (relief) {
        moveDown(IoClass.L0, 1);
      } else {
        compactLevelZero();
      }
    }
    int from = level[1] / TARGET[1] >= level[2] / TARGET[2] ? 1 : 2;
    if (level[from] > TARGET[from] && running(IoClass.DEEP) == null) {
      moveDown(IoClass.DEEP, from);
    }
    mostPending = Math.max(mostPending, pending());
  }

  private void compactLevelZero() {
    long input = TRIGGER * MEMTABLE;
    start(
        IoClass.L0,
        input,
        (long) (2 * (input + level[1])),
        () -> {
          l0 -= TRIGGER;
          level[1] += input;
          compactions++;
        });
  }

  private void moveDown(IoClass why, int from) {
    double overlapped = FILE * level[from + 1] / level[from];
    start(
        why,
        FILE,
        (long) (2 * (FILE + overlapped)),
        () -> {
          level[from] -= FILE;
          // What reaches the last level replaces older versions there.
          level[from + 1] += from == 2 ? 0 : FILE;
          compactions++;
        });
  }

  private int pending() {
    int waiting = l0 / TRIGGER - (running(IoClass.L0) == null ? 0 : 1);
    for (int i = 1; i < 3; i++) {
      waiting += level[i] > TARGET[i] ? 1 : 0;
    }
    return waiting - (running(IoClass.DEEP) == null ? 0 : 1);
  }

  private void start(IoClass why, long input, long total, Runnable end) {
    IoJob job =
        new IoJob(new IoJob.Description(why, input, total, () -> 1, () -> false), now, 0, null);
    Work work = new Work(job, end);
    running.add(work);
    ask(work);
  }

  private void ask(Work work) {
    int bytes = (int) Math.min(IoRequest.USUAL_BYTES, work.job.remainingBytes());
    work.request =
        new IoRequest(work.job.description().why(), Direction.WRITE, bytes, 0, work.job, null);
    work.asked = bytes;
    work.askedAt = now;
    tokens.add(work.request, now);
    tokens.advance(now);
  }

  /** Jobs whose request was granted move on, until all wait. */
  private void progress() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Work work : List.copyOf(running)) {
        if (work.request.granted()) {
          moved = true;
          finishRequest(work);
        }
      }
    }
  }

  private void finishRequest(Work work) {
    Work flush = running(IoClass.FLUSH);
    if (work.job.description().why() == IoClass.DEEP
        && flush != null
        && !flush.request.granted()
        && flush.askedAt < work.askedAt) {
      grantsPastFlush++;
    }
    work.job.moved(work.asked);
    moved += work.asked;
    if (work.job.remainingBytes() == 0) {
      running.remove(work);
      work.end.run();
    } else {
      ask(work);
    }
  }
}
