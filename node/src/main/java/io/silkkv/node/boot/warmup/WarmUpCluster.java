package io.silkkv.node.boot.warmup;

import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The throw-away cluster of the warm-up: two small nodes on loopback, with ports that the system
 * picks. For one thread.
 */
final class WarmUpCluster implements AutoCloseable {
  /** How the nodes' names begin. */
  static final String NAME = "warm-up-";

  /** A leader and a follower run all the code; a third node would only take CPU from the JIT. */
  private static final int NODES = 2;

  private static final int PORTS_EACH = 3;
  private static final long POLL_MILLIS = 20;
  private static final Capacity CAPACITY = new Capacity(128L << 20, 192L << 20, 2, 4096);

  /** Memtables so small that the warm-up flushes and compacts. */
  private static final List<String> SETTINGS =
      List.of(
          "engine.memtable-bytes=1MiB",
          "engine.memtable-budget-bytes=8MiB",
          "engine.block-cache-bytes=2MiB",
          "io.probe-millis=0",
          "node.disk-reserve-bytes=64MiB",
          "node.shutdown-millis=200ms");

  private final Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<WarmUp.Started> nodes = new CopyOnWriteArrayList<>();

  WarmUpCluster(Path directory) {
    this.directory = directory;
  }

  /** Returns whether all nodes were ready before it was over. */
  boolean start(WarmUp.Starter starter, BooleanSupplier over)
      throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("node.yaml"), configuration());
    List<NodeConfig> configs = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      List<String> own = new ArrayList<>(SETTINGS);
      own.add("node.id=" + NAME + node);
      own.add("node.data-dir=" + directory.resolve(NAME + node));
      configs.add(NodeConfigLoader.load(file, Map.of(), own, CAPACITY));
    }
    // Together, because founders wait for each other.
    CountDownLatch ready = new CountDownLatch(NODES);
    ExecutorService starts = Threads.onDemand(Threads.named("silkkv-warm-up"));
    // A fault ends the warm-up's calls, and not the process.
    List<CompletableFuture<Void>> started =
        configs.stream()
            .map(config ->
                CompletableFuture.runAsync(
                    () -> {
                      WarmUp.Started node = starter.start(config, new FaultHandler(exitCode -> {}));
                      nodes.add(node);
                      var _ = node.ready().thenRun(ready::countDown);
                    },
                    starts))
            .toList();
    try {
      while (!ready.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        started.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        if (over.getAsBoolean()) {
          return false;
        }
      }
      return true;
    } finally {
      starts.shutdownNow();
      // Each node that still starts must be closed.
      started.forEach(start -> start.exceptionally(interrupted -> null).join());
    }
  }

  private String configuration() throws IOException {
    List<String> free = freeAddresses();
    StringJoiner members = new StringJoiner(", ");
    for (int node = 0; node < NODES; node++) {
      List<String> own = free.subList(node * PORTS_EACH, (node + 1) * PORTS_EACH);
      addresses.add(own.get(0));
      members.add(
          String.format(
              Locale.ROOT,
              "{id: %s, address: '%s', raft-address: '%s', http-address: '%s'}",
              NAME + node,
              own.get(0),
              own.get(1),
              own.get(2)));
    }
    return "cluster: {id: " + UUID.randomUUID() + ", bootstrap: true, nodes: [" + members + "]}";
  }

  private static List<String> freeAddresses() throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      while (held.size() < NODES * PORTS_EACH) {
        held.add(new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1})));
      }
      return held.stream().map(socket -> "127.0.0.1:" + socket.getLocalPort()).toList();
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  /** For clients. */
  List<String> addresses() {
    return addresses;
  }

  ShardMap map() {
    return nodes.get(0).map().get();
  }

  /** Gives each leadership to the other node. */
  CompletableFuture<Void> swapLeaders() {
    List<LocalGroup> led =
        nodes.stream()
            .flatMap(node -> node.replicas().groups().stream())
            .filter(LocalGroup::leads)
            .toList();
    return CompletableFuture.allOf(
        led.stream()
            .map(group -> group.handOver(group.successors()))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** All at once: one after the other, each would wait for the rest. */
  @Override
  public void close() {
    Executor ownThread = task -> Threads.thread("silkkv-warm-up", task).start();
    CompletableFuture.allOf(
            nodes.stream()
                .map(node -> CompletableFuture.runAsync(node.close(), ownThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
