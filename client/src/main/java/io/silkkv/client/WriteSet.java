package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The write set of a transaction's run, which overlays the stored keys. Not thread-safe. */
final class WriteSet {
  private static final Change NONE = new Change(false, null, null);
  private static final Change IN_DELETED_RANGE = new Change(true, null, null);

  /** Of a key in a deleted range, only what came after the deletion. */
  private final NavigableMap<ByteString, Change> changes = new TreeMap<>(KeyOrder::compare);

  private final KeySpans deleted = new KeySpans();

  private final KeySpans vacant = new KeySpans();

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
      if (last == null) {
        return stored;
      }
      Deque<Mutation> inOrder = new ArrayDeque<>();
      for (Change each = this; each != null && each.last != null; each = each.before) {
        inOrder.addFirst(each.last);
      }
      Optional<KvEntry> entry = stored;
      for (Mutation mutation : inOrder) {
        entry = after(mutation, entry, withValues);
      }
      return entry;
    }
  }

  void add(Mutation mutation) {
    if (mutation.hasDeleteRange()) {
      KeySpan range = KeySpan.of(mutation.getDeleteRange());
      range.in(changes).clear();
      deleted.add(range);
      return;
    }
    if (!mutation.hasDelete()) {
      vacant.remove(Routing.key(mutation));
    }
    if (mutation.hasPut() || mutation.hasExpiringPut() || mutation.hasDelete()) {
      changes.put(Routing.key(mutation), new Change(true, mutation, null));
    } else {
      Change before = of(Routing.key(mutation));
      changes.put(Routing.key(mutation), new Change(before.overwrites(), mutation, before));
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

  /** The keys whose stored entries do not matter. */
  KeySpans overwritten(KeySpan span) {
    KeySpans keys = new KeySpans();
    deleted.within(span).forEach(keys::add);
    span.in(changes)
        .forEach((key, change) -> {
          if (change.overwrites()) {
            keys.add(KeySpan.ofKey(key));
          }
        });
    return keys;
  }

  /**
   * Some of the first keys of a scan whose stored entries do not matter; empty if there is none.
   */
  KeySpan overwrittenHead(KeySpan span, boolean reverse) {
    NavigableMap<ByteString, Change> own = span.in(changes);
    Map.Entry<ByteString, Change> first = reverse ? own.lastEntry() : own.firstEntry();
    KeySpan range = deleted.head(span, reverse);
    return range.isEmpty() && first != null
        ? overwritten(KeySpan.ofKey(first.getKey())).head(span, reverse)
        : range;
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
      case INCREMENT -> {
        Mutation.Increment add = mutation.getIncrement();
        long sum = withValues && before.isPresent() ? sum(add, before.get()) : add.getDelta();
        byte[] value = Long.toString(sum).getBytes(StandardCharsets.US_ASCII);
        yield own(key, value, before.isPresent() ? left : add.getTtlMillis());
      }
      case DELETE, DELETE_RANGE, KIND_NOT_SET -> Optional.empty();
    };
  }

  private static Optional<KvEntry> own(ByteString key, byte[] value, long millisLeft) {
    return Optional.of(new KvEntry(key.toByteArray(), value, 0, millisLeft));
  }

  /** Fails where the commit would. */
  private static long sum(Mutation.Increment add, KvEntry counter) {
    String key = KeyText.show(add.getKey());
    try {
      long number = Long.parseLong(counter.valueText());
      if (!Long.toString(number).equals(counter.valueText())) {
        throw new NumberFormatException();
      }
      return Math.addExact(number, add.getDelta());
    } catch (NumberFormatException none) {
      throw new KvException.InvalidRequest(
          ErrorReason.NOT_A_NUMBER,
          "the transaction increments "
              + key
              + ", whose value is not a 64-bit decimal number such as 42 or -7: put one, or delete"
              + " the key",
          "key",
          false);
    } catch (ArithmeticException overflow) {
      throw new KvException.InvalidRequest(
          ErrorReason.COUNTER_OVERFLOW,
          "adding "
              + add.getDelta()
              + " to "
              + key
              + " would overflow: a counter holds -2^63 to 2^63-1",
          "delta",
          false);
    }
  }
}
