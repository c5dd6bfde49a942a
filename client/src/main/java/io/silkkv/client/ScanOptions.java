package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Which keys a scan visits, and how. Immutable: every method returns a changed copy, so a common
 * start can be shared.
 */
public final class ScanOptions {
  private static final ScanOptions ALL =
      new ScanOptions(
          new Bounds(ByteString.EMPTY, null, null), false, 0, false, 256 << 10, Snapshot.NONE);
  private static final int MAX_PAGE_BYTES = 4 << 20;

  private final Bounds bounds;
  private final boolean reverse;
  private final long limit;
  private final boolean keysOnly;
  private final int pageBytes;
  private final Snapshot snapshot;

  /** For how long a node keeps the state that a scan shows. */
  private enum Snapshot {
    NONE,
    WHILE_READ,
    UNTIL_CLOSED
  }

  /** The range that was asked for, and the token behind which the scan begins. */
  private record Bounds(ByteString start, @Nullable ByteString end, @Nullable PageToken after) {}

  private ScanOptions(
      Bounds bounds,
      boolean reverse,
      long limit,
      boolean keysOnly,
      int pageBytes,
      Snapshot snapshot) {
    this.bounds = bounds;
    this.reverse = reverse;
    this.limit = limit;
    this.keysOnly = keysOnly;
    this.pageBytes = pageBytes;
    this.snapshot = snapshot;
  }

  /** All keys, ascending. */
  public static ScanOptions all() {
    return ALL;
  }

  /** The keys that start with a prefix; an empty prefix means all keys. */
  public static ScanOptions prefix(byte[] prefix) {
    ByteString start = ByteString.copyFrom(prefix);
    return ALL.within(new Bounds(start, KeyOrder.endOfPrefix(start), null));
  }

  /** The keys that start with a prefix, given as UTF-8. */
  public static ScanOptions prefix(String prefix) {
    return prefix(prefix.getBytes(StandardCharsets.UTF_8));
  }

  /** The keys that have these parts first, and the key of just these parts. */
  public static ScanOptions prefix(Key prefix) {
    return prefix(prefix.bytes());
  }

  /**
   * The keys that extend a parent by a text that begins with {@code start}: {@code "2027"} finds
   * the part {@code "2027-01"}, with any further parts.
   */
  public static ScanOptions textPrefix(Key parent, String start) {
    byte[] whole = parent.and(start).bytes();
    byte[] first = Arrays.copyOf(whole, whole.length - KeyPart.END.length());
    // The empty text sorts before all others, and those after all parts of other types.
    return start.isEmpty() ? prefix(parent).from(first) : prefix(first);
  }

  /**
   * The keys from {@code start} (inclusive) to {@code end} (exclusive).
   *
   * @throws IllegalArgumentException for an empty bound, which would show keys beyond the range
   */
  public static ScanOptions range(byte[] start, byte[] end) {
    if (start.length == 0 || end.length == 0) {
      throw new IllegalArgumentException(
          "the "
              + (start.length == 0 ? "start" : "end")
              + " of a range is empty: for an open range, narrow all() or prefix(...) with from or to");
    }
    return ALL.from(start).to(end);
  }

