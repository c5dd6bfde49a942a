package io.silkkv.node.serve.watch;

import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.serve.transaction.LockQueue;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.history.NodeHistory;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code silkkv.v1.Watch}, and the threads behind it. Thread-safe. */
public final class WatchService extends WatchGrpc.WatchImplBase
    implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchService.class);

  /** What a change waits at most. Shorter ticks make smaller messages, which cost writers more. */
  private static final long TICK_MILLIS = 10;

  private static final long WRITE_MILLIS = 100;

  /** The first records of a watch wait so long for their file; the Raft log has them meanwhile. */
  private static final long IDLE_MILLIS = 1_000;

  private static final Duration LONGEST_RENEWAL = Duration.ofSeconds(10);

  /** A read may wait for each watch, and for each of another node. */
  private static final int QUEUED_READS = 65_536;

  private final ScheduledExecutorService thread;
  private final ScheduledExecutorService writer;
  private final ExecutorService readers;
  private final NodeHistory history;
  private final LocalHistory local;
  private final ClusterNodes nodes;
  private final ServedWatches watches;

  /** Confined to the watch thread, which sleeps while there is nothing to wait for. */
  private boolean ticking;

  /**
   * What it needs of its node.
   *
   * @param refreshMap reads the shard map again soon
   * @param keepsUp whether a replica applies what its leader has applied
   */
  public record Node(
      String id,
      ReplicaServer server,
      ShardMapHolder maps,
      NodeChannels channels,
      LockQueue locks,
      Runnable refreshMap,
      Predicate<ShardReplica> keepsUp) {}

  private WatchService(Node node, int maxWatches, Platform platform) {
    LongSupplier nanoTime = platform.nanoTime();
    this.thread = platform.timer("silkkv-watch");
    this.writer = platform.timer("silkkv-history-write");
    this.readers = platform.pool("silkkv-history-read", 2, QUEUED_READS);
    this.history = node.server().history();
    Duration age = history.options().age();
    Duration renewal = Collections.min(List.of(age.dividedBy(4), LONGEST_RENEWAL));
    LongPredicate follows =
        shardId -> {
          ShardReplica replica = node.server().replica(shardId);
          return replica != null && replica.follows() && node.keepsUp().test(replica);
        };
    this.local = new LocalHistory(history, follows, readers, this::onThread, nanoTime);
    // The whole age is left when the last watcher goes, even after a renewal has failed.
    this.nodes =
        new ClusterNodes(
            node, local, age.plus(renewal.multipliedBy(2)), this::onThread, thread, nanoTime);
    this.watches = new ServedWatches(nodes, maxWatches, renewal, nanoTime);
  }

  /** Also begins to write the node's history, which the watchers of any node may need. */
  public static WatchService start(Node node, int maxWatches, Platform platform) {
    WatchService service = new WatchService(node, maxWatches, platform);
    new PeriodicTask("writing the history", service.history::tick)
        .repeat(service.writer, () -> service.history.isEmpty() ? IDLE_MILLIS : WRITE_MILLIS);
    return service;
  }

  /** {@code silkkv.v1.History}. */
  public BindableService historyService() {
    return new HistoryService(nodes, this::onThread);
  }

  @Override
  public StreamObserver<WatchRequest> stream(StreamObserver<WatchResponse> out) {
    return WatchCall.start((ServerCallStreamObserver<WatchResponse>) out, watches, this::onThread);
  }

  private void onThread(Runnable task) {
    thread.execute(() -> {
      logged(task);
      keepTicking();
    });
  }

  private void keepTicking() {
    if (!ticking && !(watches.isIdle() && local.isIdle())) {
      ticking = true;
      var _ = thread.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void tick() {
    logged(nodes::tick);
    logged(local::tick);
    logged(watches::tick);
    ticking = false;
    keepTicking();
  }

  private static void logged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("a fault in serving watches: please report it", e);
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("silkkv.watch.watches", watches, ServedWatches::size)
        .description("Watches that this node serves")
        .register(registry);
    FunctionCounter.builder("silkkv.watch.changes", watches, ServedWatches::changesSent)
        .description("Changes that were sent to watchers")
        .register(registry);
    FunctionCounter.builder("silkkv.watch.lost", watches, ServedWatches::lost)
        .description("Watches that ended because their history was gone")
        .register(registry);
    Gauge.builder("silkkv.watch.history.bytes", history, NodeHistory::diskBytes)
        .description("Size of the files that hold the changes of watched shards")
        .register(registry);
    FunctionCounter.builder("silkkv.watch.history.failures", history, NodeHistory::failures)
        .description("Failed reads and writes of the watch history's files")
        .register(registry);
  }

  /** Interrupts no thread: that would close the file that it writes. */
  @Override
  public void close() {
    List<ExecutorService> all = List.of(thread, writer, readers);
    all.forEach(ExecutorService::shutdown);
    all.forEach(Threads::awaitEnd);
  }
}
