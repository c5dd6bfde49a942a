package io.silkkv.ops.chaos.client;

import com.google.common.base.Throwables;
import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.client.ReadMode;
import io.silkkv.client.SimulatedClient;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.NodeInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A process with one real client, whose settings the seed draws. It pauses, and loses links. */
public final class Application {
  final World world;
  final Host host;
  final SimulatedClient client;
  private final SimulatedCluster cluster;
  private int unanswered;

  private boolean calm;
  private boolean closed;

  public Application(SimulatedCluster cluster, String name) {
    this(cluster, name, true, anyThreads(cluster));
  }

  /** One whose client has the default options, and whose streams never stall. */
  static Application withDefaults(SimulatedCluster cluster, String name) {
    return withDefaults(cluster, name, anyThreads(cluster));
  }

  static Application withDefaults(SimulatedCluster cluster, String name, int ioThreads) {
    return new Application(cluster, name, false, ioThreads);
  }

  private static int anyThreads(SimulatedCluster cluster) {
    return cluster.world.random().nextBoolean() ? 1 : 3;
  }

  private Application(SimulatedCluster cluster, String name, boolean drawn, int ioThreads) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.host = new Host(world, name, 1);
    KvClientBuilder settings =
        KvClient.builder()
            .endpoints(cluster.map().nodes().stream().map(NodeInfo::address).toList());
    if (!drawn) {
      this.client =
          new SimulatedClient(settings, ioThreads, host, address -> cluster.connect(host, address));
      return;
    }
    settings
        .attemptTimeout(world.between(200, 2_000))
        .background(world.random().nextInt(4) == 0)
        .bulkApart(world.random().nextBoolean());
    int messagesPerStall = world.any(List.of(30, 300));
    BooleanSupplier stalls = () -> !calm && world.random().nextInt(messagesPerStall) == 0;
    this.client =
        new SimulatedClient(
            settings,
            ioThreads,
            host,
            address -> new StallingChannel(cluster.connect(host, address), world, stalls));
  }

  /** The client with any linearizable reads, and often a deadline that leaves a write in doubt. */
  public AsyncKvClient calls() {
    return client
        .async()
        .withDeadline(Duration.ofMillis(world.any(List.of(100, 1_000, 10_000))))
        .reading(world.any(List.of(ReadMode.LEADER, ReadMode.ANY_REPLICA)));
  }

  /** Repeats a task after random pauses, while the process runs. */
  public void repeat(int mostMillis, Runnable task) {
    world.every(
        () -> world.between(1, mostMillis),
        () -> {
          if (!closed && !host.isPaused()) {
            host.run(task);
          }
        });
  }

  public <T> void expect(CompletableFuture<T> call, Consumer<T> answered) {
    expect(call, answered, failure -> {});
  }

  /** Every call must end, with an answer or with an error that a fault explains. */
  <T> void expect(CompletableFuture<T> call, Consumer<T> answered, Consumer<KvException> failed) {
    unanswered++;
    var _ =
        call.whenComplete((answer, thrown) -> {
          unanswered--;
          // The host reports what a check throws. The future would swallow it.
          host.run(thrown == null ? () -> answered.accept(answer) : () -> explain(thrown, failed));
        });
  }

  private void explain(Throwable thrown, Consumer<KvException> failed) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof KvException failure && !(cause instanceof KvException.InvalidRequest)) {
      world.note(host.name() + " gets " + failure.reason());
      world.show("  " + failure.getMessage());
      failed.accept(failure);
    } else if (!(cause instanceof CancellationException)) {
      world.found("a call of the client threw " + Throwables.getStackTraceAsString(cause));
    }
  }

  /** Pauses the process, or cuts one direction of its link to a node. */
  public void strike() {
    if (calm) {
      return;
    }
    Duration time = world.between(1, 8_000);
    if (world.random().nextBoolean()) {
      world.note("fault: " + host.name() + " pauses for " + time.toMillis() + " ms");
      host.pause(time);
    } else {
      List<String> ends = List.of(host.name(), world.any(cluster.map().nodes()).nodeId());
      int from = world.random().nextInt(2);
      world.note("fault: " + ends.get(from) + " does not reach " + ends.get(1 - from));
      world.cut(ends.get(from), ends.get(1 - from));
      world.after(time, world::mendLinks);
    }
  }

  /** No further fault strikes, and no further write begins. */
  public void calmDown() {
    calm = true;
  }

  boolean isCalm() {
    return calm;
  }

  /** Closes the client. True once all its calls have ended, and have given back their room. */
  public boolean close() {
    closed = true;
    host.run(client::close);
    return unanswered == 0 && client.callsInFlight() == 0;
  }
}
