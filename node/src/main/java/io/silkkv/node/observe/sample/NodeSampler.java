package io.silkkv.node.observe.sample;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.disk.NodeDisks;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SyncTimes;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Takes a {@link NodeSample} twice a second, and hands it to its readers. In between, its timer
 * ticks for the {@link ProcessPauses}, unless the node rests. Each node has its own phase.
 *
 * <p>It has its own thread, because it measures how late that thread wakes, and must go on while a
 * disk holds up the others. So neither it nor a reader may wait. Thread-safe.
 */
public final class NodeSampler implements AutoCloseable {
  public static final Duration PERIOD = Duration.ofMillis(500);

  /** The limit of CPUs is in several files of the kernel, so it is read for one in so many. */
  private static final int SAMPLES_PER_LIMIT = 20;

  /** A timer that is this late may have met a new limit. */
  private static final long THROTTLED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int TICKS_PER_SAMPLE = (int) (PERIOD.toNanos() / ProcessPauses.TICK_NANOS);

  /**
   * The parts that count.
   *
   * @param processors stands in for a limit of CPUs that is not known
   */
  public record Sources(
      Machine machine,
      int processors,
      CallCounters calls,
      ReplicaDirectory replicas,
      ReplicaServer server,
      EngineResources engines,
      IoCounters files,
      NodeDisks disks,
      SyncTimes syncs) {}

  private final Sources sources;
  private final LongSupplier nanoTime;
  private final LongSupplier processCpu;
  private final LongSupplier idleCpu;
  private final DoubleSupplier cpuLimit;
  private final ScheduledExecutorService thread;
  private final Runnable tick = new PeriodicTask("the sampler", this::tick);

  /** Written by the thread. */
  private volatile NodeSample last;

  // Below: confined to the thread, once started.
  private List<Runnable> readers = List.of();
  private BooleanSupplier busy = () -> false;
  private BooleanSupplier resting = () -> false;
  private long samples;
  private long sampleAt;

  /** How much sooner the second sample is taken. */
  private long phaseNanos;

  public NodeSampler(Sources sources) {
    Machine machine = sources.machine;
    this.sources = sources;
    this.nanoTime = machine.platform().nanoTime();
    this.processCpu = machine.processCpu();
    this.idleCpu = machine.idleCpu();
    this.cpuLimit = machine.cpuLimit();
    this.thread = machine.platform().timer("silkkv-sampler");
    this.last = take(nanoTime.getAsLong(), -1, limit());
  }

  /**
   * Begins to tick.
   *
   * @param busy whether the next sample needs the machine's idle time, from a file of the kernel
   * @param readers get each sample on the thread, from one of this moment on
   */
  public void start(
      BooleanSupplier busy, BooleanSupplier resting, List<Consumer<NodeSample>> readers) {
    this.busy = busy;
    this.resting = resting;
    this.readers =
        readers.stream()
            .<Runnable>map(each -> new PeriodicTask("reading a sample", () -> each.accept(last)))
            .toList();
    long random = sources.machine.platform().newId().getLeastSignificantBits();
    long phase = Math.floorMod(random, PERIOD.toNanos() - ProcessPauses.TICK_NANOS);
    long withinTick = phase % ProcessPauses.TICK_NANOS;
    phaseNanos = phase - withinTick;
    var _ = thread.schedule(tick, withinTick, TimeUnit.NANOSECONDS);
  }

  /** Where the readers run. */
  public Executor thread() {
    return thread;
  }

  /** That of the last tick. */
  public NodeSample last() {
    return last;
  }

  /**
   * One between the ticks. Rates over a scrape's totals are right only if these are of its time.
   */
  public NodeSample now() {
    return take(nanoTime.getAsLong(), -1, last.cpu().limit());
  }

  private void tick() {
    long now = nanoTime.getAsLong();
    ProcessPauses pauses = sources.calls.waits().pauses();
    boolean sampling = samples == 0 || now - sampleAt > -ProcessPauses.TICK_NANOS / 2;
    long due = pauses.ticked(now, sampling && resting.getAsBoolean() ? TICKS_PER_SAMPLE : 1);
    var _ = thread.schedule(tick, due - now, TimeUnit.NANOSECONDS);
    if (sampling) {
      sampleAt = now + PERIOD.toNanos() - (samples == 0 ? phaseNanos : 0);
      boolean readsLimit =
          samples++ % SAMPLES_PER_LIMIT == 0
              || pauses.latenessSince(last.nanos()).longestNanos() >= THROTTLED_NANOS;
      last =
          take(
              now,
              busy.getAsBoolean() ? idleCpu.getAsLong() : -1,
              readsLimit ? limit() : last.cpu().limit());
      readers.forEach(Runnable::run);
    }
  }

  private double limit() {
    double limit = cpuLimit.getAsDouble();
    return limit > 0 ? limit : sources.processors;
  }

  private NodeSample take(long now, long idleNanos, double limit) {
    long lagMillis = 0;
    for (LocalGroup group : sources.replicas.groups()) {
      lagMillis = Math.max(lagMillis, group.applyLag().toMillis());
    }
    EngineResources engines = sources.engines;
    return new NodeSample(
        now,
        sources.calls.totals(),
        sources.calls.overload().isOverloaded(),
        lagMillis,
        new NodeSample.Cpu(processCpu.getAsLong(), idleNanos, limit),
        new NodeSample.Disk(
            sources.disks.statistics(),
            sources.syncs.totals(),
            engines.io(),
            engines.iops(),
            Stream.of(IoClass.values()).map(this::traffic).toList(),
            engines.dueBytes()));
  }

  /** What the file layer has counted, with what log and replication count themselves. */
  private NodeSample.Traffic traffic(IoClass why) {
    long written = sources.files.bytes(why, IoCounters.Direction.WRITE);
    if (why == IoClass.LOG) {
      written += sources.server.loggedBytes();
    } else if (why == IoClass.REPLICATION) {
      written += sources.server.replication().appendBytesSent();
    }
    return new NodeSample.Traffic(
        why, sources.files.bytes(why, IoCounters.Direction.READ), written);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
