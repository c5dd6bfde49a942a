package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes writes to one key take effect in the order of their calls. A write is sent only when the
 * earlier ones to its keys have ended, because connections, lanes and retries all reorder.
 *
 * <ul>
 *   <li>A synchronous write holds up nobody: later calls come from other threads, and so are
 *       concurrent with it.
 *   <li>Writes that only test a key do not hold each other up.
 *   <li>Simple writes that wait for one key go together ({@link JoinedWrites}).
 *   <li>A write that ended with an unknown outcome keeps its place until a later one needs it. Then
 *       a {@link FenceOperation} ends the doubt.
 *   <li>A write whose turn comes just before its deadline is not sent. Under overload that is every
 *       write, and each would end in doubt.
 * </ul>
 *
 * <p>Confined to the main I/O thread.
 */
final class WriteOrder {
  /**
   * Of the keys of writes in doubt. Beyond it the oldest, which are the least likely to land, go.
   */
  private static final long MAX_DOUBT_BYTES = 8 << 20;

  private static final ErrorDetail WAITING =
      KvErrors.detail(
          Reason.UNAVAILABLE, Applied.NEVER, "an earlier write to the same key had not ended");

  /** What the dispatcher does for it. */
  interface Calls {
    /** The client's clock, in nanoseconds. */
    long now();

    /** Sends a write whose turn has come. From now on it may belong to another thread. */
    void release(WriteOperation<?> write);

    /** Starts a call of the client's own. */
    void begin(Operation<?> operation);

    /** Ends a call, unless it has ended. */
    void finish(Operation<?> operation, Runnable completion);

    /** Ends a call that cannot be sent before its deadline. */
    void expire(Operation<?> operation);
  }

  /** A write's place in the order. */
  private static final class Turn {
    final long number;
    final WriteKeys keys;
    final List<Turn> waiters = new ArrayList<>();

    /** Null once it has ended. */
    @Nullable WriteOperation<?> write;

    FenceOperation.@Nullable Target doubt;
    boolean sent;
    boolean fencing;

    /** Its joined write was refused, perhaps for its sake. */
    boolean alone;

    Turn(long number, WriteOperation<?> write) {
      this.number = number;
      this.keys = write.keys();
      this.write = write;
    }

    boolean holdsUp(Turn other) {
      return number < other.number && (write == null || !write.isAwaited() || write.isObsolete());
    }
  }

  /** The writes that name one key, in the order of their calls. */
  private static final class Line {
    final Deque<Turn> turns = new ArrayDeque<>(2);

    /** How many of them do not only test the key. */
    int changers;

    /**
     * A new change waits for the write just before it, so that the end of a write wakes one other
     * and not all.
     */
    @Nullable Turn holdingUp(Turn turn, ByteString key, boolean isNewest) {
      boolean changes = turn.keys.changes(key);
      boolean backward = changes && isNewest;
      Iterator<Turn> others = backward ? turns.descendingIterator() : turns.iterator();
      while ((changes || changers > 0) && others.hasNext()) {
        Turn other = others.next();
        if (other.holdsUp(turn) && (changes || other.keys.changes(key))) {
          return other;
        } else if (!backward && other.number >= turn.number) {
          break;
        }
      }
      return null;
    }

    /** Null once no write is left. */
    @Nullable Line without(Turn turn, ByteString key) {
      changers -= turns.remove(turn) && turn.keys.changes(key) ? 1 : 0;
      return turns.isEmpty() ? null : this;
    }
  }

  private final Calls calls;
  private final Executor loop;

  /** Sorted from the first range on, until no write is left. Hashing is cheaper for the others. */
  private Map<ByteString, Line> byKey = new HashMap<>();

  // Like the keys, bounded by the calls in flight and MAX_DOUBT_BYTES.
  private final OwnedSpans<Turn> tested = new OwnedSpans<>();
  private final OwnedSpans<Turn> deleted = new OwnedSpans<>();
  private final Set<Turn> doubts = new LinkedHashSet<>();
  private final Map<WriteOperation<?>, Turn> turns = new HashMap<>();
  private long doubtBytes;
  private long lastNumber;

