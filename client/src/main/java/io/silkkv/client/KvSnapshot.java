package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Some ranges at one moment, for as long as it is open. Any number of threads may read it in
 * parallel, and nothing runs again. Reads fail with {@link KvException.ViewExpired} once a node
 * that keeps it is lost, or clients have written more than the setting {@code views.held-bytes}.
 * Close it, because the nodes keep old values for it. Thread-safe.
 */
public final class KvSnapshot implements AutoCloseable {
  private final ViewRun run;

  /** Ascending, and no two overlap. */
  private final List<KeyRange> ranges;

  private KvSnapshot(ViewRun run, List<KeyRange> ranges) {
    this.run = run;
    this.ranges = ranges;
  }

  static CompletableFuture<KvSnapshot> open(ViewRun run, List<ScanOptions> wanted, Waiting way) {
    KeySpans spans = new KeySpans();
    for (ScanOptions range : wanted) {
      Requests.check(range);
      spans.add(KeySpan.of(range.start(), range.end()));
    }
    List<KeyRange> ranges =
        spans.all().stream()
            .map(
                span -> KeyRange.newBuilder().setStart(span.start()).setEnd(span.wireEnd()).build())
            .toList();
    KvSnapshot snapshot = new KvSnapshot(run, ranges);
    CompletableFuture<KvSnapshot> opened = run.open(ranges, way).thenApply(view -> snapshot);
    // The application may give up before it gets the snapshot.
    var _ =
        opened.whenComplete((handed, failure) -> {
          if (failure != null) {
            run.release();
          }
        });
    return opened;
  }

  /** Its gets, scans and counts. A key outside of its ranges is an invalid request. */
  public KvView view() {
    return new KvView(run);
  }

  /** The entries of a range, read page by page as the stream is consumed. */
  public Stream<KvEntry> stream(ScanOptions options) {
    return new ViewReads(run).stream(options);
  }

  /**
   * Cuts its ranges into parts of about equal size, for as many threads. The parts are in order,
   * and cover each key once. None spans two ranges, so there may be more than were asked for, and
   * fewer if there is little data.
   *
   * @param parts from 1 to 256
   */
  public List<ScanOptions> split(int parts) {
    Requests.checkParts(parts);
    long[] sizes =
        ranges.stream()
            .mapToLong(range -> ranges.size() == 1 ? 1 : estimate(range, 1).getBytes())
            .toArray();
    double perByte = (double) parts / Math.max(1, Arrays.stream(sizes).sum());
    List<ScanOptions> all = new ArrayList<>();
    for (int i = 0; i < sizes.length; i++) {
      KeyRange range = ranges.get(i);
      int share = (int) Math.round(sizes[i] * perByte);
      ScanOptions rest =
          ScanOptions.all().from(range.getStart().toByteArray()).to(range.getEnd().toByteArray());
      for (ByteString point :
          share < 2 ? List.<ByteString>of() : estimate(range, share).getSplitPointsList()) {
        all.add(rest.to(point.toByteArray()));
        rest = rest.from(point.toByteArray());
      }
      all.add(rest);
    }
    return all;
  }

  private EstimateResponse estimate(KeyRange range, int parts) {
    return run.core().call(Requests.estimate(range, parts, found -> found, run.deadline()));
  }

  /** Lets the nodes know, without waiting for them. Idempotent. */
  @Override
  public void close() {
    run.release();
  }
}
