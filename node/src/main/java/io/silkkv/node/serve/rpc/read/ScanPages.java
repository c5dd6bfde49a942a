package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.net.request.RequestOptions;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.node.serve.rpc.read.PageRead.PageLimits;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.v1.ScanRequest;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Begins pages of scans: the part of the range that lies in one shard, until the page is full, its
 * time is over, the limit is reached or the shard ends. Thread-safe.
 */
public record ScanPages(RequestPathOptions options, LongSupplier nanoTime) {

  /**
   * A page from a view.
   *
   * @param release gives the view up; run when the page is closed, or cannot begin
   * @param millisLeft of a key, from when it expires
   */
  PageRead begin(
      ReadView view,
      Runnable release,
      LongUnaryOperator millisLeft,
      ScanRequest request,
      Shard shard) {
    boolean begun = false;
    try {
      Cursor cursor = view.haltingCursor(lowerBound(request, shard), upperBound(request, shard));
      PageRead page =
          new PageRead(request, shard, limits(request), nanoTime, release, cursor, millisLeft);
      begun = true;
      return page;
    } finally {
      if (!begun) {
        release.run();
      }
    }
  }

  private PageLimits limits(ScanRequest request) {
    long wanted = Integer.toUnsignedLong(request.getPageBytes());
    RequestOptions requests = options.requests();
    // Without separation a page has the thread until it is full.
    return new PageLimits(
        wanted == 0 ? options.pageBytes() : Math.min(wanted, options.maxPageBytes()),
        options.maxPageEntries(),
        options.maxPageTime().toNanos(),
        requests.separation() ? requests.scanBytes() : options.maxPageBytes(),
        requests.separation() ? requests.scanTime().toNanos() : options.maxPageTime().toNanos());
  }

  private static @Nullable Slice lowerBound(ScanRequest request, Shard shard) {
    ByteString lower =
        KeyOrder.compare(request.getStart(), shard.start()) < 0
            ? shard.start()
            : request.getStart();
    return lower.isEmpty() ? null : ByteStrings.slice(lower);
  }

  private static @Nullable Slice upperBound(ScanRequest request, Shard shard) {
    ByteString upper = end(request, shard);
    return upper == null ? null : ByteStrings.slice(upper);
  }

  /** Where the part of a request's range ends that lies in a shard; null for no bound. */
  static @Nullable ByteString end(ScanRequest request, Shard shard) {
    return KeyOrder.smallerEnd(request.getEnd(), shard.end());
  }
}
