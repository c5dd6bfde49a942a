package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Which keys a scan visits, and how. Immutable: every method returns a changed copy, so a common
 * start can be shared.
 */
public final class ScanOptions {
  private static final ScanOptions ALL =
      new ScanOptions(ByteString.EMPTY, null, false, 0, false, 256 << 10, Snapshot.NONE);
  private static final int MAX_PAGE_BYTES = 4 << 20;

  private final ByteString start;
  private final @Nullable ByteString end;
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

  private ScanOptions(
      ByteString start,
      @Nullable ByteString end,
      boolean reverse,
      long limit,
      boolean keysOnly,
      int pageBytes,
      Snapshot snapshot) {
    this.start = start;
    this.end = end;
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
    return new ScanOptions(
        start, KeyOrder.endOfPrefix(start), false, 0, false, ALL.pageBytes, Snapshot.NONE);
  }

  /** The keys that start with a prefix, given as UTF-8. */
  public static ScanOptions prefix(String prefix) {
    return prefix(prefix.getBytes(StandardCharsets.UTF_8));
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
   * Leaves out the keys before this one. It only narrows the range, so a cursor that is empty or
   * foreign never shows a key outside of a prefix.
   */
  public ScanOptions from(byte[] first) {
    ByteString given = ByteString.copyFrom(first);
    ByteString bound = KeyOrder.compare(given, start) > 0 ? given : start;
    return new ScanOptions(bound, end, reverse, limit, keysOnly, pageBytes, snapshot);
  }

  /** Leaves out this key and those after it. It only narrows; an empty key changes nothing. */
  public ScanOptions to(byte[] endExclusive) {
    ByteString bound = KeyOrder.smallerEnd(end, ByteString.copyFrom(endExclusive));
    return new ScanOptions(start, bound, reverse, limit, keysOnly, pageBytes, snapshot);
  }

  /** From the end towards the start. */
  public ScanOptions reversed() {
    return new ScanOptions(start, end, true, limit, keysOnly, pageBytes, snapshot);
  }

  /** At most this many entries; 0 is no limit. */
  public ScanOptions limit(long entries) {
    if (entries < 0) {
      throw new IllegalArgumentException(
          "a scan's limit must be 0 (none) or more but is " + entries);
    }
    return new ScanOptions(start, end, reverse, entries, keysOnly, pageBytes, snapshot);
  }

  /** Without values. */
  public ScanOptions keysOnly() {
    return new ScanOptions(start, end, reverse, limit, true, pageBytes, snapshot);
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
    return new ScanOptions(start, end, reverse, limit, keysOnly, bytes, snapshot);
  }

  /**
   * All pages show one state of each shard, that of the scan's first page there; without it each
   * page shows the state of its own moment. The node keeps that state while the scan goes on; when
   * the application takes no entry for about the lease (30 s unless the node is told otherwise), or
   * very much is written meanwhile, it fails with {@link KvException.ViewExpired}. Close such a
   * scan when you stop before its end.
   */
  public ScanOptions snapshot() {
    return new ScanOptions(start, end, reverse, limit, keysOnly, pageBytes, Snapshot.WHILE_READ);
  }

  /**
   * Like {@link #snapshot}, for a reader that may pause for any time. The client renews the lease
   * until the scan ends or is closed, so a forgotten scan holds its snapshot as long as the client
   * is open.
   */
  public ScanOptions snapshotUntilClosed() {
    return new ScanOptions(start, end, reverse, limit, keysOnly, pageBytes, Snapshot.UNTIL_CLOSED);
  }

  ByteString start() {
    return start;
  }

  @Nullable ByteString end() {
    return end;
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
