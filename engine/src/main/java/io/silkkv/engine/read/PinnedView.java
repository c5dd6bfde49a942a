package io.silkkv.engine.read;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.read.UserCursor.Mode;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A view of {@link PublishedState}. Holds a reference to the newest state until it is closed. */
public final class PinnedView implements ReadView {
  private final PublishedState owner;
  private final String name;
  private final long sequence;
  private final long clock;
  private final IoClass why;

  /** Null when closed. */
  private final AtomicReference<@Nullable ReadState> state;

  PinnedView(
      PublishedState owner, String name, long sequence, long clock, IoClass why, ReadState state) {
    this.owner = owner;
    this.name = name;
    this.sequence = sequence;
    this.clock = clock;
    this.why = why;
    this.state = new AtomicReference<>(state);
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public long clock() {
    return clock;
  }

  @Override
  public @Nullable VersionedValue get(Slice key) {
    return lookUp(key, clock);
  }

  @Override
  public @Nullable VersionedValue stored(Slice key) {
    return lookUp(key, 0);
  }

  @Override
  public Cursor stored(Slice lower, Slice upper) {
    return cursor(Mode.PLAIN, 0, lower, upper);
  }

  private @Nullable VersionedValue lookUp(Slice key, long time) {
    ReadState held = acquire();
    try {
      return held.get(key, sequence, time, why);
    } finally {
      held.release();
    }
  }

  @Override
  public @Nullable KeyMetadata metadata(Slice key) {
    ReadState held = acquire();
    try {
      return held.metadata(key, sequence, why);
    } finally {
      held.release();
    }
  }

  @Override
  public Cursor cursor(@Nullable Slice lower, @Nullable Slice upper) {
    return cursor(Mode.PLAIN, clock, lower, upper);
  }

  @Override
  public Cursor haltingCursor(@Nullable Slice lower, @Nullable Slice upper) {
    return cursor(Mode.HALTING, clock, lower, upper);
  }

  @Override
  public Cursor expiring(Slice lower) {
    return cursor(Mode.EXPIRING, 0, lower, null);
  }

  private Cursor cursor(Mode mode, long time, @Nullable Slice lower, @Nullable Slice upper) {
    ReadState held = acquire();
    boolean done = false;
    try {
      Cursor cursor = new UserCursor(held, mode, sequence, time, why, lower, upper);
      done = true;
      return cursor;
    } finally {
      if (!done) {
        held.release();
      }
    }
  }

  private ReadState acquire() {
    while (true) {
      ReadState held = state.get();
      if (held == null) {
        throw new EngineClosedException("a read view of " + name);
      }
      if (held.tryRetain()) {
        return held;
      }
    }
  }

  /**
   * Switches to a newer state, to which the caller holds a reference.
   *
   * @return the state whose reference the caller has to give back
   */
  ReadState moveTo(ReadState next) {
    next.retain();
    // Only a close can come between: changes of the state are made one at a time.
    ReadState held = state.get();
    return held != null && state.compareAndSet(held, next) ? held : next;
  }

  @Override
  public void close() {
    ReadState held = state.getAndSet(null);
    if (held != null) {
      owner.forget(this);
      held.release();
    }
  }
}
