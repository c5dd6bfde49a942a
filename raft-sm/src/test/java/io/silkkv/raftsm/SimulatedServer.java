package io.silkkv.raftsm;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.Heartbeats;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.rebuild.Rebuilder;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.shard.EngineOpener;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.ModelConsensus;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A node's real replicas and engines in a {@link World}, on a modelled log. */
public record SimulatedServer(ReplicaServer server, EngineResources resources) {
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  /**
   * What a server stands on.
   *
   * @param files those of the disk, perhaps with faults
   * @param room free bytes of the disk
   */
  public record Machine(Host host, Disk disk, FileSystem files, LongSupplier room) {}

  public static SimulatedServer start(
      Machine machine,
      ReplicaServerOptions options,
      EngineSettings engine,
      ReplicaListener listener,
      PeerChannels channels)
      throws IOException {
    Host host = machine.host();
    BackgroundJobs jobs = BackgroundJobs.manual();
    EngineResources resources =
        new EngineResources(
            IoScheduler.unlimited("none", machine.files()),
            new SlabPool(64 << 20, 32 << 10),
            new BlockCache(1 << 20),
            jobs,
            host.nanoTime(),
            host.wallClock(),
            host.world().random().nextLong());
    ScheduledExecutorService threads = host.timer("engine");
    new PeriodicTask("the heartbeat", () -> Heartbeats.beat(resources))
        .repeat(threads, HEARTBEAT::toMillis);
    new PeriodicTask("background jobs", () -> Stream.of(Lane.values()).forEach(jobs::runOne))
        .repeat(threads, () -> host.world().between(1, 300).toMillis());
    LsmOpener engines =
        new LsmOpener(engine, resources, options.shardDirectory(ShardMap.META_SHARD_ID));
    var around =
        new ReplicaServer.Surroundings(
            host,
            (settings, environment, meter, logRoom) ->
                new ModelConsensus(host, machine.disk(), settings, environment),
            resources.files(),
            new Stepped(engines, jobs),
            engines,
            channels,
            machine.room(),
            machine.room());
    return new SimulatedServer(ReplicaServer.start(options, listener, around), resources);
  }

  /** Opens engines for which whoever waits for a flush does it: there is no other thread. */
  private record Stepped(LsmOpener engines, BackgroundJobs jobs) implements EngineOpener {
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
                  return result instanceof CompletableFuture<?> flush
                      ? Flush.of(flush, jobs)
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
    private final BackgroundJobs jobs;

    Flush(BackgroundJobs jobs) {
      this.jobs = jobs;
    }

    static <T> Flush<T> of(CompletableFuture<T> flush, BackgroundJobs jobs) {
      Flush<T> own = new Flush<>(jobs);
      var unused =
          flush.whenComplete(
              (position, failure) -> {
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
      return new Flush<>(jobs);
    }

    @Override
    public T join() {
      while (!isDone()) {
        if (!jobs.runOne(Lane.FLUSH)) {
          throw new IllegalStateException("a flush is awaited that no job will end");
        }
      }
      return super.join();
    }
  }
}
