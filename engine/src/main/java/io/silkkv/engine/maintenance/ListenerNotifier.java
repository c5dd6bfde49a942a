package io.silkkv.engine.maintenance;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Calls the {@link EngineListener} from a thread pool of its own. So an owner that waits for its
 * own lock in a callback blocks no job, and may close the engine under that lock. Flushes in quick
 * succession are reported as one. Thread-safe; its lock is a leaf.
 */
public final class ListenerNotifier {
  private final EngineListener listener;
  private final BackgroundJobs.Slot slot;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private boolean flushWanted;

  @GuardedBy("lock")
  private @Nullable LogPosition flushed;

  @GuardedBy("lock")
  private @Nullable EngineException failure;

  /** Bounded by the number of tables. */
  @GuardedBy("lock")
  private List<CorruptionException> damages = new ArrayList<>();

  public ListenerNotifier(EngineListener listener, BackgroundJobs jobs) {
    this.listener = listener;
    this.slot = jobs.slot(JobPool.NOTICE, this::deliver);
  }

  public void flushWanted() {
    synchronized (lock) {
      flushWanted = true;
    }
    slot.request();
  }

  public void flushed(LogPosition position) {
    synchronized (lock) {
      flushed = position;
    }
    slot.request();
  }

  public void damaged(CorruptionException cause) {
    synchronized (lock) {
      damages.add(cause);
    }
    slot.request();
  }

  public void failed(EngineException cause) {
    synchronized (lock) {
      failure = cause;
    }
    slot.request();
  }

  private void deliver() {
    boolean wanted;
    LogPosition position;
    EngineException cause;
    List<CorruptionException> damaged;
    synchronized (lock) {
      wanted = flushWanted;
      position = flushed;
      cause = failure;
      flushWanted = false;
      flushed = null;
      failure = null;
      damaged = damages;
      damages = new ArrayList<>();
    }
    if (position != null) {
      listener.flushed(position);
    }
    damaged.forEach(listener::damaged);
    if (cause != null) {
      listener.failed(cause);
    }
    if (wanted) {
      listener.flushWanted();
    }
  }

  /** No call starts after this; one may be under way. */
  public void close() {
    slot.cancel();
  }
}
