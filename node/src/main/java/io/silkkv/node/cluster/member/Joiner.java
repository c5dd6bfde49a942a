package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the cluster that this node is there, until the shard map says so: with its addresses, which
 * may have changed, and its peer id, which is new when its disk is. At the meta leader it also
 * records the moves of other nodes. Thread-safe.
 */
public final class Joiner {
  private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);

  private final NodeInfo self;
  private final ShardMapHolder maps;
  private final MapWriter writer;
  private final Peers peers;
  private final Runnable refreshMap;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Why the cluster last refused this node; written by one attempt at a time. */
  private volatile String refusal = "";

  /**
   * @param refreshMap reads the map again soon
   */
  public Joiner(
      NodeInfo self, ShardMapHolder maps, MapWriter writer, Peers peers, Runnable refreshMap) {
    this.self = self;
    this.maps = maps;
    this.writer = writer;
    this.peers = peers;
    this.refreshMap = refreshMap;
  }

  /** Whether the map knows this node as it is. */
  public boolean joined() {
    NodeInfo known = maps.recorded().findNode(self.nodeId());
    return known != null && known.isAt(self) && known.peerId().equals(self.peerId());
  }

  /** Why this node is no member; empty when it is one. */
  public String problem() {
    if (joined()) {
      return "";
    }
    return refusal.isEmpty() ? "the cluster does not know it yet" : refusal;
  }

  /** Asks once more, when that is needed. Call it every second or so. */
  public void tick() {
    boolean due = !joined() || (!maps.moves().all().isEmpty() && writer.here());
    if (!maps.readSinceStart() || !due || !busy.compareAndSet(false, true)) {
      return;
    }
    var _ =
        join()
            .whenComplete((done, failure) -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (cause instanceof IllegalArgumentException) {
                refused(String.valueOf(cause.getMessage()));
              } else {
                refreshMap.run();
                if (failure != null || !done) {
                  LOG.info("nobody could take note of {}; asking again", self, failure);
                }
              }
              busy.set(false);
            });
  }

  private CompletableFuture<Boolean> join() {
    try {
      // A forgotten node does not even ask, so it learns why also without a meta leader.
      ShardMap _ = Membership.join(maps.map(), self);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    return writer.here()
        ? writer
            .change(map -> Membership.join(maps.moves().recordedIn(map), self))
            .thenApply(map -> true)
        : ask(maps.map().nodes().iterator());
  }

  private void refused(String why) {
    if (!why.equals(refusal)) {
      refusal = why;
      LOG.error("this node cannot join: {}", why);
    }
  }

  /** One node after the other: only the one that leads the meta shard can do it. */
  private CompletableFuture<Boolean> ask(Iterator<NodeInfo> rest) {
    while (rest.hasNext()) {
      NodeInfo asked = rest.next();
      if (!asked.nodeId().equals(self.nodeId())) {
        return peers
            .join(asked, self)
            .thenCompose(done -> done ? CompletableFuture.completedFuture(true) : ask(rest));
      }
    }
    return CompletableFuture.completedFuture(false);
  }
}
