package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.CounterErrors;
import io.silkkv.router.JoinedChanges;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The write set of a transaction's run, which overlays the stored keys. The changes of each key are
 * joined as they come. Not thread-safe.
 */
final class WriteSet {
  private static final Change NONE = new Change(false, null, null);
  private static final Change IN_DELETED_RANGE = new Change(true, null, null);

  /** Of a key in a deleted range, only what came after the deletion. */
  private final NavigableMap<ByteString, Change> changes = new TreeMap<>(KeyOrder::compare);

  private final KeySpans deleted = new KeySpans();

  private final KeySpans vacant = new KeySpans();

  /** The keys of {@link #changes}, in the order of their last writes. */
  private final SequencedSet<ByteString> order = new LinkedHashSet<>();

  /** Of the keys' mutations. */
  private int items;

  /** What the mutations count against the limit of a batch. A range counts until the end. */
  private long bytes;

  /**
   * The mutations of one key, from the last to the first.
   *
   * @param overwrites whether their outcome is the same whatever is stored
   */
  record Change(boolean overwrites, @Nullable Mutation last, @Nullable Change before) {
    /**
     * The key's entry after the mutations, as the shard would make it.
     *
     * @param withValues if not, the stored value may be missing, and the result's is of no use
     */
    Optional<KvEntry> apply(Optional<KvEntry> stored, boolean withValues) {
      Optional<KvEntry> entry = stored;
      for (Mutation mutation : inOrder()) {
        entry = after(mutation, entry, withValues);
      }
      return entry;
    }

    private Deque<Mutation> inOrder() {
      Deque<Mutation> inOrder = new ArrayDeque<>(1);
      for (Change each = this; each != null && each.last != null; each = each.before) {
        inOrder.addFirst(each.last);
      }
      return inOrder;
    }
  }

  void add(Mutation mutation) {
    if (mutation.hasDeleteRange()) {
      KeySpan range = KeySpan.of(mutation.getDeleteRange());
      range
          .in(changes)
          .forEach((key, change) -> {
            order.remove(key);
            change.inOrder().forEach(dropped -> count(dropped, -1));
          });
      range.in(changes).clear();
      bytes += deleted.gapsIn(range).isEmpty() ? 0 : Limits.bytes(mutation);
      deleted.add(range);
      return;
    }
    ByteString key = Routing.key(mutation);
    if (!mutation.hasDelete()) {
      vacant.remove(key);
    }
    changes.put(key, then(of(key), mutation));
    order.addLast(key);
  }

  private Change then(Change before, Mutation next) {
    if (next.hasPut() || next.hasExpiringPut() || next.hasDelete()) {
      before.inOrder().forEach(dropped -> count(dropped, -1));
      count(next, 1);
      return new Change(true, next, null);
    }
    Mutation last = before.last();
    Mutation both = last == null ? null : JoinedChanges.join(last, next);
    if (last == null || both == null) {
      count(next, 1);
      return new Change(before.overwrites(), next, before);
    }
    count(last, -1);
    return then(Objects.requireNonNullElse(before.before(), NONE), both);
  }

  private void count(Mutation mutation, int sign) {
    items += sign;
    bytes += sign * Limits.bytes(mutation);
  }

  int items() {
    return items + deleted.size();
  }

  long bytes() {
    return bytes;
  }

  /** Adds what has the effect of all its writes. Nobody learns the sums, so increments commute. */
  void addTo(KvBatch batch) {
    for (KeySpan range : deleted.all()) {
      batch.deleteRange(range.start(), range.wireEnd().isEmpty() ? null : range.end());
    }
    for (ByteString key : order) {
      for (Mutation mutation : of(key).inOrder()) {
        batch.add(mutation);
        if (mutation.hasIncrement() || mutation.hasBoundedIncrement()) {
          batch.withoutCounters();
        }
      }
    }
  }

