package io.silkkv.node.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.node.request.QueuedRequest.Next;
import io.silkkv.node.request.RequestClass;
import io.silkkv.node.rpc.call.Failures;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.node.rpc.route.Forwarder;
import io.silkkv.node.rpc.route.ShardLocator;
import io.silkkv.node.rpc.view.Ranges;
import io.silkkv.node.rpc.view.ViewPath;
import io.silkkv.node.rpc.wait.CallWork;
import io.silkkv.node.view.Leased;
import io.silkkv.node.view.Pinned;
import io.silkkv.node.view.PinnedViews;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.Semaphore;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Answers one page of a scan. A page never crosses a shard's edge; it is read by the workers for
 * DISK_READ, in stretches between which it waits for its next turn, from a view that lives no
 * longer than the page, or from one that stays pinned for the pages that follow. A snapshot scan
 * for which one pin will not do goes to {@link ViewPath}. Thread-safe.
 */
public final class ScanPath {
  private static final int PAUSED_PER_WORKER = 4;

  private final Limits limits;
  private final ShardLocator locator;
  private final ReadSites reads;
  private final CallWork work;
  private final ScanPages pages;
  private final PinnedViews views;
  private final ViewPath wide;
  private final Forwarder forwarder;

  /**
   * A page keeps its cursor between turns, with blocks and read-ahead buffers. A page that gets no
   * permit for that ends with its first turn.
   */
  private final Semaphore pauses;

  public ScanPath(
      Limits limits,
      ReadSites reads,
      CallWork work,
      ScanPages pages,
      PinnedViews views,
      ViewPath wide,
      Forwarder forwarder) {
    this.limits = limits;
    this.locator = work.locator();
    this.wide = wide;
    this.reads = reads;
    this.work = work;
    this.pages = pages;
    this.views = views;
    this.forwarder = forwarder;
    this.pauses = new Semaphore(PAUSED_PER_WORKER * work.queues().options().diskReadWorkers());
  }

