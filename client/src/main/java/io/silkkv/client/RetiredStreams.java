package io.silkkv.client;

import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The streams that get no new calls. Their node may be healthy, so each stays open for its calls in
 * flight, and for the snapshot scans that it began: a node ends a view with the stream that has
 * pinned it. Confined to the I/O thread.
 */
final class RetiredStreams {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClientLoop loop;
  private final LongSupplier nanoTime;
  private final List<NodeStream> streams = new ArrayList<>();

  /** The views of all streams, the least recently read first. Bounded by their leases. */
  private final Map<PinnedView, Lease> views = new LinkedHashMap<>();

  private record Lease(NodeStream holder, long lengthNanos, long readNanos) {}

  RetiredStreams(ClientLoop loop, LongSupplier nanoTime) {
    this.loop = loop;
    this.nanoTime = nanoTime;
  }

  void add(NodeStream stream) {
    if (streams.isEmpty()) {
      loop.schedule(this::poll, POLL_NANOS);
    }
    streams.add(stream);
  }

  /** A page has arrived, which may have pinned a view or renewed its lease. */
  void scanned(Attempt attempt, ScanPage page) {
    Lease known = views.remove(attempt.call().getScan().getView());
    if (known != null) {
      views.put(
          attempt.call().getScan().getView(),
          new Lease(known.holder(), known.lengthNanos(), nanoTime.getAsLong()));
    } else if (page.hasView()) {
      long length = TimeUnit.MILLISECONDS.toNanos(page.getLeaseMillis());
      views.put(page.getView(), new Lease(attempt.stream(), length, nanoTime.getAsLong()));
    }
    forgetEndedViews();
  }

  /** The retired stream that holds a call's view. No other may lead to that node. */
  @Nullable NodeStream holderOf(StreamCall call) {
    Lease lease = streams.isEmpty() ? null : views.get(call.getScan().getView());
    return lease != null && streams.contains(lease.holder()) && lease.holder().isEstablished()
        ? lease.holder()
        : null;
  }

  /** If it has failed at its view's holder, that node only forwards it, and another may do so. */
  void failed(Attempt attempt) {
    if (attempt.stream() == holderOf(attempt.call())) {
      views.remove(attempt.call().getScan().getView());
    }
  }

  private void forgetEndedViews() {
    long now = nanoTime.getAsLong();
    for (Iterator<Lease> leases = views.values().iterator(); leases.hasNext(); ) {
      Lease oldest = leases.next();
      if (now - oldest.readNanos() <= oldest.lengthNanos()) {
        return;
      }
      leases.remove();
    }
  }

  private void poll() {
    forgetEndedViews();
    List<NodeStream> unused = streams.stream().filter(this::isUnused).toList();
    unused.forEach(NodeStream::close);
    streams.removeAll(unused);
    if (!streams.isEmpty()) {
      loop.schedule(this::poll, POLL_NANOS);
    }
  }

  private boolean isUnused(NodeStream stream) {
    return !stream.isAwaited() && views.values().stream().noneMatch(v -> v.holder() == stream);
  }

  void close() {
    streams.forEach(NodeStream::close);
    streams.clear();
  }
}
