package io.silkkv.node.serve.pin;

import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.RecentChanges;
import io.silkkv.router.Shard;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replica at one sequence. It serves a snapshot scan within its shard, or is a
 * <em>part</em> of a view that some node coordinates. Thread-safe.
 */
public final class PinnedState extends LeasedView {
  private final Replica replica;
  private final Shard shard;
  private final RecentChanges.@Nullable Mark mark;
  private final Locks locks;
  private final long loggedBefore;
  private final ReadView view;

  /** The latest TTL clock that a validation has found. */
  private final AtomicLong lookedClock = new AtomicLong();

  /**
   * Pins the present state.
   *
   * @param mark makes it a part, and is closed with it; set before this call
   */
  public PinnedState(Replica replica, Shard shard, RecentChanges.@Nullable Mark mark) {
    this.replica = replica;
    this.shard = shard;
    this.mark = mark;
    this.locks = replica.locks();
    // Counted before the view opens: what is written in between is counted, too.
    this.loggedBefore = replica.loggedBytes();
    this.view = replica.engine().view();
  }

  public ReadView view() {
    return view;
  }

  /** The keys that it shows, within the shard as it was. */
  public Shard shard() {
    return shard;
  }

  public Replica replica() {
    return replica;
  }

  public boolean isPart() {
    return mark != null;
  }

  /** What was written or prepared between its mark and a later view; null if that is unknown. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable List<Access.Keys> writtenUntil(ReadView later) {
    // A checkpoint brings other locks, without the commands that took them.
    return mark == null || replica.locks() != locks
        ? null
        : mark.written(view.sequence(), later.sequence());
  }

  /** Notes that its view's moment may be as late as a later state. True if the clock has moved. */
  public boolean lookAt(ReadView later) {
    return lookedClock.accumulateAndGet(later.clock(), Math::max) != view.clock();
  }

  /** Whether a key that it shows may have been gone at its view's moment. */
  public boolean mayHaveExpired(long expiresAt) {
    return VersionedValue.isOver(expiresAt, lookedClock.get());
  }

  long heldBytes() {
    return Math.max(0, replica.loggedBytes() - loggedBefore);
  }

  @Override
  protected void close() {
    if (mark != null) {
      mark.close();
    }
    view.close();
  }
}
