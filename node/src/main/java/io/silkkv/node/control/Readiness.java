package io.silkkv.node.control;

import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.shard.ShardMapHolder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices when a node has caught up, and when its cluster has forgotten it. Thread-safe. */
public final class Readiness {
  /** The node's own, because this line of its log is the one that scripts wait for. */
  private static final Logger LOG = LoggerFactory.getLogger("io.silkkv.node.KvNode");

  private static final Duration PERIOD = Duration.ofMillis(100);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> forgotten = new CompletableFuture<>();

  private final String peerId;
  private final ShardMapHolder maps;
  private final CatchUp catchUp;
  private final NodeState state;

  public Readiness(String peerId, ShardMapHolder maps, CatchUp catchUp, NodeState state) {
    this.peerId = peerId;
    this.maps = maps;
    this.catchUp = catchUp;
    this.state = state;
  }

  public void start(ControlLoop loop) {
    // Goes on for replicas that come later.
    loop.blocking("catch-up", PERIOD, catchUp::isDue, catchUp::look);
    Runnable look =
        () -> {
          if (!ready.isDone() && state.ready() && ready.complete(null)) {
            LOG.info("ready");
          }
          if (maps.map().hasForgotten(peerId)) {
            forgotten.complete(null);
          }
        };
    loop.every("readiness", PERIOD, look);
  }

  public CompletableFuture<Void> ready() {
    return ready;
  }

  public CompletableFuture<Void> forgotten() {
    return forgotten;
  }
}