  WriteOrder(Calls calls, Executor loop) {
    this.calls = calls;
    this.loop = loop;
  }

  /**
   * Gives a new write its place.
   *
   * @return true if the caller may send it now; else {@link Calls#release} gets it in its turn
   */
  boolean enter(WriteOperation<?> write) {
    write.started(calls.now());
    Turn turn = new Turn(++lastNumber, write);
    turns.put(write, turn);
    for (ByteString key : turn.keys.keys()) {
      Line line = byKey.computeIfAbsent(key, unused -> new Line());
      line.turns.addLast(turn);
      line.changers += turn.keys.changes(key) ? 1 : 0;
    }
    // It is the newest write, so there is none to join it.
    turn.sent = write.lastFailure() == null && holdingUp(turn) == null;
    if (turn.keys.hasRanges()) {
      tested.add(turn, turn.keys.tested());
      deleted.add(turn, turn.keys.deleted());
    }
    if (turn.sent) {
      return true;
    }
    advance(turn);
    return false;
  }

  /**
   * @param doubt null when no attempt of the write can be applied any more
   */
  void ended(WriteOperation<?> write, FenceOperation.@Nullable Target doubt) {
    Turn turn = turns.remove(write);
    if (turn == null) {
      return;
    }
    turn.write = null;
    if (doubt == null) {
      remove(turn);
      return;
    }
    turn.doubt = doubt;
    doubts.add(turn);
    doubtBytes += turn.keys.bytes();
    wake(turn);
    while (doubtBytes > MAX_DOUBT_BYTES) {
      remove(doubts.iterator().next());
    }
  }

  private void advance(Turn turn) {
    WriteOperation<?> write = turn.write;
    if (write == null || turn.sent) {
      return;
    }
    Turn earlier = holdingUp(turn);
    if (earlier == null) {
      if (write.lastFailure() != null && write.isTooLate(calls.now())) {
        calls.expire(write);
      } else {
        send(turn, write);
      }
      return;
    }
    write.blocked(WAITING);
    // Behind a long wait, writes come and expire.
    if (earlier.waiters.size() > 2 * turns.size()) {
      earlier.waiters.removeIf(waiter -> waiter.write == null);
    }
    earlier.waiters.add(turn);
    if (earlier.doubt != null && !earlier.fencing) {
      fence(earlier, new FenceOperation(earlier.doubt, write.deadlineNanos()));
    }
  }

  private @Nullable Turn holdingUp(Turn turn) {
    boolean isNewest = turn.number == lastNumber;
    for (ByteString key : queued(turn.keys)) {
      Turn other = line(key).holdingUp(turn, key, isNewest);
      if (other != null) {
        return other;
      }
    }
    return rangeHoldingUp(turn);
  }

  /** The latest of the writes whose ranges are in its way. */
  private @Nullable Turn rangeHoldingUp(Turn turn) {
    if (tested.isEmpty() && deleted.isEmpty()) {
      return null;
    }
    AtomicReference<@Nullable Turn> latest = new AtomicReference<>();
    Consumer<Turn> found =
        other -> {
          Turn known = latest.get();
          if (other.holdsUp(turn) && (known == null || known.number < other.number)) {
            latest.set(other);
          }
        };
    WriteKeys keys = turn.keys;
    keys.keys().forEach(key -> deleted.ownersOf(key, found));
    keys.changed().forEach(key -> tested.ownersOf(key, found));
    keys.ranges().forEach(span -> deleted.ownersOf(span, found));
    keys.deleted().all().forEach(span -> tested.ownersOf(span, found));
    return latest.get();
  }

