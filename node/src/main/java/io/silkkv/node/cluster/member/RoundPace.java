package io.silkkv.node.cluster.member;

import io.silkkv.node.net.admission.Foreground;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * When the coordinator's next round is due. The planner is slow with many shards, and its input
 * rarely changes. Used by one round at a time.
 */
final class RoundPace {
  /** After a new map or a silence, every tick is a round for so long. */
  private static final long BRISK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A cluster without calls is idle after so long without news. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int PERIODS_WHEN_IDLE = 5;

  private long mapVersion = -1;
  private Map<String, NodeStatus> statuses = Map.of();
  private long briskUntil;
  private long newsAt;
  private long roundAt;

  /**
   * @param known the statuses of the nodes that answer
   * @param period that of the nodes' statistics
   */
  boolean isDue(ShardMap map, Map<String, NodeStatus> known, Duration period, long now) {
    if (map.version() != mapVersion || known.size() < map.nodes().size()) {
      briskUntil = now + BRISK_NANOS;
    }
    boolean news = now - briskUntil < 0 || !known.equals(statuses);
    if (news || known.values().stream().anyMatch(Foreground::isActiveAt)) {
      newsAt = now;
    }
    mapVersion = map.version();
    statuses = known;

    long periods = now - newsAt < IDLE_NANOS ? 1 : PERIODS_WHEN_IDLE;
    // Ticks are not exactly a period apart.
    boolean due = news || now - roundAt >= periods * period.toNanos() - period.toNanos() / 16;
    if (due) {
      roundAt = now;
    }
    return due;
  }
}
