package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.v1.Mutation;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code start} (inclusive) to {@code end} (exclusive). A span without a bound ends
 * behind all keys, so that any two bounds compare.
 */
record KeySpan(ByteString start, ByteString end) {
  KeySpan {
    end = KeyOrder.compare(start, end) > 0 ? start : end;
  }

  /**
   * @param end null or empty for no bound
   */
  static KeySpan of(ByteString start, @Nullable ByteString end) {
    return new KeySpan(start, end == null || end.isEmpty() ? Limits.BEHIND_ALL_KEYS : end);
  }

  static KeySpan of(Mutation.DeleteRange range) {
    return of(range.getStart(), range.getEnd());
  }

  static KeySpan ofKey(ByteString key) {
    return new KeySpan(key, KeyOrder.next(key));
  }

  boolean isEmpty() {
    return start.equals(end);
  }

  /** The end as requests have it: empty for no bound. */
  ByteString wireEnd() {
    return end.equals(Limits.BEHIND_ALL_KEYS) ? ByteString.EMPTY : end;
  }

  /** The part that is left when a scan has come to a bound. */
  KeySpan beyond(ByteString bound, boolean reverse) {
    return reverse ? new KeySpan(start, bound) : new KeySpan(bound, end);
  }

  /** The part that a scan has passed when it has come to a bound. */
  KeySpan upTo(ByteString bound, boolean reverse) {
    return beyond(bound, !reverse);
  }

  /** The part that a scan passes before it takes a key. */
  KeySpan before(ByteString key, boolean reverse) {
    return upTo(reverse ? KeyOrder.next(key) : key, reverse);
  }

  /** The part that a scan has passed when it has taken a key. */
  KeySpan through(ByteString key, boolean reverse) {
    return upTo(reverse ? key : KeyOrder.next(key), reverse);
  }

  <V> NavigableMap<ByteString, V> in(NavigableMap<ByteString, V> keys) {
    return keys.subMap(start, true, end, false);
  }
}