  public void page(PendingCall call) {
    ScanRequest request = call.call().getScan();
    ErrorDetail fault = limits.check(request);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    if (request.hasView()) {
      pageOfView(call, request);
      return;
    }
    if (isEmpty(request)) {
      answerEmpty(call);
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
          call, shard, (site, free) -> submit(call, firstPage(call, site, shard, free)));
    }
  }

  /**
   * @param free the part of the shard that the scan passes before a locked key
   */
  private Page firstPage(PendingCall call, ReadSite site, Shard shard, Shard free) {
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
      reads.whenReadable(call, first, site -> submit(call, new PinningPage(call, site, first)));
    } else {
      wide.beginScan(call);
    }
  }

  private static boolean isWithin(PendingCall call, Shard shard) {
    return Ranges.of(shard).encloses(Ranges.of(call.call().getScan()));
  }

  /**
   * Whether a state that was pinned just now has all commits that are acknowledged. One that has
   * locked its keys since the scan began to wait may be missing, beside a write that followed it.
   */
  private boolean lacksNoCommit(PendingCall call, ReadSite site, Shard shard, ReadView view) {
    if (site.maxAge() != null || !FeatureLevel.isCurrent(locator.map())) {
      return true;
    }
    Replica replica = site.replica();
    var range = Ranges.of(shard).intersection(Ranges.of(call.call().getScan()));
    return PinPath.locksOn(replica, Ranges.setOf(range)).isEmpty()
        && replica.engine().applied().sequence() == view.sequence();
  }

  private void submit(PendingCall call, Page page) {
    work.submit(
        call, page.shardId(), RequestClass.DISK_READ, call.call().getSerializedSize(), page);
  }

  /** A page from a view that an earlier page pinned, here or elsewhere. */
  private void pageOfView(PendingCall call, ScanRequest request) {
    PinnedView named = request.getView();
    if (!forwarder.isHere(named.getNodeId())) {
      forwarder.forwardTo(call, named.getNodeId());
      return;
    }
    Leased taken = views.take(named.getId());
    if (isEmpty(request)) {
      // This is how a slow reader renews the lease.
      if (taken != null) {
        views.giveBack(taken);
      }
      answerEmpty(call);
    } else if (taken == null) {
      call.fail(Failures.viewExpired(views.leaseMillis()));
    } else if (!(taken instanceof Pinned pin)) {
      wide.read(call, taken);
    } else if (isOutside(request, pin.shard())) {
      views.giveBack(pin);
      call.fail(
          Failures.badField(
              "view", "the range begins outside of the shard that the view is a state of"));
    } else {
      submit(call, new PinnedPage(call, pin));
    }
  }

  private static boolean isEmpty(ScanRequest request) {
    return !KeyOrder.isBefore(request.getStart(), request.getEnd());
  }

  private static void answerEmpty(PendingCall call) {
    call.answer(StreamReply.newBuilder().setScan(ScanPage.getDefaultInstance()));
  }

  private static boolean isOutside(ScanRequest request, Shard shard) {
    if (request.getReverse()) {
      ByteString end = shard.end();
      boolean beyond =
          end != null
              && (request.getEnd().isEmpty() || KeyOrder.compare(request.getEnd(), end) > 0);
      return beyond || !KeyOrder.isBefore(shard.start(), request.getEnd());
    }
    return KeyOrder.compare(request.getStart(), shard.start()) < 0
        || !KeyOrder.isBefore(request.getStart(), shard.end());
  }

  /** Gives up a view that is no longer read. */
  public void release(PendingCall call) {
    PinnedView named = call.call().getReleaseView().getView();
    if (!forwarder.isHere(named.getNodeId())) {
      forwarder.forwardTo(call, named.getNodeId());
      return;
    }
    views.release(named.getId());
    call.answer(StreamReply.newBuilder().setReleaseView(ReleaseViewResponse.getDefaultInstance()));
  }

  /**
   * Whether a page may show the state that was pinned for it just now, however long it takes to
   * read it. If not, the call is answered or retried.
   */
  private boolean mayShow(PendingCall call, ReadSite site, Shard shard) {
    if (site.lostBefore(ScanPages.end(call.call().getScan(), shard))) {
      locator.moved(call, shard.shardId());
      return false;
    }
    if (site.tooOld()) {
      locator.notServed(
          call, shard.shardId(), Failures.tooStale(shard.shardId(), "the page waited long"));
      return false;
    }
    return true;
  }

  /** The page tells its sequence only if the shard can check a condition on it. */
  private PageRead open(
      PendingCall call,
      Replica replica,
      Shard shard,
      ReadView view,
      Runnable release,
      LongUnaryOperator millisLeft) {
    PageRead read = pages.begin(view, release, millisLeft, call.call().getScan(), shard);
    if (FeatureLevel.isCurrent(locator.map()) && replica.engine().keepsVersions()) {
      read.tellSequence(view.sequence());
    }
    return read;
  }

  /** The read of a first page; null if it is closed, and the call goes another way. */
  private @Nullable PageRead checked(
      PendingCall call, ReadSite site, Shard shard, ReadView view, PageRead read) {
    boolean whole = false;
    try {
      whole = !call.call().getScan().getPin() || lacksNoCommit(call, site, shard, view);
    } finally {
      if (!whole) {
        read.close();
      }
    }
    if (!whole) {
      wide.beginScan(call);
      return null;
    } else if (!mayShow(call, site, shard)) {
      read.close();
      return null;
    }
    return read;
  }

  /** A page on its way through the queue, turn by turn. */
  private abstract class Page implements CallWork.Turns {
    final PendingCall call;

    /** What is read so far; null before the first turn and after the last. */
    private @Nullable PageRead read;

    private boolean mayPause;

    Page(PendingCall call) {
      this.call = call;
    }

    abstract long shardId();

    /** Begins to read; null when it cannot, and the call is answered or retried. */
    abstract @Nullable PageRead begin();

    /** Answers with a page that is read. */
    abstract void answer(ScanPage page);

    @Override
    public Next turn() {
      PageRead open = read;
      if (open == null) {
        open = begin();
        if (open == null) {
          return Next.DONE;
        }
        read = open;
        open.waitWithin(call.deadlineNanos());
        // Capped, so that a scan alone always gets through.
        call.reserveValues(Math.min(open.cursorFootprint(), call.account().pool().limit() / 2));
      }
      long before = open.footprint();
      ScanPage page = open.readOn();
      call.reserveValues(open.footprint() - before);
      if (page == null && (mayPause || pauses.tryAcquire())) {
        mayPause = true;
        return Next.LATER;
      }
      answer(page == null ? open.endHere() : page);
      return Next.DONE;
    }

    @Override
    public void close() {
      PageRead open = read;
      read = null;
      if (mayPause) {
        mayPause = false;
        pauses.release();
      }
      if (open != null) {
        open.close();
      }
    }
  }

  /** A page with a view of its own. */
  private class PassingPage extends Page {
    private final ReadSite site;
    private final Shard shard;

    PassingPage(PendingCall call, ReadSite site, Shard shard) {
      super(call);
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
          open(call, site.replica(), shard, view, view::close, end -> site.millisLeft(call, end));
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

  /** A page of a view that other pages may follow. */
  private abstract class PageOfView extends Page {
    private @Nullable Pinned pin;

    /** Whether the view stays when this page ends, however it does. */
    private boolean keep;

    PageOfView(PendingCall call, boolean keep) {
      super(call);
      this.keep = keep;
    }

    final PageRead begin(Pinned taken, LongUnaryOperator millisLeft) {
      pin = taken;
      return open(call, taken.replica(), taken.shard(), taken.view(), this::leave, millisLeft);
    }

    private void leave() {
      Pinned taken = pin;
      pin = null;
      if (taken == null) {
        return;
      }
      if (keep) {
        views.giveBack(taken);
      } else {
        views.end(taken);
      }
    }

    @Override
    final void answer(ScanPage page) {
      Pinned taken = pin;
      if (taken == null || taken.isPart() || !page.getMore() || leaves(page, taken.shard())) {
        keep = taken != null && taken.isPart();
        close();
        call.answer(StreamReply.newBuilder().setScan(page));
        return;
      }
      // A caller that was told something else does not learn of a view that is new.
      keep |= !call.isAnswered();
      close();
      call.answer(
          StreamReply.newBuilder()
              .setScan(
                  page.toBuilder()
                      .setView(
                          PinnedView.newBuilder().setNodeId(forwarder.nodeId()).setId(taken.id()))
                      .setLeaseMillis((int) views.leaseMillis())));
    }

    /** Whether what follows lies in another shard. */
    private boolean leaves(ScanPage page, Shard shard) {
      ByteString next = page.getResumeKey();
      return call.call().getScan().getReverse()
          ? !KeyOrder.isBefore(shard.start(), next)
          : !KeyOrder.isBefore(next, shard.end());
    }
  }

  /** The first page of a view. */
  private final class PinningPage extends PageOfView {
    private final ReadSite site;
    private final Shard shard;

    PinningPage(PendingCall call, ReadSite site, Shard shard) {
      // Until the page is answered, nobody knows the view.
      super(call, false);
      this.site = site;
      this.shard = shard;
    }

    @Override
    long shardId() {
      return shard.shardId();
    }

    @Override
    @Nullable PageRead begin() {
      Pinned pin = new Pinned(site.replica(), shard, null);
      if (!views.keep(pin, call.owner(), call.header().getUser())) {
        call.fail(Failures.tooManyViews());
        return null;
      }
      PageRead read = begin(pin, expiresAt -> site.millisLeft(call, expiresAt));
      return checked(call, site, shard, pin.view(), read);
    }
  }

  /** A further page of a view. */
  private final class PinnedPage extends PageOfView {
    private final Pinned taken;
    private final LongUnaryOperator millisLeft;
    private boolean begun;

    PinnedPage(PendingCall call, Pinned taken) {
      // A caller whose page failed may come back for it.
      super(call, true);
      this.taken = taken;
      this.millisLeft = PinnedGets.millisLeft(call, taken, work.now());
    }

    @Override
    long shardId() {
      return taken.shard().shardId();
    }

    @Override
    PageRead begin() {
      begun = true;
      return begin(taken, millisLeft);
    }

    @Override
    public Next turn() {
      try {
        return super.turn();
      } catch (EngineClosedException replaced) {
        // Another state took the place of this replica's, or the node stops.
        views.release(taken.id());
        call.fail(Failures.viewExpired(views.leaseMillis()));
        return Next.DONE;
      }
    }

    @Override
    public void close() {
      if (begun) {
        super.close();
      } else {
        begun = true;
        views.giveBack(taken);
      }
    }
  }
}
