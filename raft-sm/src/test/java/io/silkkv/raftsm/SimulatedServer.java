package io.silkkv.raftsm;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SteppedEngines;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.rebuild.Rebuilder;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.raftsm.member.PeerChannels;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.shard.EngineOpener;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.ModelConsensus;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A node's real replicas and engines in a {@link World}, on a modelled log. */
public final class SimulatedServer {
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  private final Host host;
  private final Disk disk;
  private final Runnable makeRoom;
  private final BackgroundJobs jobs = BackgroundJobs.manual();
  private final Map<JobPool, Long> stalledUntil = new EnumMap<>(JobPool.class);
  private long writeRate = Long.MAX_VALUE;

  /**
   * @param makeRoom frees a full disk. A thread that waits for a flush cannot wait for that here
   */
  public SimulatedServer(Host host, Disk disk, Runnable makeRoom) {
    this.host = host;
    this.disk = disk;
    this.makeRoom = makeRoom;
  }

  /** Without an I/O scheduler, which would block threads. */
  public EngineResources startEngines(FileSystem files, long cacheBytes) {
    EngineResources resources =
        new EngineResources(
            IoScheduler.unlimited("none", files),
            new SlabPool(64 << 20, 32 << 10),
            new BlockCache(cacheBytes),
            jobs,
            host.nanoTime(),
            host.wallClock(),
            host.world().random().nextLong());
    ScheduledExecutorService threads = host.timer("engine");
    new PeriodicTask("the heartbeat", () -> SteppedEngines.tick(resources))
        .repeat(threads, HEARTBEAT::toMillis);
    new PeriodicTask(
            "background jobs",
            () -> Stream.of(JobPool.values()).filter(this::runs).forEach(jobs::runOne))
        .repeat(threads, () -> host.world().between(1, 300).toMillis());
    return resources;
  }

  /** No engine allows more bytes a second than these from now on. */
  public void limitWrites(long bytesPerSecond) {
    writeRate = bytesPerSecond;
  }

  /** No job of a lane runs for this long, except a flush that a thread waits for. */
  public void stall(JobPool lane, Duration time) {
    stalledUntil.merge(lane, host.world().now() + time.toNanos(), Math::max);
  }

  private boolean runs(JobPool lane) {
    return host.world().now() >= stalledUntil.getOrDefault(lane, 0L);
  }

  public ReplicaServer startReplicas(
      ReplicaServerOptions options,
      EngineResources resources,
      EngineSettings engine,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier space,
      LongSupplier logSpace)
      throws IOException {
    LsmOpener engines =
        new LsmOpener(engine, resources, options.shardDirectory(ShardMap.META_SHARD_ID));
    var around =
        new ReplicaServer.Surroundings(
            host,
            (settings, environment, meter, keptLog) ->
                new ModelConsensus(host, disk, settings, environment),
            resources.files(),
            new Stepped(engines, () -> flushOne(resources), () -> writeRate),
            engines,
            channels,
            space,
            logSpace);
    return ReplicaServer.start(options, listener, around);
  }

  private void flushOne(EngineResources resources) {
    if (!jobs.runOne(JobPool.FLUSH)) {
      makeRoom.run();
      SteppedEngines.tick(resources);
      if (!jobs.runOne(JobPool.FLUSH)) {
        throw new IllegalStateException("a flush is awaited that no job will end");
      }
    }
  }

  /** Opens engines for which whoever waits for a flush does it: there is no other thread. */
  private record Stepped(LsmOpener engines, Runnable flushOne, LongSupplier maxRate)
      implements EngineOpener {
    @Override
    public StorageEngine open(Path directory, EngineListener listener) {
      StorageEngine engine = engines.open(directory, listener);
      return (StorageEngine)
          Proxy.newProxyInstance(
              StorageEngine.class.getClassLoader(),
              new Class<?>[] {StorageEngine.class},
              (proxy, method, arguments) -> {
                try {
                  Object result = method.invoke(engine, arguments);
                  if (method.getName().equals("writeRate")) {
                    return Math.min((Long) result, maxRate.getAsLong());
                  }
                  return result instanceof CompletableFuture<?> flush
                      ? Flush.of(flush, flushOne)
                      : result;
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }

    @Override
    public void verify(Path directory) throws IOException {
      engines.verify(directory);
    }

    @Override
    public Rebuilder rebuilder() {
      return engines.rebuilder();
    }
  }

  /** A flush, or what follows from one. */
  private static final class Flush<T> extends CompletableFuture<T> {
    private final Runnable flushOne;

    Flush(Runnable flushOne) {
      this.flushOne = flushOne;
    }

    static <T> Flush<T> of(CompletableFuture<T> flush, Runnable flushOne) {
      Flush<T> own = new Flush<>(flushOne);
      var _ =
          flush.whenComplete((position, failure) -> {
            if (failure == null) {
              own.complete(position);
            } else {
              own.completeExceptionally(failure);
            }
          });
      return own;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new Flush<>(flushOne);
    }

    @Override
    public T join() {
      while (!isDone()) {
        flushOne.run();
      }
      return super.join();
    }
  }
}
