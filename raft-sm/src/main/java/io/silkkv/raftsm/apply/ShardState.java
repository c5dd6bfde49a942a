package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.command.WallOrigins;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Intents;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A shard's replicated state beside its keys: which writes of which clients it applied, its clock,
 * its transactions, and where its keys end since it was split. Stored with every flush and in
 * checkpoints:
 *
 * <pre>
 * state = session table                                    (it was never split)
 *       | version:u8 (2)  length:varint  end  session table
 *       | version:u8 (4)  length:varint  end  session table   (it outlived its solo group;
 *                                                              an empty end is none)
 *       | version:u8 (5)  length:varint  end  shared:u8  clock  watched-until:varint
 *         session table
 *                                             (it was watched, or a key had a TTL; level 4)
 *       | version:u8 (6)  the same, with {@link Intents} before the session table
 *                                             (it has intents or floors; level 6)
 *       | version:u8 (7)  the same, with {@link WallOrigins} before the intents
 *                                             (it has keys with a TTL; level 6)
 *       | version:u8 (8)  the same            (an intent has a touch; level 7)
 *       | version:u8 (9)  the same, with the intents' parts in their second form
 *                                             (an intent has ranges, versions or over 64 parts; level 9)
 *       | version:u8 (10) the same            (an intent has a change that commutes; level 10)
 * clock = run:u64  stamps:varint  millis:varint
 * </pre>
 *
 * <p>A session table begins with its own version, which is never 2 or 4 to 10. Not thread-safe:
 * guarded by the mutex of the shard's store.
 */
public final class ShardState {
  static final int VERSION = 2;
  static final int SHARED_VERSION = 4;
  static final int CLOCK_VERSION = 5;
  static final int INTENTS_VERSION = 6;
  static final int ORIGINS_VERSION = 7;
  static final int TOUCHES_VERSION = 8;
  static final int RANGES_VERSION = 9;
  static final int COMMUTING_VERSION = 10;

  private final SessionTable sessions;
  private final Intents intents;
  private @Nullable Slice end;
  private boolean shared;
  private ShardClock clock = ShardClock.UNUSED;

  /** By the clock of the sessions; 0 when it never was. */
  private long watchedUntil;

  private ShardState(SessionTable sessions, Intents intents, @Nullable Slice end) {
    this.sessions = sessions;
    this.intents = intents;
    this.end = end;
  }

  public SessionTable sessions() {
    return sessions;
  }

  public Intents intents() {
    return intents;
  }

  /** The first key that the shard has given away; null when it never did. */
  public @Nullable Slice end() {
    return end;
  }

  /** The state of a shard that takes the place of two neighbours. */
  public static ShardState merged(ShardState left, ShardState right) {
    var state =
        new ShardState(
            SessionTable.merged(left.sessions, right.sessions), new Intents(), right.end);
    state.clock = ShardClock.merged(left.clock, right.clock);
    state.watchFor(Math.max(left.watchedMillis(), right.watchedMillis()));
    state.intents.absorb(left.intents, left.shiftTo(state));
    state.intents.absorb(right.intents, right.shiftTo(state));
    return state;
  }

  /** How much later its TTLs end by the clock of the shard that it is merged into. */
  public long shiftTo(ShardState merged) {
    return clock.inUse() ? merged.clock.millis() - clock.millis() : 0;
  }

  /**
   * The state of a shard that a recovery cuts from this one's data.
   *
   * @param peers the new peer id of each survivor, by its old one
   */
  public ShardState recovered(Slice start, Slice behind, Map<String, String> peers) {
    var state = new ShardState(sessions, new Intents(), null);
    state.intents.absorb(intents, 0);
    state.intents.clip(start, behind);
    state.clock =
        new ShardClock(clock.run(), clock.stamps(), clock.millis(), clock.origins().renamed(peers));
    return state;
  }

  public ShardClock clock() {
    return clock;
  }

  /** Whether its changes are to be kept for watchers. */
  public boolean watched() {
    return watchedMillis() > 0;
  }

  private long watchedMillis() {
    return watchedUntil - sessions.logMillis();
  }

  void watchFor(long millis) {
    if (millis > 0) {
      watchedUntil = Math.max(watchedUntil, sessions.logMillis() + millis);
    }
  }

  /** Moves the clock; false when the timestamp cannot be trusted. */
  boolean advance(TimeStamp stamp) {
    ShardClock next = clock.after(stamp);
    if (next != null) {
      clock = next;
      intents.moveClock(next.millis());
    }
    return next != null;
  }

