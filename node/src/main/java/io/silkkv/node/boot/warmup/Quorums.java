package io.silkkv.node.boot.warmup;

import io.silkkv.node.cluster.member.StatusSnapshot;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a group has no majority without this node, while clients may be waiting for it. For one
 * thread.
 */
public final class Quorums implements BooleanSupplier {
  private static final long PERIOD_NANOS = 500_000_000;

  private final String nodeId;
  private final ShardMap map;
  private final boolean urgent;
  private final Peers peers;
  private final LongSupplier nanoTime;

  /** The latest question; null before the first. */
  private @Nullable CompletableFuture<Boolean> asked;

  private long askedAt;

  /**
   * @param urgent whether clients wait even if no other node answers, as after an outage. Otherwise
   *     all nodes warm up until the first is up
   */
  public Quorums(String nodeId, ShardMap map, boolean urgent, Peers peers, LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.map = map;
    this.urgent = urgent;
    this.peers = peers;
    this.nanoTime = nanoTime;
  }

  /** Only the first call waits for the other nodes. */
  @Override
  public boolean getAsBoolean() {
    CompletableFuture<Boolean> last = asked;
    if (last == null) {
      // The first calls of a JVM load its classes, and may miss their deadline for that alone.
      boolean seemsAwaited = ask().join();
      return seemsAwaited && ask().join();
    }
    if (last.getNow(false)) {
      return true;
    }
    if (last.isDone() && nanoTime.getAsLong() - askedAt >= PERIOD_NANOS) {
      var _ = ask();
    }
    return false;
  }

  private CompletableFuture<Boolean> ask() {
    List<NodeInfo> others =
        map.nodes().stream().filter(node -> !node.nodeId().equals(nodeId)).toList();
    CompletableFuture<Boolean> answer =
        StatusSnapshot.take(peers, others)
            .thenApply(snapshot -> waits(others, snapshot.statuses().keySet()));
    asked = answer;
    askedAt = nanoTime.getAsLong();
    return answer;
  }

  private boolean waits(List<NodeInfo> others, Set<String> up) {
    return (urgent || others.isEmpty() || !up.isEmpty())
        && map.groups().stream()
            .filter(group -> group.replicaOn(nodeId) != null)
            .anyMatch(group -> lacksMajority(group, up));
  }

  private static boolean lacksMajority(Group group, Set<String> up) {
    long running = group.replicas().stream().filter(each -> up.contains(each.nodeId())).count();
    return running <= group.replicas().size() / 2;
  }
}
