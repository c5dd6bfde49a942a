package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.TransactionAttempt;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A shard's intents, with their locks, and for each coordinator a floor: no attempt up to that
 * number is prepared any more. So a part that was asked for its vote too early never says yes, and
 * needs no tombstone.
 *
 * <pre>
 * intents = count:varint  intent*  lowest-floor:varint  count:varint  (coordinator:u64 floor:varint)*
 * </pre>
 *
 * <p>Changed under the mutex of the shard's store. Any thread may ask for {@link #all}, {@link
 * #get} and {@link #locks}.
 */
public final class Intents {
  /** Beyond these, the lowest floor becomes that of all coordinators. */
  private static final int MAX_FLOORS = 256;

  private final ConcurrentNavigableMap<TransactionAttempt, Intent> intents =
      new ConcurrentSkipListMap<>();
  private final Locks locks = new Locks();
  private final NavigableMap<Long, Long> floors = new TreeMap<>();
  private long lowestFloor;
  private long bytes;
  private long touchedBytes;

  /** A view, in the order of the attempts. */
  public Collection<Intent> all() {
    return Collections.unmodifiableCollection(intents.values());
  }

  public Locks locks() {
    return locks;
  }

  public @Nullable Intent get(TransactionAttempt attempt) {
    return intents.get(attempt);
  }

  /** Size of all intents with all their values; the same on all replicas. */
  public long bytes() {
    return bytes;
  }

  /** What this replica holds of those. */
  public long heapBytes() {
    return bytes - touchedBytes;
  }

  /** Of the values that intents name without holding them. */
  public long touchedBytes() {
    return touchedBytes;
  }

  /** Whether there is nothing to store. */
  public boolean isEmpty() {
    return intents.isEmpty() && floors.isEmpty();
  }

  /** Adds to what the shard has of the attempt. */
  public void add(Intent intent) {
    put(joined(intent));
  }

  /** A copy of an intent, together with what the shard has of its attempt. Changes nothing. */
  public Intent joined(Intent intent) {
    Intent known = intents.get(intent.attempt());
    return known == null ? intent.copy() : known.plus(intent.copy());
  }

  /** Takes the place of what the shard has of the attempt. */
  public void put(Intent intent) {
    Intent old = intents.put(intent.attempt(), intent);
    bytes += intent.bytes() - (old == null ? 0 : old.bytes());
    touchedBytes += intent.touchedBytes() - (old == null ? 0 : old.touchedBytes());
    if (intent.committed()) {
      locks.free(intent.attempt());
    } else {
      locks.hold(intent);
    }
  }

  public void remove(TransactionAttempt attempt) {
    Intent old = intents.remove(attempt);
    if (old != null) {
      bytes -= old.bytes();
      touchedBytes -= old.touchedBytes();
      locks.free(attempt);
    }
  }

  /** Keeps what belongs to the keys from start to before end. */
  public void clip(Slice start, @Nullable Slice end) {
    for (Intent intent : intents.values()) {
      Intent left = intent.within(start, end);
      if (left == null) {
        remove(intent.attempt());
      } else {
        put(left);
      }
    }
  }

  /**
   * Takes over from a shard that is merged.
   *
   * @param shiftMillis how far this shard's clock is ahead of that one's
   */
  public void absorb(Intents other, long shiftMillis) {
    other.all().forEach(intent -> add(intent.shifted(shiftMillis)));
    lowestFloor = Math.max(lowestFloor, other.lowestFloor);
    other.floors.forEach(this::raiseFloor);
  }

  public long floor(long coordinator) {
    return Math.max(lowestFloor, floors.getOrDefault(coordinator, 0L));
  }

  public void raiseFloor(long coordinator, long number) {
    floors.merge(coordinator, number, Math::max);
    if (floors.size() > MAX_FLOORS) {
      Map.Entry<Long, Long> lowest =
          Collections.min(floors.entrySet(), Map.Entry.comparingByValue());
      lowestFloor = Math.max(lowestFloor, lowest.getValue());
      floors.remove(lowest.getKey());
    }
  }

  /** The shard's clock shows a time that readers do not see yet. */
  public void moveClock(long millis) {
    locks.lapse(millis);
  }

  /** The engine is about to get these. */
  public void writing(List<WriteBatch.Mutation> mutations) {
    locks.noteOvertakes(mutations);
  }

  /** The engine has all that was committed so far, so those who wait for its locks may go on. */
  public void written() {
    locks.release();
  }

  /** Whether only nodes of feature level 9 can read them. */
  public boolean needsOneKeySpace() {
    return intents.values().stream().anyMatch(Intent::needsOneKeySpace);
  }

  /** Equal states give equal bytes. */
  public void encode(ByteWriter out, boolean oneKeySpace) {
    out.varint(intents.size());
    intents.values().forEach(intent -> intent.encode(out, oneKeySpace));
    out.varint(lowestFloor).varint(floors.size());
    floors.forEach((coordinator, floor) -> out.u64(coordinator).varint(floor));
  }

  /** Adds what {@link #encode} wrote. */
  public void decode(ByteReader in, boolean oneKeySpace) {
    try {
      in.list(1, each -> Intent.decode(each, oneKeySpace)).forEach(this::add);
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
    lowestFloor = in.varint();
    for (int left = in.count(Long.BYTES + 1); left > 0; left--) {
      raiseFloor(in.u64(), in.varint());
    }
  }
}