  /** Whether the group with the shard's number was founded, and so needs its stored shard set. */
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
      intents.clip(Slice.EMPTY, end);
    }
  }

  /** Whether a key was not given away. */
  boolean holds(Slice key) {
    return end == null || key.compareTo(end) < 0;
  }

  /** Whether no key of a part was given away. */
  boolean holds(PartSpan span) {
    return end == null || !span.reaches(end);
  }

  /** Whether no key of a command was given away. */
  boolean holds(Command command) {
    Slice bound = end;
    if (bound == null) {
      return true;
    }
    for (Condition condition : command.conditions()) {
      if (condition instanceof Condition.NoneNewer range
          ? range.end().compareTo(bound) > 0
          : !holds(condition.key())) {
        return false;
      }
    }
    for (Mutation mutation : command.mutations().mutations()) {
      if (!holds(mutation, bound)) {
        return false;
      }
    }
    for (Update update : command.updates()) {
      if (!(update instanceof Update.Plain plain
          ? holds(plain.mutation(), bound)
          : holds(update.key()))) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Mutation mutation, Slice bound) {
    return mutation.match(
        put -> holds(put.key()),
        delete -> holds(delete.key()),
        range -> range.end().compareTo(bound) <= 0);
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
    boolean timed = clock.inUse() || watchedUntil != 0 || !intents.isEmpty();
    if (end == null && !shared && !timed) {
      return table;
    }
    Slice bound = end == null ? Slice.EMPTY : end;
    ByteWriter out = new ByteWriter(table.length + bound.length() + 50);
    if (timed) {
      int version = timedVersion();
      out.u8(version).bytes(bound).u8(shared ? 1 : 0);
      out.u64(clock.run()).varint(clock.stamps()).varint(clock.millis()).varint(watchedUntil);
      if (version >= ORIGINS_VERSION) {
        clock.origins().encode(out);
      }
      if (version >= INTENTS_VERSION) {
        intents.encode(out, version >= RANGES_VERSION);
      }
    } else {
      out.u8(shared ? SHARED_VERSION : VERSION).bytes(bound);
    }
    return out.raw(table, 0, table.length).finish();
  }

  /** The lowest version with a clock that can hold it. */
  private int timedVersion() {
    if (intents.all().stream().anyMatch(Intent::commutes)) {
      return COMMUTING_VERSION;
    } else if (intents.needsOneKeySpace()) {
      return RANGES_VERSION;
    } else if (intents.touchedBytes() > 0) {
      return TOUCHES_VERSION;
    } else if (!clock.origins().isEmpty()) {
      return ORIGINS_VERSION;
    }
    return intents.isEmpty() ? CLOCK_VERSION : INTENTS_VERSION;
  }

  /**
   * Reads a state.
   *
   * @param bytes what {@link #encode} gave; no bytes at all are a new shard
   * @throws EntryFormatException when the bytes are damaged or of a newer format
   */
  public static ShardState decode(byte[] bytes, SessionOptions options) {
    if (bytes.length == 0
        || (bytes[0] != VERSION && (bytes[0] < SHARED_VERSION || bytes[0] > COMMUTING_VERSION))) {
      return new ShardState(SessionTable.decode(bytes, options), new Intents(), null);
    }
    ByteReader in = new ByteReader("state of a shard", bytes, bytes.length);
    int version = in.version(COMMUTING_VERSION);
    boolean timed = version >= CLOCK_VERSION;
    Slice end = in.bytes().copy();
    boolean shared = timed ? in.u8() != 0 : version == SHARED_VERSION;
    ShardClock clock =
        timed ? new ShardClock(in.u64(), in.varint(), in.varint()) : ShardClock.UNUSED;
    long watchedUntil = timed ? in.varint() : 0;
    if (version >= ORIGINS_VERSION) {
      clock = new ShardClock(clock.run(), clock.stamps(), clock.millis(), WallOrigins.decode(in));
    }
    Intents intents = new Intents();
    if (version >= INTENTS_VERSION) {
      intents.decode(in, version >= RANGES_VERSION);
      intents.moveClock(clock.millis());
    }
    byte[] table = Arrays.copyOfRange(bytes, bytes.length - in.remaining(), bytes.length);
    var state =
        new ShardState(
            SessionTable.decode(table, options), intents, end.length() == 0 ? null : end);
    state.shared = shared;
    state.watchedUntil = watchedUntil;
    state.clock = clock;
    return state;
  }
}
