package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.router.Limits;
import org.jspecify.annotations.Nullable;

/**
 * The keys from start to before end.
 *
 * <pre>
 * interval = start:key end:key      (an empty end is {@link #BEHIND_ALL_KEYS})
 * </pre>
 */
public record KeyInterval(Slice start, Slice end) {

  /** The end of an open range. It is long, so it is neither stored nor copied. */
  public static final Slice BEHIND_ALL_KEYS = Slice.wrap(Limits.BEHIND_ALL_KEYS.toByteArray());

  public KeyInterval {
    if (start.compareTo(end) >= 0) {
      throw new IllegalArgumentException("a range must end behind its start");
    }
  }

  /** The first key behind another. */
  public static Slice next(Slice key) {
    byte[] next = new byte[key.length() + 1];
    System.arraycopy(key.array(), key.offset(), next, 0, key.length());
    return Slice.wrap(next);
  }

  /** Its keys from one key to before another, if it has any. A null end cuts nothing. */
  public @Nullable KeyInterval within(Slice from, @Nullable Slice before) {
    Slice first = start.compareTo(from) >= 0 ? start : from;
    Slice behind = before == null || end.compareTo(before) <= 0 ? end : before;
    return first.compareTo(behind) < 0 ? new KeyInterval(first, behind) : null;
  }

  /** A copy with bytes of its own. */
  public KeyInterval copy() {
    return new KeyInterval(start.copy(), copyEnd(end));
  }

  /** Of its keys, as they are stored. */
  public long bytes() {
    return (long) start.length() + storedEnd(end).length();
  }

  public void encode(ByteWriter out) {
    out.bytes(start).bytes(storedEnd(end));
  }

  public static KeyInterval decode(ByteReader in) {
    Slice start = in.bytes();
    Slice end = readEnd(in);
    if (start.compareTo(end) >= 0) {
      throw in.corrupt("a range ends before its start");
    }
    return new KeyInterval(start, end);
  }

  static Slice copyEnd(Slice end) {
    return end.equals(BEHIND_ALL_KEYS) ? BEHIND_ALL_KEYS : end.copy();
  }

  static Slice storedEnd(Slice end) {
    return end.equals(BEHIND_ALL_KEYS) ? Slice.EMPTY : end;
  }

  static Slice readEnd(ByteReader in) {
    Slice end = in.bytes();
    return end.isEmpty() ? BEHIND_ALL_KEYS : end;
  }
}
