package io.silkkv.node;

import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.PeriodicTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices when a node has caught up, and when its cluster has forgotten it. Thread-safe. */
final class Readiness implements AutoCloseable {
  /** The node's own, because this line of its log is the one that scripts wait for. */
  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);

  private static final long POLL_MILLIS = 100;

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> forgotten = new CompletableFuture<>();
  private final ScheduledExecutorService poll =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "silkkv-ready");
            thread.setDaemon(true);
            return thread;
          });

  Readiness(String peerId, ShardMapHolder maps, CatchUp catchUp, NodeState state) {
    Runnable look =
        () -> {
          // Goes on for replicas that come later.
          catchUp.look();
          if (!ready.isDone() && state.ready() && ready.complete(null)) {
            LOG.info("ready");
          }
          if (maps.map().hasForgotten(peerId)) {
            forgotten.complete(null);
          }
        };
    new PeriodicTask("looking at readiness", look).repeat(poll, 0, POLL_MILLIS);
  }

  CompletableFuture<Void> ready() {
    return ready;
  }

  CompletableFuture<Void> forgotten() {
    return forgotten;
  }

  @Override
  public void close() {
    poll.shutdownNow();
  }
}
