package io.silkkv.raftsm.command;

import io.silkkv.engine.api.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One atomic write: when all conditions hold, all mutations are applied, else none. The batch and
 * the bytes behind its slices must not change after the command was made.
 *
 * @param session makes a retry of this command harmless; null when the client does not care
 * @param conditions checked in order before anything is written
 * @param mutations edits in order; may be empty
 * @param close the session that this command ends, in which case it has nothing else; null for a
 *     write
 */
public record Command(
    @Nullable SessionStamp session,
    List<Condition> conditions,
    WriteBatch mutations,
    @Nullable SessionClose close) {
  public Command {
    conditions = List.copyOf(conditions);
    if (close != null && (session != null || !conditions.isEmpty() || !mutations.isEmpty())) {
      throw new IllegalArgumentException("a command that closes a session cannot write: " + close);
    }
  }

  /** A write. */
  public Command(@Nullable SessionStamp session, List<Condition> conditions, WriteBatch mutations) {
    this(session, conditions, mutations, null);
  }

  /** Whether it depends on when a key was written. */
  public boolean comparesVersions() {
    for (Condition condition : conditions) {
      if (condition.match(absent -> false, present -> false, version -> true, value -> false)) {
        return true;
      }
    }
    return false;
  }

  /** A write without session and conditions. */
  public static Command of(WriteBatch mutations) {
    return new Command(null, List.of(), mutations);
  }

  /** Ends a session. Propose it only when the cluster's feature level allows. */
  public static Command closing(SessionClose close) {
    return new Command(null, List.of(), new WriteBatch(), close);
  }
}
