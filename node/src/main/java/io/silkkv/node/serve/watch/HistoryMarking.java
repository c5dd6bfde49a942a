package io.silkkv.node.serve.watch;

import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KeepHistoryResponse;
import io.silkkv.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gets a {@link HistoryMark} for each of some shards. They are those of one map, and each still had
 * its keys at its mark; so the marks fit together whatever splits and merges meanwhile. Watch
 * thread only.
 */
final class HistoryMarking {
  private static final int AT_ONCE = 32;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Longer than an election, and short enough for a client to try another node in its deadline. */
  private static final long OPENING_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A client that opens a watch must hear of a locked key before its deadline. */
  private static final long LOCKED_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WatchCluster cluster;
  private final Function<ShardMap, List<Shard>> wanted;
  private final @Nullable WatchedKeys opening;
  private final LongSupplier nanoTime;
  private final Map<Long, HistoryMark> marks = new HashMap<>();
  private final Deque<Shard> unasked = new ArrayDeque<>();
  private List<Shard> shards = List.of();
  private int asking;
  private boolean complete;
  private long retryNanos;

  /** Since the start, or the last mark. */
  private long stuckSinceNanos;

  private ErrorDetail problem;

  /**
   * @param opening see {@link WatchCluster#keep}
   */
  HistoryMarking(
      WatchCluster cluster,
      Function<ShardMap, List<Shard>> wanted,
      @Nullable WatchedKeys opening,
      LongSupplier nanoTime) {
    this.opening = opening;
    this.cluster = cluster;
    this.wanted = wanted;
    this.nanoTime = nanoTime;
    this.retryNanos = nanoTime.getAsLong();
    this.stuckSinceNanos = retryNanos;
    this.problem = KvErrors.refused(Reason.UNAVAILABLE, "no leader of a watched shard answers");
  }

  /** Asks for what is missing. */
  void tick() {
    if (complete || asking > 0 || nanoTime.getAsLong() - retryNanos < 0) {
      return;
    }
    shards = wanted.apply(cluster.map());
    shards.stream().filter(shard -> !isMarked(shard)).forEach(unasked::add);
    askMore();
  }

  /** In key order; null while some are missing. */
  @Nullable List<HistoryMark> all() {
    return complete
        ? shards.stream().map(shard -> Objects.requireNonNull(marks.get(shard.shardId()))).toList()
        : null;
  }

  /** Those that it has. */
  Collection<HistoryMark> some() {
    return marks.values();
  }

  /** Why it should be given up; null while there is hope. */
  @Nullable ErrorDetail failure() {
    long usual = opening == null ? LIMIT_NANOS : OPENING_LIMIT_NANOS;
    long limit = problem.getReason() == Reason.CONFLICT ? LOCKED_LIMIT_NANOS : usual;
    return !complete && nanoTime.getAsLong() - stuckSinceNanos > limit ? problem : null;
  }

  private boolean isMarked(Shard shard) {
    HistoryMark mark = marks.get(shard.shardId());
    return mark != null && Objects.equals(mark.shard().end(), shard.end());
  }

  private void askMore() {
    List<Shard> next = new ArrayList<>();
    while (asking < AT_ONCE && !unasked.isEmpty()) {
      asking++;
      next.add(unasked.remove());
    }
    complete = asking == 0 && shards.stream().allMatch(this::isMarked);
    for (Shard shard : next) {
      var _ =
          cluster
              .keep(shard, opening)
              .whenComplete((kept, failure) -> answered(shard, kept, failure));
    }
  }

  private void answered(
      Shard shard, @Nullable KeepHistoryResponse kept, @Nullable Throwable failure) {
    asking--;
    ErrorDetail error = failure == null ? null : KvErrors.fromStatus(failure);
    if (error != null && error.getReason() == Reason.CONFLICT) {
      retryLater(Reason.CONFLICT, error.getMessage());
    } else if (kept == null) {
      retryLater(Reason.UNAVAILABLE, "no leader of shard " + shard.shardId() + " answers");
    } else if (!kept.getEnd().isEmpty() && KeyOrder.isBefore(kept.getEnd(), shard.end())) {
      retryLater(Reason.UNAVAILABLE, "shard " + shard.shardId() + " is being split");
    } else {
      marks.put(
          shard.shardId(), new HistoryMark(shard, kept.getSequence(), kept.getAcceptedLoss()));
      stuckSinceNanos = nanoTime.getAsLong();
    }
    askMore();
  }

  private void retryLater(Reason reason, String why) {
    problem = KvErrors.refused(reason, why);
    retryNanos = nanoTime.getAsLong() + RETRY_NANOS;
    cluster.refreshMap();
  }
}
