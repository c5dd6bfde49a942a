package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.ReadView;
import io.silkkv.node.serve.pin.PinnedState;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.view.SliceRanges;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamReply;
import org.jspecify.annotations.Nullable;

/**
 * Answers one page of a scan. A page never crosses a shard's edge; it is read from a view that
 * lives no longer than the page, or from one that stays pinned for the pages that follow ({@link
 * PinnedScans}). A snapshot scan for which one pin will not do goes to {@link ViewPath}.
 * Thread-safe.
 */
public final class ScanPath {
  private final Limits limits;
  private final ShardLocator locator;
  private final ReadSites reads;
  private final QueuedPage.Shared pages;
  private final PinnedViews views;
  private final ViewPath viewPath;
  private final String nodeId;
  private final PinnedScans pinned;

  public ScanPath(
      Limits limits,
      ReadSites reads,
      CallWork work,
      ScanPages pages,
      PinnedViews views,
      ViewPath viewPath,
      Forwarder forwarder) {
    this.limits = limits;
    this.locator = work.locator();
    this.viewPath = viewPath;
    this.reads = reads;
    this.pages = new QueuedPage.Shared(work, pages);
    this.views = views;
    this.nodeId = forwarder.nodeId();
    this.pinned = new PinnedScans(this.pages, views, viewPath, forwarder);
  }

  public void page(PendingCall call) {
    ScanRequest request = call.call().getScan();
    ErrorDetail fault = limits.check(request);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    if (request.hasView()) {
      pinned.page(call, request);
      return;
    }
    if (request.getOpenView()) {
      viewPath.openWith(call);
      return;
    }
    if (PinnedScans.isEmpty(request)) {
      PinnedScans.answerEmpty(call);
      return;
    }
    ShardMap map = locator.map();
    boolean reverse = request.getReverse();
    Shard shard = reverse ? map.findBefore(request.getEnd()) : map.find(request.getStart());
    // Any key of the range in that shard stands for the page when the caller's routing is checked.
    ByteString inShard =
        reverse && KeyOrder.compare(request.getStart(), shard.start()) < 0
            ? shard.start()
            : request.getStart();
    if (!locator.fits(call, map, shard, inShard)) {
      return;
    }
    if (request.getPin() && request.getLimit() == 0) {
      pinAll(call, shard);
    } else {
      reads.whenPageReadable(
          call, shard, (site, free) -> firstPage(call, site, shard, free).submit());
    }
  }

  /** Gives up a view that is no longer read. */
  public void release(PendingCall call) {
    pinned.release(call);
  }

  /**
   * @param free the part of the shard that the scan passes before a locked key
   */
  private QueuedPage firstPage(PendingCall call, ReadSite site, Shard shard, Shard free) {
    if (!call.call().getScan().getPin()) {
      return new PassingPage(call, site, free);
    }
    return free.equals(shard) && isWithin(call, shard)
        ? new PinningPage(call, site, shard)
        : new OnlyPage(call, site, shard, free);
  }

  /** Begins a snapshot scan that may need all of its range. */
  private void pinAll(PendingCall call, Shard first) {
    if (isWithin(call, first)) {
      reads.whenReadable(call, first, site -> new PinningPage(call, site, first).submit());
    } else {
      viewPath.beginScan(call);
    }
  }

  private static boolean isWithin(PendingCall call, Shard shard) {
    return SliceRanges.of(shard).encloses(SliceRanges.of(call.call().getScan()));
  }

  /**
   * Whether a state that was pinned just now shows one moment. A commit that holds locks in it may
   * be missing, beside a write that followed it: the scan has not waited for later locks, nor a
   * stale one for young ones.
   */
  private boolean lacksNoCommit(PendingCall call, ReadSite site, Shard shard, ReadView view) {
    Replica replica = site.replica();
    var range = SliceRanges.of(shard).intersection(SliceRanges.of(call.call().getScan()));
    return PinPath.locksOn(replica, SliceRanges.setOf(range)).isEmpty()
        && replica.engine().applied().sequence() == view.sequence();
  }

  /**
   * Whether a page may show the state that was pinned for it just now, however long it takes to
   * read it. If not, the call is answered or retried.
   */
  private boolean mayShow(PendingCall call, ReadSite site, Shard shard) {
    if (site.lostBefore(ScanPages.end(call.call().getScan(), shard))
        || site.overtaken(() -> ReadLocks.keysRead(call.call(), shard))) {
      locator.moved(call, shard.shardId());
      return false;
    }
    if (site.tooOld()) {
      locator.notServed(
          call, shard.shardId(), CallErrors.tooStale(shard.shardId(), "the page waited long"));
      return false;
    }
    return true;
  }

  /** The read of a first page; null if it is closed, and the call goes another way. */
  private @Nullable PageRead checked(
      PendingCall call, ReadSite site, Shard shard, ReadView view, PageRead read) {
    boolean whole;
    try {
      whole = !call.call().getScan().getPin() || lacksNoCommit(call, site, shard, view);
    } catch (RuntimeException e) {
      read.close();
      throw e;
    }
    if (!whole) {
      read.close();
      viewPath.beginScan(call);
      return null;
    }
    if (!mayShow(call, site, shard)) {
      read.close();
      return null;
    }
    return read;
  }

  /** A page with a view of its own. */
  private class PassingPage extends QueuedPage {
    private final ReadSite site;
    private final Shard shard;

    PassingPage(PendingCall call, ReadSite site, Shard shard) {
      super(call, pages);
      this.site = site;
      this.shard = shard;
    }

    @Override
    long shardId() {
      return shard.shardId();
    }

    @Override
    @Nullable PageRead begin() {
      ReadView view = site.replica().engine().view();
      PageRead read =
          open(site.replica(), shard, view, view::close, end -> site.millisLeft(call, end));
      return checked(call, site, shard, view, read);
    }

    @Override
    void answer(ScanPage page) {
      close();
      call.answer(StreamReply.newBuilder().setScan(page));
    }
  }

  /**
   * The page of a snapshot scan that has a locked key or another shard ahead. It counts only if it
   * reaches the scan's limit, and saves the scan its pins then.
   */
  private final class OnlyPage extends PassingPage {
    private final Shard whole;

    OnlyPage(PendingCall call, ReadSite site, Shard whole, Shard free) {
      super(call, site, free);
      this.whole = whole;
    }

    @Override
    void answer(ScanPage page) {
      if (page.getMore()) {
        close();
        pinAll(call, whole);
      } else {
        super.answer(page);
      }
    }
  }

  /** The first page of a view. */
  private final class PinningPage extends PageOfView {
    private final ReadSite site;
    private final Shard shard;

    PinningPage(PendingCall call, ReadSite site, Shard shard) {
      // Until the page is answered, nobody knows the view.
      super(call, pages, views, nodeId, false);
      this.site = site;
      this.shard = shard;
    }

    @Override
    long shardId() {
      return shard.shardId();
    }

    @Override
    @Nullable PageRead begin() {
      PinnedState pin = new PinnedState(site.replica(), shard, null);
      if (!views.keep(pin, call.owner(), call.header().getUser())) {
        call.fail(CallErrors.tooManyViews());
        return null;
      }
      PageRead read = begin(pin, expiresAt -> site.millisLeft(call, expiresAt));
      return checked(call, site, shard, pin.view(), read);
    }
  }
}
