package io.silkkv.engine.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.RangeEstimate;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.ReadStatistics;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.Version;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What readers see: the current memtables and version (RocksDB's SuperVersion), the last visible
 * sequence, and the read views that are pinned to an earlier one.
 *
 * <p>A reader must not combine a sequence with memtables that were rotated away before it: it takes
 * the state, then the sequence, and starts over when the state has changed meanwhile. A writer adds
 * to the active memtable first and publishes the sequence afterwards.
 *
 * <p>A view pins its sequence, not memory: after every change of the state it moves on to the new
 * one, which still holds every version that it can see, because flushes and compactions keep what
 * {@link #liveSequences} asks for. So a long view holds back neither memtable memory nor files;
 * only an open cursor does.
 *
 * <p>Thread-safe. The lock is held for a few assignments only, and nothing but reference counts and
 * the slab pool is touched under it.
 */
public final class PublishedState {
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<PinnedView> views = new LinkedHashSet<>();

  /** Replaced under the lock; null when closed. */
  private volatile @Nullable ReadState current;

  /** Written by the single writer after the entries that it covers. */
  private volatile Applied applied;

  /** One value, so that no reader judges the data of one entry by the time of another. */
  private record Applied(LogPosition position, long clock) {}

  /**
   * @param name what is closed when somebody comes too late; for messages
   * @param active empty memtable; takes over the caller's reference
   * @param version a version; the caller keeps its reference
   * @param applied how far the log is reflected
   * @param keyVersions whether readers are told when values were written
   * @param sources counts where readers find what they look for
   */
  public PublishedState(
      String name,
      MemTable active,
      Version version,
      LogPosition applied,
      boolean keyVersions,
      ReadStatistics sources) {
    this.name = name;
    this.current = new ReadState(List.of(active), version, keyVersions, sources);
    this.applied = new Applied(applied, 0);
    active.release();
  }

  /** How far the log is visible. */
  public LogPosition applied() {
    return applied.position;
  }

  /** Makes everything up to a position visible. By the single writer. */
  public void publish(LogPosition position, long clock) {
    applied = new Applied(position, Math.max(clock, applied.clock));
  }

  /** The newest value of a key. */
  public @Nullable VersionedValue get(Slice key) {
    try (Moment now = now()) {
      return now.state.get(key, now.sequence, now.clock, IoClass.CLIENT_READ);
    }
  }

  /** The newest value of a key, even if it has expired. */
  public @Nullable VersionedValue stored(Slice key) {
    try (Moment now = now()) {
      return now.state.get(key, now.sequence, 0, IoClass.CLIENT_READ);
    }
  }

  /** {@link #stored} without the value. */
  public @Nullable KeyMetadata metadata(Slice key) {
    try (Moment now = now()) {
      return now.state.metadata(key, now.sequence, IoClass.CLIENT_READ);
    }
  }

  /** Whether a memtable or a waiting ingested table may have changed a key after a sequence. */
  public boolean hasUnflushedChange(Slice key, long after) {
    ReadState state = acquire();
    try {
      return state.hasUnflushedChange(key, after);
    } finally {
      state.release();
    }
  }

  /** The first key of {@code [start, end)} that is live at a time and newer than a sequence. */
  public @Nullable Slice firstNewer(Slice start, Slice end, long after, long clock) {
    try (Moment now = now()) {
      return new NewerKeys(now.state, now.sequence, clock).first(start, end, after);
    }
  }

  /** The newest values of several keys; {@code loaded} is told the length of each. */
  public List<@Nullable VersionedValue> getAll(List<Slice> keys, IntConsumer loaded) {
    try (Moment now = now()) {
      return now.state.getAll(keys, now.sequence, now.clock, IoClass.CLIENT_READ, loaded);
    }
  }

  /** What memtables and cached blocks say about a key. */
  public Probe probe(Slice key) {
    try (Moment now = now()) {
      return now.state.probe(key, now.sequence, now.clock);
    }
  }

  /** The estimated size of {@code [start, end)}. */
  public long bytesIn(Slice start, Slice end) {
    return estimate(state -> RangeSizeEstimator.ofStorage(state, start, end).bytes());
  }

  /** Keys that cut {@code [start, end)} into parts of about equal size. */
  public List<Slice> keysBySize(Slice start, Slice end, int count) {
    return estimate(state -> RangeSizeEstimator.ofStorage(state, start, end).keys(count));
  }

  /** The keys and the uncompressed bytes of {@code [start, end)}. */
  public RangeEstimate estimate(Slice start, Slice end, int cuts) {
    return estimate(state -> RangeSizeEstimator.ofContent(state, start, end).content(cuts));
  }

  private <T> T estimate(Function<ReadState, T> question) {
    ReadState state = acquire();
    try {
      return question.apply(state);
    } finally {
      state.release();
    }
  }

  /** A state, with a reference for the caller, and a sequence that it holds. */
  private record Moment(ReadState state, long sequence, long clock) implements AutoCloseable {
    @Override
    public void close() {
      state.release();
    }
  }

  private Moment now() {
    while (true) {
      ReadState state = acquire();
      Applied seen = applied;
      if (state == current) {
        return new Moment(state, seen.position.sequence(), seen.clock);
      }
      state.release();
    }
  }

  /** The state with a reference for the caller. */
  private ReadState acquire() {
    while (true) {
      ReadState state = current;
      if (state == null) {
        throw new EngineClosedException(name);
      }
      if (state.tryRetain()) {
        return state;
      }
    }
  }

  /** Pins the newest visible sequence. */
  public PinnedView view(IoClass why) {
    lock.lock();
    try {
      // No rotation comes between the two: it needs the lock.
      ReadState state = acquire();
      Applied seen = applied;
      PinnedView view =
          new PinnedView(this, name, seen.position.sequence(), seen.clock, why, state);
      views.add(view);
      return view;
    } finally {
      lock.unlock();
    }
  }

  void forget(PinnedView view) {
    lock.lock();
    try {
      views.remove(view);
    } finally {
      lock.unlock();
    }
  }

  /** Number of open views. */
  public int openViews() {
    lock.lock();
    try {
      return views.size();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sequences at which open views read. A view that opens after this call reads at a sequence that
   * is not older than any entry that was closed to writers before the call, so a job that asks
   * before it reads its first entry learns of every view that matters to it.
   */
  public LiveSequences liveSequences() {
    lock.lock();
    try {
      return LiveSequences.of(views.stream().mapToLong(PinnedView::sequence).toArray());
    } finally {
      lock.unlock();
    }
  }

  /** Puts an empty memtable in front; takes over the caller's reference. By the single writer. */
  public void rotate(MemTable fresh) {
    replace(state -> {
      List<MemTable> memtables = new ArrayList<>();
      memtables.add(fresh);
      memtables.addAll(state.memtables());
      return state.with(memtables, state.ingested(), state.version());
    });
    fresh.release();
  }

  /**
   * Adds a table, which shows once its sequence is published; takes over the caller's reference. By
   * the single writer.
   */
  public void ingest(TableFile table) {
    replace(state -> {
      List<TableFile> ingested = new ArrayList<>(state.ingested());
      ingested.add(0, table);
      return state.with(state.memtables(), ingested, state.version());
    });
    table.release();
  }

  /** Whether readers search a memtable. None is published after {@link #close}. */
  public boolean isPublished(@Nullable MemTable memtable) {
    ReadState state = current;
    return state != null && memtable != null && state.memtables().contains(memtable);
  }

  /** Whether {@link #close} was called. */
  public boolean isClosed() {
    return current == null;
  }

  /** Ingested tables that are not in the version yet. */
  public int waitingTables() {
    ReadState state = current;
    return state == null ? 0 : state.ingested().size();
  }

  /** The heap that the range deletions of memtables and tables take. Takes no lock. */
  public long rangeBytes() {
    ReadState state = current;
    return state == null ? 0 : state.rangeBytes();
  }

  /** Replaces the version, and releases a memtable and a staged table whose content is in it. */
  public void install(Version next, @Nullable MemTable flushed, @Nullable TableFile linked) {
    replace(state -> {
      List<MemTable> memtables = new ArrayList<>(state.memtables());
      memtables.removeIf(memtable -> memtable == flushed);
      List<TableFile> ingested = new ArrayList<>(state.ingested());
      ingested.remove(linked);
      return state.with(memtables, ingested, next);
    });
  }

  private void replace(Function<ReadState, ReadState> change) {
    List<ReadState> left = new ArrayList<>();
    lock.lock();
    try {
      ReadState previous = current;
      if (previous == null) {
        return;
      }
      ReadState next = change.apply(previous);
      current = next;
      left.add(previous);
      for (PinnedView view : views) {
        left.add(view.moveTo(next));
      }
    } finally {
      lock.unlock();
    }
    left.forEach(ReadState::release);
  }

  /** Closes all views and releases the state. Cursors that are open keep theirs. Idempotent. */
  public void close() {
    List<PinnedView> open;
    ReadState last;
    lock.lock();
    try {
      last = current;
      current = null;
      open = List.copyOf(views);
    } finally {
      lock.unlock();
    }
    open.forEach(PinnedView::close);
    if (last != null) {
      last.release();
    }
  }
}
