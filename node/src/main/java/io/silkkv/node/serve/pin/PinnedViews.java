package io.silkkv.node.serve.pin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The views of a node that outlive a call. Each has a lease, which every read renews; when it ends,
 * or when too much was written since a view was pinned, the view is closed, and the call that comes
 * back for it is told so.
 *
 * <p>An engine's view holds back neither memory nor files, only the versions of keys that were
 * replaced or deleted since. So what it holds is bounded by what was written since, and that is
 * counted: bytes of the shard's log. (A deletion counts with its own few bytes, but then the
 * deleted value is what was there before.)
 *
 * <p>A view also keeps newer range tombstones on the heap. A leader refuses further range deletes
 * when those fill their budget. A follower cannot, and ends its views instead.
 *
 * <p>Thread-safe. The lock is a leaf: views are opened and closed outside of it.
 */
public final class PinnedViews implements AutoCloseable {
  /** So many pins may be parts for each view that is allowed. */
  private static final int PARTS_PER_VIEW = 16;

  private final ViewOptions options;
  private final LongSupplier nanoTime;
  private final RandomGenerator ids;
  private final LongAdder pinned = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final LongAdder leasesEnded = new LongAdder();
  private final LongAdder bytesEnded = new LongAdder();

  /** By id, in the order in which they were pinned. */
  @GuardedBy("this")
  private final Map<Long, LeasedView> views = new LinkedHashMap<>();

  /** Those of them that are parts. */
  @GuardedBy("this")
  private int parts;

  /**
   * @param ids for names of views that a restarted node does not give again
   */
  public PinnedViews(ViewOptions options, LongSupplier nanoTime, RandomGenerator ids) {
    this.options = options;
    this.nanoTime = nanoTime;
    this.ids = ids;
  }

  /** How long a view stays without being read, in milliseconds. */
  public long leaseMillis() {
    return options.lease().toMillis();
  }

  /**
   * Gives a new view its id. The caller uses it until {@link #giveBack} or {@link #end}.
   *
   * @param owner the connection whose end also ends the view; null for none
   * @param user who alone may use it; empty for an anonymous caller
   * @return false, and the view is closed, when too many are open
   */
  public boolean keep(LeasedView view, @Nullable Object owner, String user) {
    synchronized (this) {
      boolean part = isPart(view);
      if (part
          ? parts < (long) PARTS_PER_VIEW * options.maxViews()
          : views.size() - parts < options.maxViews()) {
        view.owner = owner;
        view.user = user;
        parts += part ? 1 : 0;
        name(view);
        pinned.increment();
        return true;
      }
    }
    view.close();
    refused.increment();
    return false;
  }

  /** How many views and snapshot scans are open. */
  public synchronized int count() {
    return views.size() - parts;
  }

  /** Gives a view that is taken another id, and returns that. */
  public synchronized long rename(LeasedView view) {
    if (!view.ended) {
      views.remove(view.id);
      name(view);
    }
    return view.id;
  }

  @GuardedBy("this")
  private void name(LeasedView view) {
    long id = ids.nextLong();
    while (id == 0 || views.containsKey(id)) {
      id = ids.nextLong();
    }
    view.id = id;
    views.put(id, view);
  }

  private static boolean isPart(LeasedView view) {
    return view instanceof PinnedState pin && pin.isPart();
  }

  @GuardedBy("this")
  private void remove(LeasedView view) {
    if (!view.ended) {
      view.ended = true;
      views.remove(view.id);
      parts -= isPart(view) ? 1 : 0;
    }
  }

  /**
   * A view to read another page from, until {@link #giveBack} or {@link #end}.
   *
   * @return null when it has ended
   */
  public synchronized @Nullable LeasedView take(long id) {
    LeasedView found = views.get(id);
    if (found == null || isOverdue(found, nanoTime.getAsLong())) {
      return null;
    }
    found.readers++;
    return found;
  }

