package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.router.HostPort;
import io.silkkv.router.UuidBytes;
import io.silkkv.router.names.ClusterPin;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The product's client in a process of the simulation. Only its {@link ClientRuntime} is replaced.
 * Nothing may block there, so it offers the asynchronous calls.
 */
public final class SimulatedClient {
  private final ClientCore core;

  /**
   * @param ioThreads a fixed number: by default, the CPUs of the real machine would change the
   *     trace
   * @param channels connects to a node's address
   */
  public SimulatedClient(
      KvClientBuilder settings,
      int ioThreads,
      Host host,
      Function<String, ManagedChannel> channels) {
    core =
        ClientCore.start(
            settings.ioThreads(ioThreads).options(),
            new ClientRuntime(
                host.nanoTime(),
                host.world().random(),
                () -> UuidBytes.of(host.newId()),
                () -> new Loop(host.timer("client"), channels),
                new Threads(host.timer("callbacks"))));
  }

  public AsyncKvClient async() {
    return new KvClient(core).async();
  }

  /** {@link KvClient#watch} without its wait. */
  public CompletableFuture<KvWatch> watch(WatchOptions options) {
    return core.watchRun(options, core.options().deadlineNanos()).start();
  }

  public int callsInFlight() {
    return core.limit().callsInFlight();
  }

  public void close() {
    core.close();
  }

  private record Loop(ScheduledExecutorService thread, Function<String, ManagedChannel> channels)
      implements ClientLoop {
    @Override
    public void execute(Runnable task) {
      thread.execute(task);
    }

    @Override
    public void executeWhenAwake(Runnable task) {
      execute(task);
    }

    @Override
    public void wake() {
      // It never sleeps.
    }

    @Override
    public void whenIdle(Runnable task) {
      task.run();
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
      var _ = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public ManagedChannel channel(
        HostPort endpoint, ChannelCredentials credentials, ClusterPin cluster) {
      return channels.apply(endpoint.toString());
    }

    @Override
    public void shutdown() {
      thread.execute(thread::shutdown);
    }

    @Override
    public void awaitEnd(long nanos) {
      // It ends as the world goes on.
    }
  }

  private static final class Threads implements Callbacks.Threads {
    private final ScheduledExecutorService pool;

    /** A client that closes waits for a callback in real time, so that one runs in place. */
    private boolean closing;

    Threads(ScheduledExecutorService pool) {
      this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
      if (closing) {
        closing = false;
        task.run();
      } else {
        pool.execute(task);
      }
    }

    @Override
    public Executor delayed(long millis) {
      return task -> {
        var _ = pool.schedule(task, millis, TimeUnit.MILLISECONDS);
      };
    }

    @Override
    public void keepNone() {
      closing = true;
    }

    @Override
    public void awaitEnd(long nanos) {
      // Its tasks run on the simulation's one thread.
    }
  }
}
