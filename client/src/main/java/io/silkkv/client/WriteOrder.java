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
 * earlier ones to its keys have ended, because connections, queues and retries all reorder.
 *
 * <ul>
 *   <li>A synchronous write holds up nobody: later calls come from other threads, and so are
 *       concurrent with it.
 *   <li>Writes that only test a key do not hold each other up.
 *   <li>Simple writes that wait for one key go together ({@link JoinedWrites}).
 *   <li>A write that ended with an unknown outcome keeps its place until a later one needs it. Then
 *       a {@link FenceOperation} ends the doubt.
 *   <li>A write whose wait ends just before its deadline is not sent. Under overload that is every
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

  /** The main thread's calls; see {@link ActiveCalls}. */
  interface Calls {
    /** The client's clock, in nanoseconds. */
    long now();

    /** Starts a call of the client's own. */
    void begin(Operation<?> operation);

    /** Ends a call, unless it has ended. */
    void finish(Operation<?> operation, Runnable completion);

    /** Ends a call that cannot be sent before its deadline. */
    void expire(Operation<?> operation);
  }

  /** A write's place in the order. */
  private static final class Place {
    final long number;
    final WriteKeys keys;
    final List<Place> waiters = new ArrayList<>();

    /** Null once it has ended. */
    @Nullable WriteOperation<?> write;

    FenceOperation.@Nullable Target doubt;
    boolean sent;
    boolean fencing;

    /** Its joined write was refused, perhaps for its sake. */
    boolean alone;

    Place(long number, WriteOperation<?> write) {
      this.number = number;
      this.keys = write.keys();
      this.write = write;
    }

    boolean holdsUp(Place other) {
      return number < other.number && (write == null || !write.isAwaited() || write.isObsolete());
    }
  }

  /** The writes that name one key, in the order of their calls. */
  private static final class KeyQueue {
    final Deque<Place> places = new ArrayDeque<>(2);

    /** How many of them do not only test the key. */
    int changers;

    /**
     * A new change waits for the write just before it, so that the end of a write wakes one other
     * and not all.
     */
    @Nullable Place holdingUp(Place place, ByteString key, boolean isNewest) {
      boolean changes = place.keys.changes(key);
      boolean backward = changes && isNewest;
      Iterator<Place> others = backward ? places.descendingIterator() : places.iterator();
      while ((changes || changers > 0) && others.hasNext()) {
        Place other = others.next();
        if (other.holdsUp(place) && (changes || other.keys.changes(key))) {
          return other;
        } else if (!backward && other.number >= place.number) {
          break;
        }
      }
      return null;
    }

    /** Null once no write is left. */
    @Nullable KeyQueue without(Place place, ByteString key) {
      changers -= places.remove(place) && place.keys.changes(key) ? 1 : 0;
      return places.isEmpty() ? null : this;
    }
  }

  private final Calls calls;
  private final Consumer<WriteOperation<?>> nextStage;
  private final Executor loop;

  /** Sorted from the first range on, until no write is left. Hashing is cheaper for the others. */
  private Map<ByteString, KeyQueue> byKey = new HashMap<>();

  // Like the keys, bounded by the calls in flight and MAX_DOUBT_BYTES.
  private final OwnedSpans<Place> tested = new OwnedSpans<>();
  private final OwnedSpans<Place> deleted = new OwnedSpans<>();
  private final Set<Place> doubts = new LinkedHashSet<>();
  private final Map<WriteOperation<?>, Place> places = new HashMap<>();
  private long doubtBytes;
  private long lastNumber;

  /**
   * @param nextStage sends a write that no longer waits; from then on it may belong to another
   *     thread
   */
  WriteOrder(Calls calls, Consumer<WriteOperation<?>> nextStage, Executor loop) {
    this.calls = calls;
    this.nextStage = nextStage;
    this.loop = loop;
  }

  /** Gives a new write its place, and passes it on once no earlier one is in its way. */
  void enter(WriteOperation<?> write) {
    write.started(calls.now());
    Place place = new Place(++lastNumber, write);
    places.put(write, place);
    for (ByteString key : place.keys.keys()) {
      KeyQueue queue = byKey.computeIfAbsent(key, _ -> new KeyQueue());
      queue.places.addLast(place);
      queue.changers += place.keys.changes(key) ? 1 : 0;
    }
    // It is the newest write, so there is none to join it.
    place.sent = write.lastFailure() == null && holdingUp(place) == null;
    if (place.keys.hasRanges()) {
      tested.add(place, place.keys.tested());
      deleted.add(place, place.keys.deleted());
    }
    if (place.sent) {
      nextStage.accept(write);
    } else {
      advance(place);
    }
  }

  /**
   * @param doubt null when no attempt of the write can be applied any more
   */
  void ended(WriteOperation<?> write, FenceOperation.@Nullable Target doubt) {
    Place place = places.remove(write);
    if (place == null) {
      return;
    }
    place.write = null;
    if (doubt == null) {
      remove(place);
      return;
    }
    place.doubt = doubt;
    doubts.add(place);
    doubtBytes += place.keys.bytes();
    wake(place);
    while (doubtBytes > MAX_DOUBT_BYTES) {
      remove(doubts.iterator().next());
    }
  }

  private void advance(Place place) {
    WriteOperation<?> write = place.write;
    if (write == null || place.sent) {
      return;
    }
    Place earlier = holdingUp(place);
    if (earlier == null) {
      if (write.lastFailure() != null && write.isTooLate(calls.now())) {
        calls.expire(write);
      } else {
        send(place, write);
      }
      return;
    }
    write.blocked(WAITING);
    // Behind a long wait, writes come and expire.
    if (earlier.waiters.size() > 2 * places.size()) {
      earlier.waiters.removeIf(waiter -> waiter.write == null);
    }
    earlier.waiters.add(place);
    if (earlier.doubt != null && !earlier.fencing) {
      fence(earlier, new FenceOperation(earlier.doubt, write.deadlineNanos()));
    }
  }

  private @Nullable Place holdingUp(Place place) {
    boolean isNewest = place.number == lastNumber;
    for (ByteString key : queued(place.keys)) {
      Place other = queueOf(key).holdingUp(place, key, isNewest);
      if (other != null) {
        return other;
      }
    }
    return rangeHoldingUp(place);
  }

  /** The latest of the writes whose ranges are in its way. */
  private @Nullable Place rangeHoldingUp(Place place) {
    if (tested.isEmpty() && deleted.isEmpty()) {
      return null;
    }
    AtomicReference<@Nullable Place> latest = new AtomicReference<>();
    Consumer<Place> found =
        other -> {
          Place known = latest.get();
          if (other.holdsUp(place) && (known == null || known.number < other.number)) {
            latest.set(other);
          }
        };
    WriteKeys keys = place.keys;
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

  private NavigableMap<ByteString, KeyQueue> sortedByKey() {
    if (byKey instanceof NavigableMap<ByteString, KeyQueue> sorted) {
      return sorted;
    }
    NavigableMap<ByteString, KeyQueue> sorted = new TreeMap<>(KeyOrder::compare);
    sorted.putAll(byKey);
    byKey = sorted;
    return sorted;
  }

  private KeyQueue queueOf(ByteString key) {
    return Objects.requireNonNull(byKey.get(key), "a key of a write that has not ended");
  }

  private void send(Place first, WriteOperation<?> write) {
    first.sent = true;
    KeyQueue queue =
        JoinedWrites.suits(write) ? queueOf(first.keys.keys().iterator().next()) : null;
    if (queue == null || queue.places.size() == 1 || first.alone) {
      nextStage.accept(write);
      return;
    }
    JoinedWrites joined = new JoinedWrites(write);
    List<Place> members = new ArrayList<>(List.of(first));
    for (Place next : queue.places) {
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
      nextStage.accept(write);
      return;
    }
    WriteOperation<?> batch = joined.write(calls, () -> separate(members));
    batch.started(calls.now());
    // It outlasts members that expire.
    Place place = new Place(first.number, batch);
    place.sent = true;
    places.put(batch, place);
    queue.places.addFirst(place);
    queue.changers++;
    calls.begin(batch);
  }

  private void separate(List<Place> members) {
    for (Place member : members) {
      member.sent = false;
      member.alone = true;
    }
    loop.execute(() -> members.forEach(this::advance));
  }

  private void fence(Place place, FenceOperation fence) {
    place.fencing = true;
    var _ =
        fence
            .future()
            .whenComplete((done, failure) -> {
              place.fencing = false;
              if (failure instanceof KvException.DeadlineExceeded) {
                expireWaiters(place, fence);
                wake(place);
              } else if (failure != null && !wouldRefuseTheWrite(failure)) {
                failWaiters(place, failure);
              } else if (doubts.contains(place)) {
                remove(place);
              }
            });
    calls.begin(fence);
  }

  /**
   * A write has the session and the key of its fence, but may have passed other checks long ago. If
   * its shard has refused it, the fence gets that answer.
   */
  private static boolean wouldRefuseTheWrite(Throwable failure) {
    return failure instanceof KvException.SessionExpired
        || failure instanceof KvException.InvalidRequest
        || failure instanceof KvException.BoundExceeded;
  }

  /** The doubt stays, and the next write that it holds up tries another fence. */
  private void failWaiters(Place place, Throwable failure) {
    for (Place waiter : List.copyOf(place.waiters)) {
      WriteOperation<?> write = waiter.write;
      if (write != null) {
        calls.finish(write, () -> write.future().completeExceptionally(failure));
      }
    }
    place.waiters.clear();
  }

  private void expireWaiters(Place place, FenceOperation fence) {
    for (Place waiter : List.copyOf(place.waiters)) {
      WriteOperation<?> write = waiter.write;
      if (write != null && write.deadlineNanos() - fence.deadlineNanos() <= 0) {
        ErrorDetail why = fence.lastFailure();
        write.blocked(why == null ? WAITING : why);
        calls.expire(write);
      }
    }
  }

  private void remove(Place place) {
    if (doubts.remove(place)) {
      doubtBytes -= place.keys.bytes();
    }
    for (ByteString key : place.keys.keys()) {
      byKey.computeIfPresent(key, (same, queue) -> queue.without(place, key));
    }
    if (place.keys.hasRanges()) {
      tested.remove(place);
      deleted.remove(place);
    }
    if (places.isEmpty() && byKey.isEmpty() && byKey instanceof NavigableMap) {
      byKey = new HashMap<>();
    }
    wake(place);
  }

  private void wake(Place place) {
    if (!place.waiters.isEmpty()) {
      List<Place> waiters = List.copyOf(place.waiters);
      place.waiters.clear();
      // Not from here: a caller may be in the middle of a list of failures.
      loop.execute(() -> waiters.forEach(this::advance));
    }
  }
}