  Change of(ByteString key) {
    Change change = changes.get(key);
    if (change != null) {
      return change;
    }
    return deleted.contains(key) ? IN_DELETED_RANGE : NONE;
  }

  /** The keys that have mutations of their own. */
  NavigableMap<ByteString, Change> changes() {
    return changes;
  }

  /**
   * Some of the first keys of a scan whose stored entries do not matter; empty if there is none.
   */
  KeySpan overwrittenHead(KeySpan span, boolean reverse) {
    NavigableMap<ByteString, Change> own = span.in(changes);
    Map.Entry<ByteString, Change> first = reverse ? own.lastEntry() : own.firstEntry();
    KeySpan range = deleted.head(span, reverse);
    if (!range.isEmpty() || first == null || !first.getValue().overwrites()) {
      return range;
    }
    KeySpans key = new KeySpans();
    key.add(KeySpan.ofKey(first.getKey()));
    return key.head(span, reverse);
  }

  /** How many keys of a span end in a delete of their own. */
  long deletes(KeySpan span) {
    return span.in(changes).values().stream()
        .filter(change -> change.last() != null && change.last().hasDelete())
        .count();
  }

  /**
   * Where scans have found no entry, and nothing has been written since. Later scans skip that, so
   * a run that takes the first key of a range again and again does not pass all that it has taken.
   */
  KeySpans vacant() {
    return vacant;
  }

  /** The writes so far to a span. Later ones do not change the copy. */
  WriteSet copy(KeySpan span) {
    WriteSet copy = new WriteSet();
    copy.changes.putAll(span.in(changes));
    deleted.within(span).forEach(copy.deleted::add);
    return copy;
  }

  private static Optional<KvEntry> after(
      Mutation mutation, Optional<KvEntry> before, boolean withValues) {
    ByteString key = Routing.key(mutation);
    long left = before.flatMap(KvEntry::timeLeft).map(Duration::toMillis).orElse(0L);
    return switch (mutation.getKindCase()) {
      case PUT -> own(key, mutation.getPut().getValue().toByteArray(), 0);
      case EXPIRING_PUT ->
          own(
              key,
              mutation.getExpiringPut().getValue().toByteArray(),
              mutation.getExpiringPut().getTtlMillis());
      case PUT_KEEPING_TTL -> own(key, mutation.getPutKeepingTtl().getValue().toByteArray(), left);
      case TOUCH ->
          before.flatMap(old -> own(key, old.value(), mutation.getTouch().getTtlMillis()));
      case INCREMENT, BOUNDED_INCREMENT, MAX, MIN -> {
        long number = withValues ? calculated(mutation, before) : 0;
        byte[] value = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
        yield own(
            key, value, before.isPresent() ? left : Arithmetic.increment(mutation).getTtlMillis());
      }
      case DELETE, DELETE_RANGE, KIND_NOT_SET -> Optional.empty();
    };
  }

  private static Optional<KvEntry> own(ByteString key, byte[] value, long millisLeft) {
    return Optional.of(new KvEntry(key.toByteArray(), value, 0, millisLeft));
  }

  /** Fails where the commit would. */
  private static long calculated(Mutation mutation, Optional<KvEntry> counter) {
    ByteString key = Routing.key(mutation);
    Arithmetic change = Objects.requireNonNull(Arithmetic.of(mutation));
    OptionalLong number =
        counter.map(entry -> Arithmetic.number(entry.valueText())).orElseGet(OptionalLong::empty);
    if (counter.isPresent() && number.isEmpty()) {
      throw KvException.of(CounterErrors.notANumber("key", key), false);
    } else if (change.overflows(number.orElse(0))) {
      throw KvException.of(CounterErrors.overflow("delta", key, change), false);
    } else if (change.excess(number.orElse(0)) != 0) {
      throw KvException.of(CounterErrors.boundExceeded("delta", key, change), false);
    }
    return change.apply(number);
  }
}
