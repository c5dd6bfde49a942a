package io.silkkv.node.serve.watch;

import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that has the next records of a shard, and decides when none will. Watch thread
 * only.
 */
final class HistorySearch {
  /** After so long without a source, the client should try another node. */
  private static final long UNAVAILABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Nodes answer one after the other, while a shard may be on its way between them. */
  private static final long AGREED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a node that is down or behind is awaited as the last possible source. */
  private static final long LAST_SOURCE_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final WatchCluster cluster;
  private final long shardId;
  private final LongSupplier nanoTime;

  /** The node that served last. */
  private String source;

  private boolean failing;
  private long failingSinceNanos;

  /** What asking the nodes brought. */
  sealed interface Outcome {}

  /** Its records follow without a gap; there are none when nothing has happened. */
  record Found(HistoryPage page) implements Outcome {}

  /** Ask again soon. */
  record NotYet() implements Outcome {}

  /** The watches that wait must end. */
  record Failed(ErrorDetail error) implements Outcome {}

  HistorySearch(WatchCluster cluster, long shardId, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.shardId = shardId;
    this.nanoTime = nanoTime;
    this.source = cluster.self();
  }

  /**
   * Asks the nodes in turn, this one first.
   *
   * @param known a sequence that the shard has reached. A replica that stays below it does not
   *     count
   */
  void next(long after, long known, Consumer<Outcome> then) {
    Stream<String> likely = Stream.of(cluster.self(), source);
    new Round(after, known, then, likely.distinct().toList()).ask();
  }

  private final class Round {
    private final long after;
    private final long known;
    private final Consumer<Outcome> then;
    private final List<String> nodes;
    private final List<HistoryPage.Status> answers = new ArrayList<>();
    private final Set<String> silent = new HashSet<>();
    private final long beganNanos = nanoTime.getAsLong();
    private int asked;

    Round(long after, long known, Consumer<Outcome> then, List<String> first) {
      this.after = after;
      this.known = known;
      this.then = then;
      this.nodes = new ArrayList<>(first);
    }

    void ask() {
      if (isCutOff()) {
        then.accept(new Failed(unavailable()));
        return;
      }
      if (asked == nodes.size() && !addOthers()) {
        then.accept(verdict());
        return;
      }
      String node = nodes.get(asked++);
      var _ =
          cluster.read(node, shardId, after).whenComplete((page, failure) -> answered(node, page));
    }

    /** Where packets vanish, each further node would cost the watchers a whole timeout. */
    private boolean isCutOff() {
      if (silent.isEmpty()
          || nanoTime.getAsLong() - beganNanos < UNAVAILABLE_NANOS
          || answers.contains(HistoryPage.Status.LOST)) {
        return false;
      }
      Shard shard = cluster.map().byId(shardId);
      return shard != null
          && shard.replicas().stream()
              .map(ReplicaRef::nodeId)
              .allMatch(node -> silent.contains(node) || node.equals(cluster.self()));
    }

    /** Replicas first, and suspects last. Any other node may have been a replica. */
    private boolean addOthers() {
      ShardMap map = cluster.map();
      Shard shard = map.byId(shardId);
      Stream<String> replicas =
          shard == null ? Stream.of() : shard.replicas().stream().map(ReplicaRef::nodeId);
      return nodes.addAll(
          Stream.concat(replicas, map.nodes().stream().map(NodeInfo::nodeId))
              .distinct()
              .filter(node -> !nodes.contains(node))
              .sorted(Comparator.comparing(cluster::isSuspected))
              .toList());
    }

    private void answered(String node, @Nullable HistoryPage page) {
      if (page == null) {
        silent.add(node);
        ask();
      } else if (page.getStatus() != HistoryPage.Status.CURRENT) {
        answers.add(page.getStatus());
        ask();
      } else if (page.getRecordsCount() == 0 && after < known) {
        answers.add(HistoryPage.Status.BEHIND);
        ask();
      } else {
        source = node;
        failing = false;
        then.accept(new Found(page));
      }
    }

    private Outcome verdict() {
      long now = nanoTime.getAsLong();
      if (!failing) {
        failing = true;
        failingSinceNanos = now;
      }
      long nanos = now - failingSinceNanos;
      boolean behind = answers.contains(HistoryPage.Status.BEHIND);
      boolean gone =
          answers.contains(HistoryPage.Status.LOST)
              || (!behind && cluster.map().byId(shardId) == null);
      if (!gone || 2 * answers.size() <= nodes.size()) {
        return nanos < UNAVAILABLE_NANOS ? new NotYet() : new Failed(unavailable());
      }
      boolean agreed = !behind && answers.size() == nodes.size();
      return nanos < (agreed ? AGREED_NANOS : LAST_SOURCE_NANOS)
          ? new NotYet()
          : new Failed(lost());
    }

    private ErrorDetail unavailable() {
      return KvErrors.refused(
          Reason.UNAVAILABLE,
          "node " + cluster.self() + " reaches no current replica of shard " + shardId);
    }

    private ErrorDetail lost() {
      return KvErrors.refused(
          Reason.HISTORY_LOST,
          "no node "
              + (answers.size() == nodes.size() ? "" : "that answers ")
              + "has the changes of shard "
              + shardId
              + " behind version "
              + after
              + " any more; watch anew with a scan, or raise watch.history-millis and"
              + " watch.history-bytes");
    }
  }
}
