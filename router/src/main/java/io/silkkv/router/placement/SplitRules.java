package io.silkkv.router.placement;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.Shard;
import io.silkkv.router.placement.PlannerState.Condition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Splits shards that are too large or too hot, or says why not. It cuts within a family of {@link
 * KeepTogether} only where no cut between two families would do.
 */
final class SplitRules {
  /** Pending splits of one group: each flushes a shard. */
  private static final int MAX_PENDING_PER_GROUP = 2;

  private static final int MAX_PENDING = 32;

  /** Fewer keys of calls say too little about where the load is. */
  private static final int MIN_SAMPLE = 8;

  private final PlanningRound round;
  private final @Nullable String halt;
  private final KeepTogether rule;

  private record Measured(Shard shard, ShardStatistics statistics) {}

  /**
   * @param halt why nothing may be split; null when shards may
   */
  SplitRules(PlanningRound round, @Nullable String halt) {
    this.round = round;
    this.halt = halt;
    this.rule = round.map().policy().keepTogether();
  }

  void plan() {
    List<Measured> over = new ArrayList<>();
    for (Shard shard : round.map().shards()) {
      ShardStatistics statistics = round.layout.statisticsOf(shard);
      if (statistics != null
          && shard.split() == null
          && (isHot(shard, statistics) || statistics.bytes() > round.settings.splitBytes())) {
        over.add(new Measured(shard, statistics));
      }
    }
    if (over.isEmpty()) {
      return;
    }
    over.sort(Comparator.comparingLong(each -> -each.statistics().bytes()));
    double fill = PlannedChanges.fill(round.map(), round.settings.maxShards());
    for (Measured each : over) {
      if (each.statistics().bytes() > round.settings.splitBytes()) {
        bySize(each.shard(), each.statistics(), fill);
      } else {
        byLoad(each.shard(), each.statistics(), fill);
      }
    }
  }

  private boolean isHot(Shard shard, ShardStatistics statistics) {
    double limit = round.settings.splitLoad();
    return limit > 0
        && statistics.load() > limit
        && round.conditions.lasted(
            Condition.Kind.HOT, "", shard.shardId(), round.settings.window());
  }

  private void bySize(Shard shard, ShardStatistics statistics, double fill) {
    // The limit doubles each time half of the remaining capacity is used, so the map is never full.
    double limit = round.settings.splitBytes();
    for (double free = 0.5; free >= 1 - fill && limit < Long.MAX_VALUE; free /= 2) {
      limit *= 2;
    }
    String has = "has " + QuantityText.bytes((double) statistics.bytes());
    String obstacle = obstacle(shard, statistics);
    if (obstacle == null && statistics.bytes() <= limit) {
      obstacle =
          fill >= 1
              ? "the shard map is full"
              : "the shard map is more than half full, which raises the limit to "
                  + QuantityText.bytes(limit);
    }
    if (obstacle == null) {
      List<ByteString> keys = statistics.keysBySize();
      // These keys lie between parts, so one at the cut counts for both sides.
      ByteString at =
          best(shard, keys, cut -> Math.min(below(keys, KeyOrder.next(cut)), from(keys, cut)), 1);
      if (at != null) {
        split(shard, at, "it " + has + ", more than " + QuantityText.bytes(limit));
        return;
      }
      obstacle = keys.isEmpty() ? "no key to cut at is known yet" : "nearly all of it is one key";
    }
    refuse(Note.Kind.TOO_LARGE, shard, has, obstacle);
  }

  private void byLoad(Shard shard, ShardStatistics statistics, double fill) {
    String has = "has " + QuantityText.load(statistics.load());
    List<ByteString> keys = statistics.keysByLoad();
    String obstacle = obstacle(shard, statistics);
    if (obstacle == null && fill >= 0.5) {
      obstacle = "the shard map is more than half full";
    }
    if (obstacle == null && keys.size() < MIN_SAMPLE) {
      obstacle =
          "no cut is known that spreads its calls: their keys may ascend, or each call may have"
              + " keys all over it";
    }
    if (obstacle == null) {
      ByteString at =
          best(shard, keys, cut -> Math.min(below(keys, cut), from(keys, cut)), keys.size() / 4);
      if (at != null) {
        split(
            shard,
            at,
            "it " + has + ", more than " + QuantityText.load(round.settings.splitLoad()));
        return;
      }
      obstacle = "most calls are for one key";
    }
    refuse(Note.Kind.TOO_HOT, shard, has, obstacle);
  }

