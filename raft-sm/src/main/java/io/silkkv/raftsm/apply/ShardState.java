package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.EntryFormatException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a shard knows beside its data: which writes of which clients it applied, and where its keys
 * end since it was split. Stored with every flush and in checkpoints:
 *
 * <pre>
 * state = session table                                    (it was never split)
 *       | version:u8 (2)  length:varint  end  session table
 * </pre>
 *
 * <p>A session table begins with its own version, which is never 2. Not thread-safe: guarded by the
 * mutex of {@link ReplicaStore}.
 */
final class ShardState {
  static final int VERSION = 2;

  private final SessionTable sessions;
  private @Nullable Slice end;

  private ShardState(SessionTable sessions, @Nullable Slice end) {
    this.sessions = sessions;
    this.end = end;
  }

  SessionTable sessions() {
    return sessions;
  }

  /** The first key that the shard has given away; null when it never did. */
  @Nullable Slice end() {
    return end;
  }

  /** From now on keys from here on belong to another shard. */
  void giveAwayFrom(Slice first) {
    if (holds(first)) {
      end = first.copy();
    }
  }

  /** Whether a key was not given away. */
  boolean holds(Slice key) {
    return end == null || key.compareTo(end) < 0;
  }

  /** Whether no key of a command was given away. */
  boolean holds(Command command) {
    Slice bound = end;
    if (bound == null) {
      return true;
    }
    for (Condition condition : command.conditions()) {
      if (!holds(condition.key())) {
        return false;
      }
    }
    for (Mutation mutation : command.mutations().mutations()) {
      boolean all =
          mutation.match(
              put -> holds(put.key()),
              delete -> holds(delete.key()),
              range -> range.end().compareTo(bound) <= 0);
      if (!all) {
        return false;
      }
    }
    return true;
  }

  /** Equal states give equal bytes. */
  byte[] encode() {
    byte[] table = sessions.encode();
    if (end == null) {
      return table;
    }
    ByteWriter out = new ByteWriter(table.length + end.length() + 11).u8(VERSION).bytes(end);
    return out.raw(table, 0, table.length).finish();
  }

  /**
   * Reads a state.
   *
   * @param bytes what {@link #encode} gave; no bytes at all are a new shard
   * @throws EntryFormatException when the bytes are damaged or of a newer format
   */
  static ShardState decode(byte[] bytes, SessionOptions options) {
    if (bytes.length == 0 || bytes[0] != VERSION) {
      return new ShardState(SessionTable.decode(bytes, options), null);
    }
    ByteReader in = new ByteReader("state of a shard", bytes, bytes.length);
    in.version(VERSION);
    Slice end = in.bytes().copy();
    byte[] table = Arrays.copyOfRange(bytes, bytes.length - in.remaining(), bytes.length);
    return new ShardState(SessionTable.decode(table, options), end);
  }
}
