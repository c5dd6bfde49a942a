package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one shard applies of a {@link LogEntry}.
 *
 * @param leaderMillis the leader's clock when it closed the entry, in milliseconds since the epoch;
 *     the only time that replicas may base decisions on
 * @param sessionBytes how much memory the session table may take from this entry on, as the
 *     leader's node says; 0 for no bound in bytes
 * @param commands in the order in which they are applied
 * @param split travels in an entry of its own, without commands; else null
 * @param start the first key of a shard that this entry splits off; else null
 */
public record ShardEntry(
    long leaderMillis,
    long sessionBytes,
    List<Command> commands,
    @Nullable Split split,
    @Nullable Slice start) {
  /** An entry of commands. */
  public ShardEntry(long leaderMillis, long sessionBytes, List<Command> commands) {
    this(leaderMillis, sessionBytes, commands, null, null);
  }

  /** An entry that splits the shard. */
  public ShardEntry(long leaderMillis, long sessionBytes, Split split) {
    this(leaderMillis, sessionBytes, List.of(), split, null);
  }

  /** The first entry of a copy of a shard that is split: it drops what stays with the parent. */
  public static ShardEntry trim(long leaderMillis, long sessionBytes, Slice start) {
    Command trim = Command.of(new WriteBatch().deleteRange(Slice.EMPTY, start));
    return new ShardEntry(leaderMillis, sessionBytes, List.of(trim), null, start);
  }
}