  /** Of a range, only the keys that other writes have. */
  private Collection<ByteString> queued(WriteKeys keys) {
    if (!keys.hasRanges()) {
      return keys.keys();
    }
    List<ByteString> all = new ArrayList<>(keys.keys());
    keys.ranges().forEach(span -> all.addAll(span.in(sortedByKey()).keySet()));
    return all;
  }

  private NavigableMap<ByteString, Line> sortedByKey() {
    if (byKey instanceof NavigableMap<ByteString, Line> sorted) {
      return sorted;
    }
    NavigableMap<ByteString, Line> sorted = new TreeMap<>(KeyOrder::compare);
    sorted.putAll(byKey);
    byKey = sorted;
    return sorted;
  }

  private Line line(ByteString key) {
    return Objects.requireNonNull(byKey.get(key), "a key of a write that has not ended");
  }

  private void send(Turn first, WriteOperation<?> write) {
    first.sent = true;
    Line line = JoinedWrites.suits(write) ? line(first.keys.keys().iterator().next()) : null;
    if (line == null || line.turns.size() == 1 || first.alone) {
      calls.release(write);
      return;
    }
    JoinedWrites joined = new JoinedWrites(write);
    List<Turn> members = new ArrayList<>(List.of(first));
    for (Turn next : line.turns) {
      WriteOperation<?> other = next.write;
      if (next.number > first.number && (other == null || !other.isAwaited())) {
        if (other == null || next.alone || rangeHoldingUp(next) != null || !joined.add(other)) {
          break;
        }
        next.sent = true;
        members.add(next);
      }
    }
    if (members.size() == 1) {
      calls.release(write);
      return;
    }
    WriteOperation<?> whole = joined.write(calls, () -> separate(members));
    whole.started(calls.now());
    // It outlasts members that expire.
    Turn turn = new Turn(first.number, whole);
    turn.sent = true;
    turns.put(whole, turn);
    line.turns.addFirst(turn);
    line.changers++;
    calls.begin(whole);
  }

  private void separate(List<Turn> members) {
    for (Turn member : members) {
      member.sent = false;
      member.alone = true;
    }
    loop.execute(() -> members.forEach(this::advance));
  }

  private void fence(Turn turn, FenceOperation fence) {
    turn.fencing = true;
    var unused =
        fence
            .future()
            .whenComplete(
                (done, failure) -> {
                  turn.fencing = false;
                  if (failure instanceof KvException.DeadlineExceeded) {
                    expireWaiters(turn, fence);
                    wake(turn);
                  } else if (doubts.contains(turn)) {
                    // A session that has expired refuses the write too. Other refusals would stay.
                    remove(turn);
                  }
                });
    calls.begin(fence);
  }

  private void expireWaiters(Turn turn, FenceOperation fence) {
    for (Turn waiter : List.copyOf(turn.waiters)) {
      WriteOperation<?> write = waiter.write;
      if (write != null && write.deadlineNanos() - fence.deadlineNanos() <= 0) {
        ErrorDetail why = fence.lastFailure();
        write.blocked(why == null ? WAITING : why);
        calls.expire(write);
      }
    }
  }

  private void remove(Turn turn) {
    if (doubts.remove(turn)) {
      doubtBytes -= turn.keys.bytes();
    }
    for (ByteString key : turn.keys.keys()) {
      byKey.computeIfPresent(key, (same, line) -> line.without(turn, key));
    }
    if (turn.keys.hasRanges()) {
      tested.remove(turn);
      deleted.remove(turn);
    }
    if (turns.isEmpty() && byKey.isEmpty() && byKey instanceof NavigableMap) {
      byKey = new HashMap<>();
    }
    wake(turn);
  }

  private void wake(Turn turn) {
    if (!turn.waiters.isEmpty()) {
      List<Turn> waiters = List.copyOf(turn.waiters);
      turn.waiters.clear();
      // Not from here: a caller may be in the middle of a list of failures.
      loop.execute(() -> waiters.forEach(this::advance));
    }
  }
}
