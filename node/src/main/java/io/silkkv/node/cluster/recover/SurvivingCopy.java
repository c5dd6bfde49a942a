package io.silkkv.node.cluster.recover;

import io.silkkv.v1.ShardCopy;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A copy of some keys, and the surviving node that has it. */
public record SurvivingCopy(String nodeId, ShardCopy copy) {
  /**
   * As in an election: a longer log of an older term ends with entries that were never committed.
   */
  private static final Comparator<ShardCopy.Position> AGE =
      Comparator.comparingLong(ShardCopy.Position::getTerm)
          .thenComparingLong(ShardCopy.Position::getIndex);

  /** Each new shard of a key has a higher id, and a shard's clock also grows across groups. */
  private static final Comparator<ShardCopy> LINEAGE =
      Comparator.comparing((ShardCopy copy) -> copy.getSequence() > 0)
          .thenComparingLong(ShardCopy::getShardId)
          .thenComparing(ShardCopy::getClock, AGE)
          .thenComparing(copy -> !copy.getFlawed());

  /** The newest of several copies of one key, and of equals the first; null when there is none. */
  static @Nullable SurvivingCopy best(List<SurvivingCopy> sources) {
    List<SurvivingCopy> whole =
        sources.stream()
            .filter(source -> sources.stream().noneMatch(source::lacksTableOf))
            .toList();
    return whole.stream()
        .filter(source -> whole.stream().noneMatch(source::isBehind))
        .reduce((one, other) -> LINEAGE.compare(one.copy, other.copy) < 0 ? other : one)
        .orElse(null);
  }

  /** A table in the middle of the history counts for more than some writes at its end. */
  private boolean lacksTableOf(SurvivingCopy other) {
    long table = copy.getMissingTable();
    return table != 0
        && other.copy.getSequence() >= table
        && (other.copy.getMissingTable() == 0 || other.copy.getMissingTable() > table);
  }

  /** Within a group the log decides, because a split or merge may not have been committed. */
  private boolean isBehind(SurvivingCopy other) {
    return copy.getGroup() != 0
        && copy.getGroup() == other.copy.getGroup()
        && AGE.compare(copy.getLogEnd(), other.copy.getLogEnd()) < 0;
  }
}
