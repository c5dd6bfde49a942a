package io.silkkv.raftsm.command;

import java.util.List;

/** The decoded content of one entry of a group's log. {@link ShardEntry} explains the numbers. */
public sealed interface LogEntry {
  /** The leader's time when it closed the entry; 0 if the entry has none. */
  long leaderMillis();

  /** One of Raft's own, which holds nothing for us. */
  record Blank() implements LogEntry {
    @Override
    public long leaderMillis() {
      return 0;
    }
  }

  /** Commands of any shards of the group, in the order in which they are applied. */
  record Commands(long leaderMillis, long sessionBytes, List<RoutedCommand> commands)
      implements LogEntry {}

  /** The split of a solo group's shard. The new shard gets a solo group of its own. */
  record SoloSplit(long leaderMillis, long sessionBytes, Split split) implements LogEntry {}

  /**
   * A change of the shards that the group carries.
   *
   * @param mapVersion of the shard map that the proposer acted on
   */
  record Change(long leaderMillis, long sessionBytes, long mapVersion, ShardSetChange change)
      implements LogEntry {}

  /**
   * An ingest into one shard.
   *
   * @param staged false when the leader lacks the table. Then the entry only asks whether the
   *     ingest was applied before
   */
  record Ingestion(
      long leaderMillis, long sessionBytes, long shardId, Ingest ingest, boolean staged)
      implements LogEntry {}
}
