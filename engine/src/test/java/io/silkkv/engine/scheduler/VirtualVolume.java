package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Needs;
import io.silkkv.engine.scheduler.BandwidthController.Sample;
import io.silkkv.engine.setting.SilkSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * A volume under the real controller and token policy, in virtual time. Jobs move their bytes
 * request by request, and the volume carries whatever is granted.
 */
public final class VirtualVolume {
  /** A request can be due and still wait for others. Buckets gather for longer than this. */
  private static final long MIN_STEP_NANOS = 4_000_000;

  private final PriorityTokenPolicy tokens = new PriorityTokenPolicy(true, 0);
  private final BandwidthController controller;
  private final Map<Integer, EngineDemand> demands = new HashMap<>();
  private final List<Transfer> transfers = new ArrayList<>();
  private long now;
  private long logged;
  private long moved;

  /** The bytes of one job. */
  public final class Transfer {
    private final IoJob job;
    private IoRequest request;
    private int asked;
    private long movedAt = now;

    private Transfer(IoClass why, long bytes, DoubleSupplier urgency) {
      job = new IoJob(new IoJob.Description(why, 0, bytes, urgency, () -> false), now, 0, null);
      ask();
    }

    private void ask() {
      asked = (int) Math.max(1, Math.min(IoRequest.USUAL_BYTES, job.remainingBytes()));
      request = new IoRequest(job.description().why(), Direction.WRITE, asked, 0, job, null);
      tokens.add(request, now);
    }

    private boolean takeGrant() {
      if (isDone() || !request.granted()) {
        return false;
      }
      job.moved(asked);
      moved += asked;
      movedAt = now;
      if (!isDone()) {
        ask();
      }
      return true;
    }

    public boolean isDone() {
      return job.movedBytes() > 0 && job.remainingBytes() == 0;
    }

    public long movedBytes() {
      return job.movedBytes();
    }

    public long nanosDelayed() {
      return now - movedAt;
    }

    /** The job moves no more bytes. */
    public void end() {
      tokens.remove(request);
      transfers.remove(this);
    }
  }

  /**
   * An engine at one sample.
   *
   * @param flushedBytes what its flush under way has moved
   */
  public record Engine(int number, EngineLoad load, long flushedBytes) {}

  public VirtualVolume(long bytesPerSecond) {
    this.controller =
        new BandwidthController(SilkSettings.DEFAULTS.on(DeviceBudget.shared(bytesPerSecond)), 2);
  }

  public long now() {
    return now;
  }

  /** What all jobs have read and written. */
  public long movedBytes() {
    return moved;
  }

  /** Clients write to the log. */
  public void log(long bytes) {
    logged += bytes;
  }

  public Transfer begin(IoClass why, long bytes, DoubleSupplier urgency) {
    Transfer transfer = new Transfer(why, bytes, urgency);
    transfers.add(transfer);
    return transfer;
  }

  /** One sample of the controller. */
  public void control(List<Engine> engines, long freeMemory) {
    double flush = 0;
    double l0 = 0;
    double unflushed = 0;
    double writeRate = 0;
    for (Engine engine : engines) {
      EngineDemand demand = demands.computeIfAbsent(engine.number, number -> new EngineDemand());
      demand.sample(engine.load, engine.flushedBytes, 0, 4, now);
      flush += demand.flushNeed();
      l0 += demand.l0Need();
      unflushed += demand.unflushedBytes();
      writeRate += demand.writeRate();
    }
    double shared = EngineDemand.flushNeed(unflushed, writeRate, (double) freeMemory);
    IoAllocation next =
        controller.sample(
            new Sample(
                now,
                RequestShare.Totals.NONE,
                new Moved(0, logged),
                new Moved(0, moved),
                0,
                0,
                new Needs(Math.max(flush, shared), l0, 0, false),
                BandwidthController.Verdicts.UNKNOWN));
    tokens.setRates(next.internal(), now);
    tokens.reserve(IoClass.FLUSH, next.flushFloor(), now);
    tokens.reserve(IoClass.L0, next.l0Floor(), now);
    tokens.setPaused(IoClass.DEEP, next.deepPaused());
  }

  /** Lets time pass until a moment, or until a job is done. */
  public void runUntil(long end) {
    while (true) {
      tokens.advance(now);
      boolean granted = false;
      long due = end;
      for (Transfer transfer : transfers) {
        granted |= transfer.takeGrant();
        if (transfer.isDone()) {
          return;
        }
      }
      if (!granted) {
        for (Transfer transfer : transfers) {
          long wait = Math.min(end - now, tokens.nanosUntilDue(transfer.request, now));
          due = Math.min(due, now + Math.max(MIN_STEP_NANOS, wait));
        }
        if (now == end) {
          return;
        }
        now = due;
      }
    }
  }
}