  /** Whether the view is here and another user pinned it. */
  public synchronized boolean belongsToAnother(long id, String user) {
    LeasedView found = views.get(id);
    return found != null && !found.user.equals(user);
  }

  /** A page is read; the view stays for the next one. */
  public void giveBack(LeasedView pin) {
    leave(pin, false);
  }

  /** A page is read, and it is the last one. */
  public void end(LeasedView pin) {
    leave(pin, true);
  }

  private void leave(LeasedView pin, boolean last) {
    synchronized (this) {
      pin.readers--;
      pin.expiresAt = nanoTime.getAsLong() + options.lease().toNanos();
      if (last) {
        remove(pin);
      }
      if (pin.readers > 0 || !pin.ended) {
        return;
      }
    }
    pin.close();
  }

  /** Nobody will come back for this view; fine when it has ended. */
  public void release(long id) {
    LeasedView found;
    synchronized (this) {
      found = views.get(id);
      if (found == null) {
        return;
      }
      found.readers++;
    }
    end(found);
  }

  /** The connection is gone. */
  @SuppressWarnings("ReferenceEquality")
  public void releaseAllOf(Object owner) {
    endThose(pin -> pin.owner == owner);
  }

  /** Ends views whose lease is over, and the oldest ones while too much is held. */
  public void tick() {
    long now = nanoTime.getAsLong();
    leasesEnded.add(endThose(pin -> isOverdue(pin, now)));
    for (PinnedState oldest = overLimit(); oldest != null; oldest = overLimit()) {
      PinnedState victim = oldest;
      bytesEnded.add(endThose(pin -> pin == victim));
    }
    for (LeasedView view : all()) {
      if (view instanceof PinnedState pin
          && !pin.replica().leads()
          && !pin.replica().engine().acceptsRangeDeletes()) {
        bytesEnded.add(endThose(each -> each == pin));
      }
      view.tick(now);
    }
  }

  private synchronized List<LeasedView> all() {
    return List.copyOf(views.values());
  }

  private static boolean isOverdue(LeasedView pin, long now) {
    return pin.readers == 0 && now - pin.expiresAt >= 0;
  }

  /** The oldest view of the shard that holds most; null while all together hold little enough. */
  private synchronized @Nullable PinnedState overLimit() {
    PinnedState most = null;
    long bytes = 0;
    for (PinnedState pin : oldestOfEachShard().values()) {
      bytes += pin.heldBytes();
      if (most == null || pin.heldBytes() > most.heldBytes()) {
        most = pin;
      }
    }
    return bytes > options.heldBytes() ? most : null;
  }

  @GuardedBy("this")
  private Map<Long, PinnedState> oldestOfEachShard() {
    Map<Long, PinnedState> oldest = new HashMap<>();
    for (LeasedView view : views.values()) {
      if (view instanceof PinnedState pin) {
        oldest.putIfAbsent(pin.shard().shardId(), pin);
      }
    }
    return oldest;
  }

  private int endThose(Predicate<LeasedView> which) {
    List<LeasedView> closing = new ArrayList<>();
    int count = 0;
    synchronized (this) {
      for (LeasedView pin : List.copyOf(views.values())) {
        if (which.test(pin)) {
          remove(pin);
          count++;
          if (pin.readers == 0) {
            closing.add(pin);
          }
        }
      }
    }
    closing.forEach(LeasedView::close);
    return count;
  }

  /** What happened so far. */
  public ViewStatistics statistics() {
    int open;
    long held = 0;
    synchronized (this) {
      open = views.size();
      for (PinnedState pin : oldestOfEachShard().values()) {
        held += pin.heldBytes();
      }
    }
    return new ViewStatistics(
        open, held, pinned.sum(), refused.sum(), leasesEnded.sum(), bytesEnded.sum());
  }

  /** Ends all views. */
  @Override
  public void close() {
    endThose(pin -> true);
  }
}
