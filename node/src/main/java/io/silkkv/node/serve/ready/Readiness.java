package io.silkkv.node.serve.ready;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.control.ControlLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link NodeState} current, and logs its changes. It also notices when the cluster has
 * forgotten the node. Thread-safe.
 */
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

  /** As of the last step; confined to the loop's thread. */
  private boolean wasReady;

  public Readiness(
      String peerId, ShardMapHolder maps, CatchUp catchUp, LeaderContact contact, NodeState state) {
    this.peerId = peerId;
    this.maps = maps;
    this.catchUp = catchUp;

    this.state = state;
    state.require("contact", "reaches a leader", contact::problem);
  }

  /**
   * @param poll gets the state's health, and tells it to those who watch
   * @param whenChanged runs when the node has become ready, or has ceased to be
   */
  public void start(ControlLoop loop, Supplier<HealthReport> poll, Runnable whenChanged) {
    // Goes on for replicas that come later.
    loop.blocking("catch-up", PERIOD, catchUp::isDue, catchUp::poll);

    loop.every("readiness", PERIOD, () -> step(poll.get(), whenChanged));
  }

  private void step(HealthReport health, Runnable whenChanged) {
    if (health.ready() && !ready.isDone()) {
      catchUp.started();
      ready.complete(null);
      LOG.info("ready");
    } else if (health.ready() && !wasReady) {
      LOG.info("can serve again");
    } else if (!health.ready() && wasReady && !state.isStopping()) {
      LOG.warn("cannot serve: {}", String.join("; ", health.problems()));
    }
    if (wasReady != health.ready()) {
      wasReady = health.ready();
      whenChanged.run();
    }
    if (maps.map().hasForgotten(peerId)) {
      forgotten.complete(null);
    }
  }

  /** Completes when the node is ready for the first time. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  public CompletableFuture<Void> forgotten() {
    return forgotten;
  }
}
