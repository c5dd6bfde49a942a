package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Entry;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One page of a scan: entries of one shard. Each attempt asks for the part of the range that lies
 * in the shard where the scan stands by the map of that moment, so a scan goes on over splits and
 * changes of leaders. A snapshot is of the whole range, so it is asked for as that.
 */
final class ScanPageOperation extends Operation<ScanPageOperation.Page> {
  private final ScanOptions options;
  private final ByteString start;
  private final @Nullable ByteString end;
  private final long limit;
  private final @Nullable PinnedView view;
  private boolean counts;
  private ByteString askedStart;
  private @Nullable ByteString askedEnd;

  /**
   * What a page brings.
   *
   * @param entries in the order of the scan
   * @param next where the scan goes on; null when it is at its end
   * @param view what the next page reads; null when it reads the newest state
   * @param keys how many it covers, as entries or counted
   * @param leaseMillis how long the node keeps the view without a call
   * @param sequence whatever is written later in its range gets a higher version; empty from a node
   *     that cannot check that
   */
  record Page(
      List<KvEntry> entries,
      long keys,
      @Nullable Range next,
      @Nullable PinnedView view,
      int leaseMillis,
      OptionalLong sequence) {}

  /** What is left to scan; a null end is no bound. */
  record Range(ByteString start, @Nullable ByteString end) {}

  /**
   * @param range empty only to renew the lease of the view
   * @param limit most entries; 0 is no limit
   * @param view what the page before left for this one; null when it left nothing
   */
  ScanPageOperation(
      ScanOptions options, Range range, long limit, @Nullable PinnedView view, long deadlineNanos) {
    super(deadlineNanos, options.pageBytes());
    this.options = options;
    this.start = range.start();
    this.end = range.end();
    this.limit = limit;
    this.view = view;
    this.askedStart = start;
    this.askedEnd = end;
  }

  /** Before the start: the node is to count the keys instead of sending them. */
  ScanPageOperation counting() {
    counts = true;
    return this;
  }

  @Override
  Shard target(ShardMap map) {
    Shard shard = options.isReverse() ? map.findBefore(end) : map.find(start);
    if (view == null && !options.isSnapshot()) {
      askedStart = KeyOrder.compare(shard.start(), start) > 0 ? shard.start() : start;
      askedEnd = KeyOrder.smallerEnd(shard.end(), end);
    }
    return shard;
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    ScanRequest.Builder request =
        ScanRequest.newBuilder()
            .setHeader(header)
            .setStart(askedStart)
            .setReverse(options.isReverse())
            .setLimit(limit)
            .setKeysOnly(counts || options.isKeysOnly())
            .setCount(counts)
            .setPageBytes(options.pageBytes())
            .setPin(options.isSnapshot());
    if (view != null) {
      request.setView(view);
    }
    if (askedEnd != null) {
      request.setEnd(askedEnd);
    }
    call.setScan(request);
  }

  /** A page must move on: asking for the same one again and again would never end. */
  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasScan()
        && (!reply.getScan().getMore() || movesOn(reply.getScan().getResumeKey()));
  }

  @Override
  Page decode(StreamReply reply) {
    ScanPage page = reply.getScan();
    List<KvEntry> entries = new ArrayList<>(page.getEntriesCount());
    for (Entry entry : page.getEntriesList()) {
      entries.add(
          new KvEntry(
              entry.getKey().toByteArray(),
              entry.getValue().toByteArray(),
              entry.getVersion(),
              entry.getMillisLeft()));
    }
    return new Page(
        entries,
        entries.size() + page.getCount(),
        page.getMore() ? after(page.getResumeKey()) : afterShard(),
        page.hasView() ? page.getView() : null,
        page.getLeaseMillis(),
        page.hasSequence() ? OptionalLong.of(page.getSequence()) : OptionalLong.empty());
  }

  /** A view shows its keys as they were, whatever became of their shards. */
  @Override
  boolean namesShard() {
    return view == null;
  }

  @Override
  @Nullable String wantedNode() {
    return view == null ? null : view.getNodeId();
  }

  @Override
  String name() {
    return "scan";
  }

  private boolean movesOn(ByteString resumeKey) {
    return options.isReverse()
        ? !resumeKey.isEmpty()
            && KeyOrder.isBefore(resumeKey, askedEnd)
            && KeyOrder.compare(resumeKey, askedStart) >= 0
        : KeyOrder.compare(resumeKey, askedStart) > 0;
  }

  private @Nullable Range after(ByteString resumeKey) {
    return options.isReverse() ? nonEmpty(start, resumeKey) : nonEmpty(resumeKey, end);
  }

  private @Nullable Range afterShard() {
    if (options.isReverse()) {
      return askedStart.isEmpty() ? null : nonEmpty(start, askedStart);
    }
    return askedEnd == null ? null : nonEmpty(askedEnd, end);
  }

  /** The range, or null when no key can be in it. */
  static @Nullable Range nonEmpty(ByteString start, @Nullable ByteString end) {
    return KeyOrder.isBefore(start, end) ? new Range(start, end) : null;
  }
}