  private @Nullable String obstacle(Shard shard, ShardStatistics statistics) {
    if (halt != null) {
      return halt;
    }
    if (lacksSpace(shard, statistics)) {
      return "a disk that holds it is nearly full, and no other node has space for a half";
    }
    if (!round.canSplit(shard)) {
      return round.map().atRest(shard.shardId()) && !round.isReserved(shard.groupNumber())
          ? "its group has no quorum"
          : "it waits for a move";
    }
    List<Shard> pending = round.map().splitting();
    long inGroup = pending.stream().filter(s -> s.groupNumber() == shard.groupNumber()).count();
    return pending.size() >= MAX_PENDING || inGroup >= MAX_PENDING_PER_GROUP
        ? "it waits for other splits"
        : null;
  }

  /**
   * Both halves keep the files that they share until each has rewritten its part of them. On a full
   * disk that only pays if a half can move away.
   */
  private boolean lacksSpace(Shard shard, ShardStatistics statistics) {
    long shared = Math.min(statistics.bytes(), round.settings.splitBytes());
    return shard.replicas().stream()
            .anyMatch(replica ->
                round.nodes.reports(
                    replica.nodeId(), node -> node.full() || node.freeBytes() < shared))
        && round.nodes.candidates(shard, shared / 2).isEmpty();
  }

  /** The cut near one of the keys whose smaller side is largest, if that is enough. */
  private @Nullable ByteString best(
      Shard shard, List<ByteString> sample, ToLongFunction<ByteString> smallerSide, int least) {
    List<ByteString> keys = sample.stream().filter(shard::contains).toList();
    return Stream.of(rule, KeepTogether.NONE)
        .flatMap(each ->
            keys.stream()
                .map(each::cutBefore)
                .filter(cut -> shard.contains(cut) && !cut.equals(shard.start()))
                .filter(cut -> cut.size() <= Limits.MAX_KEY_BYTES)
                .filter(cut -> smallerSide.applyAsLong(cut) >= least)
                .max(Comparator.comparingLong(smallerSide))
                .stream())
        .findFirst()
        // Without a key below it, a shorter cut may leave nothing on that side, again and again.
        .map(cut -> below(keys, cut) == 0 ? cut : shortened(cut, keys))
        .orElse(null);
  }

  /**
   * The shortest prefix of a split key that tells it from the other keys. Every user reads the
   * boundaries, and a whole key may be a secret, such as a session's. A prefix of a cut parts no
   * further family.
   */
  private static ByteString shortened(ByteString cut, List<ByteString> keys) {
    int shared =
        keys.stream()
            .filter(key -> !key.startsWith(cut))
            .mapToInt(other -> Arrays.mismatch(cut.toByteArray(), other.toByteArray()))
            .max()
            .orElseThrow();
    return cut.substring(0, shared + 1);
  }

  private static long below(List<ByteString> keys, ByteString cut) {
    return keys.stream().filter(key -> KeyOrder.compare(key, cut) < 0).count();
  }

  private static long from(List<ByteString> keys, ByteString cut) {
    return keys.size() - below(keys, cut);
  }

  private void split(Shard shard, ByteString at, String reason) {
    round.take(
        new Step.Split(shard.shardId(), at, reason),
        PlannedChanges.split(round.map(), shard.shardId(), at));
  }

  private void refuse(Note.Kind kind, Shard shard, String has, String obstacle) {
    round.note(
        kind,
        shard.shardId(),
        "shard " + shard.shardId() + " " + has + " and is not split: " + obstacle);
  }
}
