package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.Ingest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a shard knows beside its data: which writes of which clients it applied, and where its keys
 * end since it was split. Stored with every flush and in checkpoints:
 *
 * <pre>
 * state = session table                                    (it was never split)
 *       | version:u8 (2)  length:varint  end  session table
 *       | version:u8 (4)  length:varint  end  session table   (it outlived its solo group;
 *                                                              an empty end is none)
 * </pre>
 *
 * <p>A session table begins with its own version, which is never 2 or 4. Not thread-safe: guarded
 * by the mutex of the shard's store.
 */
public final class ShardState {
  static final int VERSION = 2;
  static final int SHARED_VERSION = 4;

  private final SessionTable sessions;
  private @Nullable Slice end;
  private boolean shared;

  private ShardState(SessionTable sessions, @Nullable Slice end) {
    this.sessions = sessions;
    this.end = end;
  }

  public SessionTable sessions() {
    return sessions;
  }

  /** The first key that the shard has given away; null when it never did. */
  public @Nullable Slice end() {
    return end;
  }

  /** The state of a shard that takes the place of two neighbours. */
  public static ShardState merged(ShardState left, ShardState right) {
    return new ShardState(SessionTable.merged(left.sessions, right.sessions), right.end);
  }

  /** Whether the group with the shard's number was founded, and so needs its stored roster. */
  public boolean shared() {
    return shared;
  }

  public void share() {
    shared = true;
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

  /** Whether no key of an ingest was given away. */
  boolean holds(Ingest ingest) {
    return end == null
        || ((ingest.table() == null || holds(ingest.table().last()))
            && (ingest.clear() == null || ingest.clear().end().compareTo(end) <= 0));
  }

  /** Equal states give equal bytes. */
  public byte[] encode() {
    byte[] table = sessions.encode();
    if (end == null && !shared) {
      return table;
    }
    Slice bound = end == null ? Slice.EMPTY : end;
    ByteWriter out = new ByteWriter(table.length + bound.length() + 11);
    out.u8(shared ? SHARED_VERSION : VERSION).bytes(bound);
    return out.raw(table, 0, table.length).finish();
  }

  /**
   * Reads a state.
   *
   * @param bytes what {@link #encode} gave; no bytes at all are a new shard
   * @throws EntryFormatException when the bytes are damaged or of a newer format
   */
  public static ShardState decode(byte[] bytes, SessionOptions options) {
    if (bytes.length == 0 || (bytes[0] != VERSION && bytes[0] != SHARED_VERSION)) {
      return new ShardState(SessionTable.decode(bytes, options), null);
    }
    ByteReader in = new ByteReader("state of a shard", bytes, bytes.length);
    int version = in.version(SHARED_VERSION);
    Slice end = in.bytes().copy();
    byte[] table = Arrays.copyOfRange(bytes, bytes.length - in.remaining(), bytes.length);
    var state = new ShardState(SessionTable.decode(table, options), end.length() == 0 ? null : end);
    state.shared = version == SHARED_VERSION;
    return state;
  }
}
