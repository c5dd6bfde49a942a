package io.silkkv.node.serve.watch;

import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Plural;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * All watches that a node serves. It opens them, and renews the recording of their shards. Watch
 * thread only, but for the statistics.
 */
final class ServedWatches {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WatchCluster cluster;
  private final int limit;
  private final long renewalNanos;
  private final LongSupplier nanoTime;
  private final Feeds feeds;
  private final Set<WatchSession> sessions = new LinkedHashSet<>();
  private final Map<ServedWatch, HistoryMarking> opening = new LinkedHashMap<>();
  private final AtomicInteger count = new AtomicInteger();
  private final LongAdder changes = new LongAdder();
  private final LongAdder lost = new LongAdder();

  /** The sequences of the last renewal, by shard. */
  private final Map<Long, Long> known = new HashMap<>();

  private @Nullable HistoryMarking renewal;
  private long renewedNanos;
  private long heartbeatNanos;

  /**
   * @param limit how many watches it serves
   * @param renewal how often it says that their shards are still watched
   */
  ServedWatches(WatchCluster cluster, int limit, Duration renewal, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.limit = limit;
    this.renewalNanos = renewal.toNanos();
    this.nanoTime = nanoTime;
    this.feeds = new Feeds(cluster, shardId -> known.getOrDefault(shardId, 0L), nanoTime);
    this.renewedNanos = nanoTime.getAsLong();
    this.heartbeatNanos = renewedNanos;
  }

  void add(WatchSession session) {
    sessions.add(session);
  }

  void remove(WatchSession session) {
    sessions.remove(session);
    session.close();
  }

  ShardMap map() {
    return cluster.map();
  }

  /** Why a watch is not opened here; null when it is. */
  @Nullable ErrorDetail refusal(WatchCursor cursor) {
    if (!cluster.hasMap()) {
      return CallErrors.mapNotLoaded(cluster.self());
    }
    ErrorDetail bad = WatchedKeys.check(cursor, map().incarnationId());
    return bad != null || count.get() < limit
        ? bad
        : KvErrors.overloaded(
            "node "
                + cluster.self()
                + " serves "
                + Plural.of(limit, "watch", "watches")
                + ", its limit (watch.max-watches)");
  }

  ServedWatch open(WatchRequest request, ServedWatch.Client client) {
    ServedWatch watch = new ServedWatch(request, client, feeds);
    count.incrementAndGet();
    HistoryMarking marking =
        new HistoryMarking(cluster, watch.keys()::shards, watch.keys(), nanoTime);
    opening.put(watch, marking);
    marking.tick();
    return watch;
  }

  void ended(ServedWatch watch) {
    opening.remove(watch);
    count.decrementAndGet();
  }

  boolean isIdle() {
    return sessions.isEmpty() && feeds.isIdle();
  }

  void tick() {
    long now = nanoTime.getAsLong();
    Map<ServedWatch, HistoryMarking> due = new LinkedHashMap<>(opening);
    due.forEach(this::advance);
    renew(now);
    feeds.tick();
    boolean heartbeat = now - heartbeatNanos >= SECOND_NANOS;
    heartbeatNanos = heartbeat ? now : heartbeatNanos;
    sessions.forEach(session -> session.tick(heartbeat));
  }

  private void advance(ServedWatch watch, HistoryMarking marking) {
    marking.tick();
    List<HistoryMark> marks = marking.all();
    ErrorDetail failure = marking.failure();
    if (marks != null) {
      opening.remove(watch);
      watch.open(marks, map());
    } else if (failure != null) {
      watch.fail(failure);
    }
  }

  private void renew(long now) {
    if (renewal == null && now - renewedNanos >= renewalNanos) {
      renewedNanos = now;
      renewal = new HistoryMarking(cluster, this::watchedShards, null, nanoTime);
    }
    HistoryMarking marking = renewal;
    if (marking == null) {
      return;
    }
    marking.tick();
    if (marking.all() != null || marking.failure() != null) {
      renewal = null;
      known.clear();
      marking.some().forEach(mark -> known.put(mark.shard().shardId(), mark.sequence()));
    }
  }

  private List<Shard> watchedShards(ShardMap map) {
    Map<Long, Shard> shards = new TreeMap<>();
    for (WatchSession session : sessions) {
      for (ServedWatch watch : session.watches()) {
        watch.keys().shards(map).forEach(shard -> shards.put(shard.shardId(), shard));
      }
    }
    return List.copyOf(shards.values());
  }

  void count(WatchUpdate update) {
    changes.add(update.getChangesCount());
    if (update.getError().getReason() == Reason.HISTORY_LOST) {
      lost.increment();
    }
  }

  int size() {
    return count.get();
  }

  long changesSent() {
    return changes.sum();
  }

  /** Watches that ended with HISTORY_LOST. */
  long lost() {
    return lost.sum();
  }
}
