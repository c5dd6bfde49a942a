package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/**
 * The view of a snapshot scan. A scan cannot run again, so all that it may read is valid before its
 * first page. With a small limit, that is only the shards in which it reaches the limit.
 */
final class ScanView extends View {
  /** A larger limit would take too long to count up to. */
  private static final long COUNTED_KEYS = 10_000;

  private static final int GROWTH = 4;
  private static final int FIRST_PAGE_TRIES = 3;

  ScanView(PinCalls node, long openedNanos) {
    super(node, openedNanos);
  }

  CompletableFuture<ScanPage> firstPage(Pins pins, ScanRequest scan) {
    return firstPage(pins, scan, FIRST_PAGE_TRIES);
  }

  private CompletableFuture<ScanPage> firstPage(Pins pins, ScanRequest scan, int tries) {
    boolean small = scan.getLimit() > 0 && scan.getLimit() <= COUNTED_KEYS;
    return open(pins, scan, small ? 1 : Integer.MAX_VALUE)
        .thenCompose(opened -> pins.page(opened, scan, ageNanos()))
        .exceptionallyCompose(failure ->
            tries > 1 && isOfThePin(failure)
                ? firstPage(pins, scan, tries - 1)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<PinnedMoment> open(Pins pins, ScanRequest scan, int shards) {
    Range<Slice> head = SliceRanges.head(pins.map(), scan, shards);
    RangeSet<Slice> keys = SliceRanges.setOf(head);
    return new ViewOpening(pins, keys, keys, id(), /* strict= */ true)
        .run()
        .thenCompose(opened -> {
          replace(opened);
          if (head.equals(SliceRanges.of(scan))) {
            return CompletableFuture.completedFuture(opened);
          }
          ScanRequest.Builder count =
              scan.toBuilder()
                  .setCount(true)
                  .setStart(SliceRanges.start(head))
                  .setEnd(SliceRanges.end(head));
          return reachesLimit(pins, count.build())
              .thenCompose(enough ->
                  enough
                      ? CompletableFuture.completedFuture(opened)
                      : open(pins, scan, shards * GROWTH));
        });
  }

  private CompletableFuture<Boolean> reachesLimit(Pins pins, ScanRequest count) {
    return pins.page(moment(), count, 0)
        .thenCompose(page ->
            page.getMore()
                ? reachesLimit(pins, ViewPath.rest(count, page).build())
                : CompletableFuture.completedFuture(page.getCount() == count.getLimit()));
  }

  @Override
  CompletableFuture<ScanPage> page(Pins pins, ScanRequest scan) {
    PinnedMoment left = dropPassed(scan);
    if (!left.begins(scan)) {
      throw outside();
    }
    return pins.page(left, scan, 0)
        .thenApply(page -> {
          if (!left.shows(SliceRanges.setOf(left.stretch(scan, page)))) {
            throw outside();
          }
          return page;
        });
  }

  @Override
  CompletableFuture<BatchGetResponse> values(Pins pins, long named, List<ByteString> keys) {
    throw new CallRefusedException(
        CallErrors.badField("view", "it is that of a snapshot scan; get one from OpenView"));
  }

  private static CallRefusedException outside() {
    return new CallRefusedException(
        CallErrors.badField("view", "the range lies outside of what the snapshot scan has left"));
  }

  /** Releases the pins that the scan has left behind, which would keep old versions for nothing. */
  private synchronized PinnedMoment dropPassed(ScanRequest scan) {
    RangeSet<Slice> ahead =
        SliceRanges.setOf(
            scan.getReverse()
                ? SliceRanges.of(ByteString.EMPTY, scan.getEnd())
                : SliceRanges.of(scan.getStart(), null));
    NavigableMap<Slice, Pin> pins = moment().byStart();
    List<Pin> passed = new ArrayList<>();
    for (Pin pin : (scan.getReverse() ? pins.descendingMap() : pins).values()) {
      if (ahead.intersects(pin.range())) {
        break;
      }
      passed.add(pin);
    }
    if (!passed.isEmpty()) {
      narrow(moment().beyond(passed.getLast(), scan.getReverse()));
      node.release(passed);
    }
    return moment();
  }
}
