package io.silkkv.raftsm.shard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.Lookup;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.shard.StoreEngine.Open;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Intents;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.raftsm.transaction.RecentChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a shard on this node, and the session table that must change together with it.
 *
 * <p>This class has what readers see of it, and leads to the parts that change it. {@link
 * StoreSteps} applies the log. A copy that is ahead may take the engine's place at any time: {@link
 * StoreCheckpoints}, {@link StoreRebuilds}, {@link EarlyChild} and {@link EarlyMerge} bring such
 * copies.
 *
 * <p>Locks: all parts share one mutex, which covers applying, rotating and replacing the engine.
 * Engine locks are taken inside it. Whoever releases it calls {@link StoreFlushes#rotateIfWanted}.
 */
public final class ReplicaStore implements AutoCloseable {

  final ReentrantLock mutex = new ReentrantLock();

  private final long shardId;
  private final CheckpointSwap swap;
  private final EngineReference reference = new EngineReference();
  private final IntentMemory intentMemory;
  private final StoreHealth health;
  private final StoreFlushes flushes = new StoreFlushes(this);
  private final StoreIngests ingests = new StoreIngests(this);
  private final StoreHistory history;
  private final StoreExpiry expiry;
  private final StoreEngine engines;
  private final StoreSteps steps;

  private final StoreCheckpoints checkpoints;
  private final StoreRebuilds rebuilds;
  private final EarlyChild early;
  private final EarlyMerge earlyMerge;

  private final AtomicLong loggedBytes = new AtomicLong();
  private final RecentChanges changes = new RecentChanges();

  /**
   * Newest index that readers may have seen. An engine that is behind it, because it just took the
   * place of another one, is not shown before it has caught up: reads never go back in time.
   */
  @GuardedBy("mutex")
  private long seen = -1;

  @GuardedBy("mutex")
  private boolean shown;

  // Below: written under the mutex, read without it.
  private volatile int sessionCount;
  private volatile boolean watched;
  private volatile long sessionBytes;
  private volatile boolean shared;
  private volatile LogPosition applied = LogPosition.NONE;
  private volatile @Nullable Slice end;

  /** Those of the engine that readers see, or saw last. */
  private volatile Intents intents = new Intents();

  public ReplicaStore(long shardId, StoreSetup setup) {
    this.shardId = shardId;

    this.swap = setup.directories(shardId);
    this.history = new StoreHistory(this, setup.histories().apply(shardId));
    this.intentMemory = setup.memory().intents().newShard();
    this.expiry = new StoreExpiry(this, setup.platform());
    this.health = new StoreHealth(this, setup.files());
    this.engines = new StoreEngine(this, setup, swap);
    this.steps = new StoreSteps(this, setup);
    this.checkpoints = new StoreCheckpoints(this, setup, swap);
    this.rebuilds = new StoreRebuilds(this, setup, swap);
    this.early = new EarlyChild(this, swap, new EarlyMarker(setup.files(), swap.engine()));
    this.earlyMerge = new EarlyMerge(this, setup);
    reference.tellDamage(health::damaged);
  }

  /** Whether there is data of a replica in its directory. */
  public static boolean hasData(FileSystem files, Path directory) throws IOException {
    return new CheckpointSwap(files, directory).exists();
  }

  /** Whether a replica was ever opened in a directory. */
  public static boolean wasOpened(FileSystem files, Path directory) throws IOException {
    return files.exists(new CheckpointSwap(files, directory).engine());
  }

  /** See {@link StoreEngine#open}. */
  public void open(boolean create) {
    engines.open(create);
  }

  public StoreSteps steps() {
    return steps;
  }

  public StoreFlushes flushes() {
    return flushes;
  }

  public StoreIngests ingests() {
    return ingests;
  }

  public StoreHealth health() {
    return health;
  }

  public StoreExpiry expiry() {
    return expiry;
  }

  StoreHistory history() {
    return history;
  }

  StoreEngine engines() {
    return engines;
  }

  public StoreCheckpoints checkpoints() {
    return checkpoints;
  }

  public StoreRebuilds rebuilds() {
    return rebuilds;
  }

  public EarlyChild earlyChild() {
    return early;
  }

  public EarlyMerge earlyMerge() {
    return earlyMerge;
  }

  /** Whether the steps up to an index are in its files, or a flush can put them there. */
  boolean canStore(long index) {
    return reaches(index) || flushed().index() >= index;
  }

  CheckpointSwap directories() {
    return swap;
  }

  /** Whether it records its changes, as of its last step. */
  boolean isWatched() {
    return watched;
  }

  /** Size of its tables. */
  public long fileBytes() {
    Open now = engines.current();
    return now == null
        ? 0
        : now.engine().stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
  }

  public long shardId() {
    return shardId;
  }

  /** The engine, for readers; the same object for ever. */
  public StorageEngine engine() {
    return reference;
  }

  /** To be asked before {@link #engine} is read. */
  public Locks locks() {
    return intents.locks();
  }

  public RecentChanges changes() {
    return changes;
  }

  /** The heap that its intents take. */
  public IntentMemory intentMemory() {
    return intentMemory;
  }

  /** A view, which entries change meanwhile. */
  public Collection<Intent> intents() {
    return intents.all();
  }

  /** What applying a command would read. For any thread. */
  public List<Lookup> lookupsOf(Command command) {
    return Lookup.of(command, reference, intents::get);
  }

  /**
   * Waits for the entry that is being applied.
   *
   * @throws EngineClosedException while it has no intact engine
   */
  public PinnedShard pin() {
    mutex.lock();
    try {
      if (health.isHalted()) {
        throw new EngineClosedException(swap.engine().toString());
      }
      return new PinnedShard(reference.view(), List.copyOf(intents.all()));
    } finally {
      mutex.unlock();
      flushes.rotateIfWanted();
    }
  }

  /** The last step that was taken; also known while the engine is closed. */
  public LogPosition applied() {
    return applied;
  }

  /** The last step that is in the engine's files. */
  public LogPosition flushed() {
    Open now = engines.current();
    return now == null ? LogPosition.NONE : now.engine().flushed();
  }

  /** Whether all steps up to an index are taken. */
  public boolean reaches(long index) {
    return !health.isHalted() && applied.index() >= index;
  }

  /** Whether the log up to an index is not needed: a copy that is on its way may be older. */
  public boolean hasFlushed(long index) {
    return flushed().index() >= index && !checkpoints.isReceiving();
  }

  boolean isRead() {
    Open now = engines.current();
    return now != null && now.engine().stats().openViews() > 0;
  }

  /** See {@link ShardState#shared}. */
  public boolean shared() {
    return shared;
  }

  /**
   * The first key that this shard has given to another one; null when it never did. Whoever has
   * read a key asks this afterwards: from here on, what was found counts for nothing.
   */
  public @Nullable Slice end() {
    return end;
  }

  /** Whether a key was not given away. */
  public boolean holds(Slice key) {
    Slice bound = end;
    return bound == null || key.compareTo(bound) < 0;
  }

  /** Number of clients whose writes are remembered. */
  public int sessionCount() {
    return sessionCount;
  }

  /** Memory of the session table, about. */
  public long sessionBytes() {
    return sessionBytes;
  }

  /** Counts the shard's part of what is written to logs. */
  public AtomicLong loggedBytes() {
    return loggedBytes;
  }

  /** Shows readers the state after a step, or that of a new engine. */
  @GuardedBy("mutex")
  void publish(Open now) {
    LogPosition position = now.engine().applied();
    expiry.clock().follow(now.state().clock());
    if (!shown && position.index() >= seen) {
      shown = true;
      intents = now.state().intents();
      reference.set(now.engine());
    }
    sessionCount = now.state().sessions().size();
    sessionBytes = now.state().sessions().bytes();
    watched = now.state().watched();
    ingests.forgetMissingTable();
    applied = position;
    history.recorder().reached(position.sequence());
  }

  /** Takes the engine from readers, until one is published that is at least as far. */
  @GuardedBy("mutex")
  void hideEngine() {
    seen = Math.max(seen, applied.index());
    shown = false;
    reference.set(null);
  }

  /** Makes the next {@link #publish} show its state, although the engine stays. */
  @GuardedBy("mutex")
  void showAgain() {
    shown = false;
  }

  // Below: for the holder of the mutex.

  void forgetApplied() {
    applied = LogPosition.NONE;
  }

  void setShared(boolean now) {
    shared = now;
  }

  /** Gives the keys from a bound on away, unless they are gone: an end never moves back. */
  void endAt(Slice bound) {
    if (holds(bound)) {
      end = bound.copy();
    }
  }

  /** Closes the engine for good, without flushing: the log holds what is missing. Idempotent. */
  @Override
  public void close() {
    engines.close();
  }
}
