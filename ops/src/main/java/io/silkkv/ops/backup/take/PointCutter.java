package io.silkkv.ops.backup.take;

import com.google.protobuf.ByteString;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Shard;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.ShardAtCut;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Makes the cuts of restore points. Unlike a backup's, such a cut flushes nothing, and never gets a
 * longer lease: the next point is near.
 *
 * @param maxHold how long writes may wait
 */
public record PointCutter(
    AdminClient admin, Duration maxHold, LongSupplier nanoTime, InstantSource clock) {
  private static final int DRY_RUNS = 2;

  /**
   * A consistent cut.
   *
   * @param point has shards, users and the feature level
   * @param taken the moment of the cut
   * @param held how long writes waited, about
   */
  public record Made(RestorePoint point, Instant taken, Duration held) {}

  /**
   * Tries once.
   *
   * @throws OpsException with {@link ExitCode#UNAVAILABLE} when a later attempt may succeed
   */
  public Made cut() throws InterruptedException {
    ByteString access = new AccessClient(admin).export();
    ClusterMap cluster = admin.map();
    try {
      dryRun(cluster);
      try (Cut cut = newCut(cluster)) {
        Times times = new Times();
        if (!cut.make(maxHold, maxHold.dividedBy(2), times::held, times::done)) {
          throw tooSlow();
        }
        RestorePoint point =
            RestorePoint.newBuilder()
                .addAllShards(describe(cut))
                .setAccess(access)
                .setFeatureLevel(cut.map().featureLevel())
                .build();
        return new Made(point, times.moment, times.length);
      }
    } catch (CutFailedException e) {
      throw new OpsException(ExitCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Finds a dead or slow leader while no write waits. A first round may only have been cold. */
  private void dryRun(ClusterMap cluster) throws InterruptedException {
    for (int round = 0; round < DRY_RUNS; round++) {
      if (isQuick(cluster)) {
        return;
      }
    }
    throw tooSlow();
  }

  private boolean isQuick(ClusterMap cluster) throws InterruptedException {
    try (Cut probe = newCut(cluster)) {
      Times times = new Times();
      probe.make(Duration.ZERO, maxHold.dividedBy(2), times::held, times::done);
      return times.length.compareTo(maxHold) < 0;
    }
  }

  private Cut newCut(ClusterMap cluster) {
    return new Cut(UUID.randomUUID(), admin::channel, cluster, new ReplicaSelector(cluster));
  }

  private CutFailedException tooSlow() {
    return new CutFailedException(
        CutFailedException.Kind.SLOW,
        "it would hold writes for more than " + maxHold.toMillis() + " ms (--max-hold)");
  }

  /** In key order. */
  private static List<RestorePoint.Shard> describe(Cut cut) throws InterruptedException {
    Map<Long, ShardAtCut> views = new HashMap<>();
    for (var source : cut.pinned().entrySet()) {
      Queue<Long> open = new ArrayDeque<>(source.getValue().stream().map(Shard::shardId).toList());
      while (!open.isEmpty()) {
        source
            .getKey()
            .describe(List.copyOf(open))
            .await()
            .getViewsList()
            .forEach(view -> views.put(open.remove(), view));
      }
    }
    return cut.map().shards().stream()
        .map(shard ->
            RestorePoint.Shard.newBuilder()
                .setStart(shard.start())
                .setView(Objects.requireNonNull(views.get(shard.shardId())))
                .build())
        .toList();
  }

  /** Of a cut that begins now. */
  private final class Times {
    private final long began = nanoTime.getAsLong();
    private Instant moment = Instant.EPOCH;
    private Duration length = Duration.ZERO;

    void held() {
      moment = clock.instant();
    }

    void done() {
      length = Duration.ofNanos(nanoTime.getAsLong() - began);
    }
  }
}