  /** The keys from {@code start} (inclusive) to {@code end} (exclusive), given as UTF-8. */
  public static ScanOptions range(String start, String end) {
    return range(start.getBytes(StandardCharsets.UTF_8), end.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The keys from {@code start} (inclusive) to {@code end} (exclusive). The keys that extend either
   * sort right after it.
   */
  public static ScanOptions range(Key start, Key end) {
    return range(start.bytes(), end.bytes());
  }

  /**
   * Leaves out the keys before this one. It only narrows the range, so a cursor that is empty or
   * foreign never shows a key outside of a prefix.
   */
  public ScanOptions from(byte[] first) {
    ByteString bound = later(bounds.start(), ByteString.copyFrom(first));
    return within(new Bounds(bound, bounds.end(), bounds.after()));
  }

  /** Leaves out the keys before this one. */
  public ScanOptions from(Key first) {
    return from(first.bytes());
  }

  /** Leaves out this key and those after it. It only narrows; an empty key changes nothing. */
  public ScanOptions to(byte[] endExclusive) {
    ByteString bound = KeyOrder.smallerEnd(bounds.end(), ByteString.copyFrom(endExclusive));
    return within(new Bounds(bounds.start(), bound, bounds.after()));
  }

  /** Leaves out this key, those that extend it, and those after them. */
  public ScanOptions to(Key endExclusive) {
    return to(endExclusive.bytes());
  }

  /**
   * Goes on behind the page whose {@link KvPage#next} this is; null or empty text stands for the
   * first page. It replaces an earlier token. A token only narrows the range, so it may come from
   * anyone. The scan refuses one of the other direction, or whose page ended outside the range.
   *
   * @throws KvException.InvalidRequest when the text is no token, or a damaged one
   */
  public ScanOptions after(@Nullable String token) {
    PageToken after = token == null || token.isEmpty() ? null : PageToken.parse(token);
    return within(new Bounds(bounds.start(), bounds.end(), after));
  }

  /**
   * The token that goes on behind a key of this scan, as if a page had ended with it. Use it for
   * pages that you cut yourself, as in a transaction.
   */
  public String tokenAfter(byte[] key) {
    return new PageToken(ByteString.copyFrom(key), reverse).text();
  }

  /** See {@link #tokenAfter(byte[])}. */
  public String tokenAfter(Key key) {
    return tokenAfter(key.bytes());
  }

  private ScanOptions within(Bounds other) {
    return new ScanOptions(other, reverse, limit, keysOnly, pageBytes, snapshot);
  }

  /** From the end towards the start. */
  public ScanOptions reversed() {
    return new ScanOptions(bounds, true, limit, keysOnly, pageBytes, snapshot);
  }

  /** At most this many entries; 0 is no limit. */
  public ScanOptions limit(long entries) {
    if (entries < 0) {
      throw new IllegalArgumentException(
          "a scan's limit must be 0 (none) or more but is " + entries);
    }
    return new ScanOptions(bounds, reverse, entries, keysOnly, pageBytes, snapshot);
  }

  /** Without values. */
  public ScanOptions keysOnly() {
    return new ScanOptions(bounds, reverse, limit, true, pageBytes, snapshot);
  }

  /**
   * Soft size of a page in bytes, from 1 KiB to 4 MiB; default 256 KiB. Nodes cap a page at 1 MiB,
   * so a larger size has the same effect as that.
   */
  public ScanOptions pageBytes(int bytes) {
    if (bytes < 1 << 10 || bytes > MAX_PAGE_BYTES) {
      throw new IllegalArgumentException(
          "a scan's page must have 1024 to " + MAX_PAGE_BYTES + " bytes but has " + bytes);
    }
    return new ScanOptions(bounds, reverse, limit, keysOnly, bytes, snapshot);
  }

  /**
   * All pages show one moment, in any shards, as a {@link KvView} does; without it any two keys may
   * be of different moments. The nodes keep that state while the scan goes on; when the application
   * takes no entry for about the lease (30 s unless the node is told otherwise), or very much is
   * written meanwhile, it fails with {@link KvException.ViewExpired}. Close such a scan when you
   * stop before its end.
   */
  public ScanOptions snapshot() {
    return new ScanOptions(bounds, reverse, limit, keysOnly, pageBytes, Snapshot.WHILE_READ);
  }

  /**
   * Like {@link #snapshot}, for a reader that may pause for any time. The client renews the lease
   * until the scan ends or is closed, so a forgotten scan holds its snapshot as long as the client
   * is open.
   */
  public ScanOptions snapshotUntilClosed() {
    return new ScanOptions(bounds, reverse, limit, keysOnly, pageBytes, Snapshot.UNTIL_CLOSED);
  }

  /** Refuses a token that is not of this scan. */
  void checkToken() {
    PageToken after = bounds.after();
    if (after != null && after.reverse() != reverse) {
      throw PageToken.refused("is of a scan in the other direction");
    }
    if (after != null && !KeyOrder.inRange(after.last(), bounds.start(), bounds.end())) {
      throw PageToken.refused("is of another range");
    }
  }

  ByteString start() {
    PageToken after = bounds.after();
    return after == null || reverse
        ? bounds.start()
        : later(bounds.start(), KeyOrder.next(after.last()));
  }

  private static ByteString later(ByteString one, ByteString other) {
    return KeyOrder.compare(one, other) > 0 ? one : other;
  }

  @Nullable ByteString end() {
    PageToken after = bounds.after();
    return after == null || !reverse
        ? bounds.end()
        : KeyOrder.smallerEnd(bounds.end(), after.last());
  }

  boolean isReverse() {
    return reverse;
  }

  long limit() {
    return limit;
  }

  boolean isKeysOnly() {
    return keysOnly;
  }

  int pageBytes() {
    return pageBytes;
  }

  boolean isSnapshot() {
    return snapshot != Snapshot.NONE;
  }

  boolean isKeptUntilClosed() {
    return snapshot == Snapshot.UNTIL_CLOSED;
  }
}
