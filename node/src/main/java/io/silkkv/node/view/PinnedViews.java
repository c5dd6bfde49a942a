package io.silkkv.node.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.ReadView;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Shard;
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
 * The views of a node that outlive a call. Each has a lease, which every page renews; when it ends,
 * or when too much was written since a view was pinned, the view is closed, and the scan that comes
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
  private final ViewOptions options;
  private final LongSupplier nanoTime;
  private final RandomGenerator ids;
  private final LongAdder pinned = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final LongAdder leasesEnded = new LongAdder();
  private final LongAdder bytesEnded = new LongAdder();

  /** By id, in the order in which they were pinned. */
  @GuardedBy("this")
  private final Map<Long, Pinned> views = new LinkedHashMap<>();

  /** A view and who may read it. Fields that change are guarded by the lock of the owner. */
  public static final class Pinned {
    private final long id;
    private final Replica replica;
    private final Shard shard;
    private final ReadView view;
    private final @Nullable Object owner;
    private final String user;
    private final long loggedBefore;
    private long expiresAt;

    /** Pages that are being read from it. */
    private int readers = 1;

    /** To be closed when the last of them ends. */
    private boolean ended;

    private Pinned(
        long id,
        Replica replica,
        Shard shard,
        ReadView view,
        @Nullable Object owner,
        String user,
        long loggedBefore) {
      this.id = id;
      this.replica = replica;
      this.shard = shard;
      this.view = view;
      this.owner = owner;
      this.user = user;
      this.loggedBefore = loggedBefore;
    }

    /** Names it in the calls that come back for it; never 0. */
    public long id() {
      return id;
    }

    public ReadView view() {
      return view;
    }

    /** The shard as it was when the view was pinned: what the view shows. */
    public Shard shard() {
      return shard;
    }

    public Replica replica() {
      return replica;
    }

    private long heldBytes() {
      return Math.max(0, replica.loggedBytes() - loggedBefore);
    }
  }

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
   * Pins the present state of a replica. The caller reads from it until {@link #giveBack} or {@link
   * #end}.
   *
   * @param owner the connection whose end also ends the view; null for none
   * @param user who alone may use it; empty for an anonymous caller
   * @return null when too many are open
   */
  public @Nullable Pinned pin(Replica replica, Shard shard, @Nullable Object owner, String user) {
    // Counted before the view opens: what is written in between is counted, too.
    long logged = replica.loggedBytes();
    ReadView view = replica.engine().view();
    synchronized (this) {
      if (views.size() < options.maxViews()) {
        long id = ids.nextLong();
        while (id == 0 || views.containsKey(id)) {
          id = ids.nextLong();
        }
        Pinned made = new Pinned(id, replica, shard, view, owner, user, logged);
        views.put(id, made);
        pinned.increment();
        return made;
      }
    }
    view.close();
    refused.increment();
    return null;
  }

  /**
   * A view to read another page from, until {@link #giveBack} or {@link #end}.
   *
   * @return null when it has ended
   */
  public synchronized @Nullable Pinned take(long id) {
    Pinned found = views.get(id);
    if (found == null || isOverdue(found, nanoTime.getAsLong())) {
      return null;
    }
    found.readers++;
    return found;
  }

  /** Whether the view is here and another user pinned it. */
  public synchronized boolean belongsToAnother(long id, String user) {
    Pinned found = views.get(id);
    return found != null && !found.user.equals(user);
  }

  /** A page is read; the view stays for the next one. */
  public void giveBack(Pinned pin) {
    leave(pin, false);
  }

  /** A page is read, and it is the last one. */
  public void end(Pinned pin) {
    leave(pin, true);
  }

  private void leave(Pinned pin, boolean last) {
    synchronized (this) {
      pin.readers--;
      pin.expiresAt = nanoTime.getAsLong() + options.lease().toNanos();
      if (last) {
        pin.ended = true;
        views.remove(pin.id);
      }
      if (pin.readers > 0 || !pin.ended) {
        return;
      }
    }
    pin.view.close();
  }

  /** Nobody will come back for this view; fine when it has ended. */
  public void release(long id) {
    endThose(pin -> pin.id == id);
  }

  /** The connection is gone. */
  public void releaseAllOf(Object owner) {
    endThose(pin -> pin.owner == owner);
  }

  /** Ends views whose lease is over, and the oldest ones while too much is held. */
  public void tick() {
    long now = nanoTime.getAsLong();
    leasesEnded.add(endThose(pin -> isOverdue(pin, now)));
    for (Pinned oldest = overLimit(); oldest != null; oldest = overLimit()) {
      Pinned victim = oldest;
      bytesEnded.add(endThose(pin -> pin == victim));
    }
    for (Pinned pin : all()) {
      if (!pin.replica.leads() && !pin.replica.engine().acceptsRangeDeletes()) {
        bytesEnded.add(endThose(each -> each == pin));
      }
    }
  }

  private synchronized List<Pinned> all() {
    return List.copyOf(views.values());
  }

  private static boolean isOverdue(Pinned pin, long now) {
    return pin.readers == 0 && now - pin.expiresAt >= 0;
  }

  /** The oldest view of the shard that holds most; null while all together hold little enough. */
  private synchronized @Nullable Pinned overLimit() {
    Pinned most = null;
    long bytes = 0;
    for (Pinned pin : oldestOfEachShard().values()) {
      bytes += pin.heldBytes();
      if (most == null || pin.heldBytes() > most.heldBytes()) {
        most = pin;
      }
    }
    return bytes > options.heldBytes() ? most : null;
  }

  @GuardedBy("this")
  private Map<Long, Pinned> oldestOfEachShard() {
    Map<Long, Pinned> oldest = new HashMap<>();
    for (Pinned pin : views.values()) {
      oldest.putIfAbsent(pin.shard.shardId(), pin);
    }
    return oldest;
  }

  private int endThose(Predicate<Pinned> which) {
    List<ReadView> closing = new ArrayList<>();
    int count = 0;
    synchronized (this) {
      for (Pinned pin : List.copyOf(views.values())) {
        if (which.test(pin)) {
          views.remove(pin.id);
          pin.ended = true;
          count++;
          if (pin.readers == 0) {
            closing.add(pin.view);
          }
        }
      }
    }
    closing.forEach(ReadView::close);
    return count;
  }

  /** What happened so far. */
  public ViewFigures figures() {
    int open;
    long held = 0;
    synchronized (this) {
      open = views.size();
      for (Pinned pin : oldestOfEachShard().values()) {
        held += pin.heldBytes();
      }
    }
    return new ViewFigures(
        open, held, pinned.sum(), refused.sum(), leasesEnded.sum(), bytesEnded.sum());
  }

  /** Ends all views. */
  @Override
  public void close() {
    endThose(pin -> true);
  }
}
