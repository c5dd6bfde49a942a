package io.silkkv.raftsm.shard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.CheckedDigest;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.CommandApplier;
import io.silkkv.raftsm.apply.IngestApplier;
import io.silkkv.raftsm.apply.Lookup;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.apply.ShardClock;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.expiry.Sweep;
import io.silkkv.raftsm.history.ChangeRecorder;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Intents;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a shard on this node, and the session table that must change together with it.
 *
 * <p>It takes a {@link Step} only if it has taken the one before and not this one. So any thread
 * may offer it any step, again or too early, and a copy that is ahead may take its place at any
 * time. {@link StoreCheckpoints}, {@link StoreRebuilds}, {@link EarlyChild} and {@link EarlyMerge}
 * bring such copies.
 *
 * <p>Locks: one mutex covers applying and rotating, so that the table stored with a flush describes
 * exactly the flushed position. Engine locks are taken inside it. Engine callbacks never wait for
 * it, because a thread that applies may itself wait for a flush to free memory; they leave a wish
 * instead, which whoever holds the mutex fulfils after releasing it.
 */
public final class ReplicaStore implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);

  private final long shardId;
  private final StoreSetup setup;
  private final CheckpointSwap swap;
  private final ChangeRecorder history;
  private final EngineReference reference = new EngineReference();
  private final RunningClock clock;
  private final IntentMemory intentMemory;
  private final ReentrantLock mutex = new ReentrantLock();

  private final StoreCheckpoints checkpoints;
  private final StoreRebuilds rebuilds;
  private final EarlyChild early;
  private final EarlyMerge earlyMerge;

  /** What cannot be read; null when nothing is known. */
  private final AtomicReference<@Nullable CorruptionException> damage = new AtomicReference<>();

  /** The syncs in other shards' files that its next flush does first. */
  private final Queue<Runnable> beforeFlush = new ConcurrentLinkedQueue<>();

  private final AtomicLong loggedBytes = new AtomicLong();

  /** Index of the newest ingest that it was offered. */
  private final AtomicLong lastIngest = new AtomicLong(-1);

  /**
   * Newest index that readers may have seen. An engine that is behind it, because it just took the
   * place of another one, is not shown before it has caught up: reads never go back in time.
   */
  @GuardedBy("mutex")
  private long seen = -1;

  @GuardedBy("mutex")
  private boolean shown;

  @GuardedBy("mutex")
  private boolean closed;

  // Written by any thread.
  private volatile boolean rotationWanted;
  private volatile long pauseIndex = Long.MAX_VALUE;
  private volatile @Nullable Sweep sweep;
  private volatile LongConsumer appliedUpTo = index -> {};

  // Below: written under the mutex, read without it.
  private volatile @Nullable Open open;
  private volatile int sessionCount;
  private volatile boolean watched;
  private volatile long sessionBytes;
  private volatile boolean shared;
  private volatile LogPosition applied = LogPosition.NONE;
  private volatile @Nullable Slice end;
  private volatile @Nullable Ingest missingTable;

  /** The damage that the last repair removed. */
  private volatile @Nullable CorruptionException repaired;

  /** Incomplete from the close of an engine until the attempt to open the next has ended. */
  private volatile CompletableFuture<Void> swapped = CompletableFuture.allOf();

  /** Those of the engine that readers see, or saw last. */
  private volatile Intents intents = new Intents();

  /**
   * Applying failed half-way: the session table may describe commands that the engine does not
   * hold, and must never be stored.
   */
  private volatile boolean broken;

  /** An engine in use. */
  private record Open(StorageEngine engine, ShardState state, CommandApplier applier) {}

  public ReplicaStore(long shardId, StoreSetup setup) {
    this.shardId = shardId;
    this.setup = setup;
    this.swap = setup.directories(shardId);
    this.history = setup.histories().apply(shardId);
    this.intentMemory = setup.memory().intents().newShard();
    this.clock =
        new RunningClock(
            setup.platform().nanoTime(),
            new SplittableRandom(setup.platform().newId().getLeastSignificantBits()));
    this.checkpoints = new StoreCheckpoints(this, setup, swap);
    this.rebuilds = new StoreRebuilds(this, setup, swap);
    this.early = new EarlyChild(this, swap, new EarlyMark(setup.files(), swap.engine()));
    this.earlyMerge = new EarlyMerge(this, setup);
    reference.tellDamage(this::damaged);
  }

  /** Whether there is data of a replica in its directory. */
  public static boolean hasData(FileSystem files, Path directory) throws IOException {
    return new CheckpointSwap(files, directory).exists();
  }

  /** Whether a replica was ever opened in a directory. */
  public static boolean wasOpened(FileSystem files, Path directory) throws IOException {
    return files.exists(new CheckpointSwap(files, directory).engine());
  }

  /**
   * Opens the engine unless it is open, after finishing a swap that a crash interrupted. One that
   * is too damaged to be opened is set aside, and an empty one takes its place.
   *
   * @param create whether an empty engine is made where there is none
   * @throws EngineException when the engine's files cannot be used
   */
  public void open(boolean create) {
    if (open != null) {
      return;
    }
    mutex.lock();
    try {
      if (open == null && !closed && (create || swap.exists())) {
        swap.finish();
        swap.deleteRebuildFiles();
        openOrStartEmpty();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + swap.engine(), e);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /**
   * Applies the shard's part of an entry.
   *
   * @return one result per command, in order; null when the step is not taken now
   */
  public @Nullable List<CommandResult> apply(ShardEntry entry, Step step) {
    Open now = open;
    return now != null && now.applier().touchesValues(entry)
        ? setup.memory().<@Nullable List<CommandResult>>inTurn(() -> applyNow(entry, step))
        : applyNow(entry, step);
  }

  private @Nullable List<CommandResult> applyNow(ShardEntry entry, Step step) {
    return take(step, now -> applyTo(now, entry, step));
  }

  private List<CommandResult> applyTo(Open now, ShardEntry entry, Step step) {
    Split split = entry.split();
    if (split != null && holds(split.at())) {
      // Before the keys are deleted: readers look at it after they have read.
      end = split.at().copy();
    }
    List<CommandResult> results = now.applier().apply(entry, step.term(), step.index());
    record(
        now,
        step,
        (after, upTo) ->
            split == null
                ? HistoryRecords.written(after, now.applier().written())
                : HistoryRecords.split(after, upTo, split));
    return results;
  }

  /**
   * Applies a split to the parent, in memory. Its files keep the child's keys until the child has
   * stored them.
   *
   * @return whether the step was taken now
   */
  boolean giveAway(ShardEntry split, Step step, CompletableFuture<EarlyMark> childStored) {
    List<CommandResult> results =
        take(
            step,
            now -> {
              now.engine()
                  .flushAfter(childStored.thenAccept(mark -> beforeNextFlush(mark::syncDeletion)));
              return applyTo(now, split, step);
            });
    return results != null;
  }

  /** Completes with the flushed position, which is short of the index if the flush has failed. */
  CompletableFuture<LogPosition> flushUpTo(long index) {
    LogPosition stored = flushed();
    return (stored.index() >= index ? CompletableFuture.completedFuture(stored) : flush())
        // A repair that ended the flush may bring newer files.
        .exceptionallyCompose(failure -> swapped.thenApply(done -> flushed()));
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

  void beforeNextFlush(Runnable sync) {
    beforeFlush.add(sync);
  }

  /** Whether the steps up to an index are in its files, or a flush can put them there. */
  boolean canStore(long index) {
    return reaches(index) || flushed().index() >= index;
  }

  CheckpointSwap directories() {
    return swap;
  }

  /**
   * Applies an ingest.
   *
   * @param file its staged table; null when this node has none
   * @param giveUp asked when the table is missing: whether to go on without its data
   * @return null when the step is not taken now
   */
  @Nullable CommandResult ingest(
      LogEntry.Ingestion entry, @Nullable Path file, BooleanSupplier giveUp, Step step) {
    lastIngest.accumulateAndGet(step.index(), Math::max);
    List<CommandResult> results =
        take(
            step,
            now -> {
              IngestApplier applier = new IngestApplier(now.engine(), now.state());
              if (file == null && applier.needsTable(entry) && !giveUp.getAsBoolean()) {
                missingTable = entry.ingest();
                return null;
              }
              CommandResult result = applier.apply(entry, file, step.term(), step.index());
              record(
                  now, step, (after, upTo) -> HistoryRecords.ingested(after, upTo, entry.ingest()));
              return List.of(result);
            });
    if (results == null) {
      return null;
    }
    // Also after a refusal or a repeat: the staged file stays until this step is flushed.
    flushSoon();
    return results.get(0);
  }

  /** Whether it records its changes, as of its last step. */
  boolean isWatched() {
    return watched;
  }

  /** Adds the step that was just applied to the history, if it changed a watched shard. */
  private void record(Open now, Step step, BiFunction<Long, Long, HistoryRecord> change) {
    if (!step.mirrored()
        && now.state().watched()
        && now.engine().applied().sequence() > applied.sequence()) {
      history.record(change.apply(applied.sequence(), now.engine().applied().sequence()));
    }
  }

  /**
   * Ends the history of a watched shard that is merged.
   *
   * @param last the sequence of its last step
   * @return the sync that must come before the child is durable: no replay repeats a finished merge
   */
  Runnable endHistory(long last, LongFunction<HistoryRecord> end) {
    history.record(end.apply(last));
    return () -> history.sync(last);
  }

  /** The ingest that is its next step, if its table was not on this node; else null. */
  public @Nullable Ingest missingTable() {
    return missingTable;
  }

  /** Whether an ingest is among the steps that it has missed. */
  public boolean missesIngest() {
    return applied.index() < lastIngest.get();
  }

  /**
   * Whether a repeat of an ingest would be recognized. Waits for the entry that is being applied.
   */
  boolean hasIngested(UUID id) {
    mutex.lock();
    try {
      Open now = open;
      return now != null && !broken && now.state().sessions().knows(id);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /** Takes a step that changes no data. */
  public void skip(Step step) {
    var unused = take(step, now -> skip(now, step));
  }

  private static List<CommandResult> skip(Open now, Step step) {
    now.applier().skip(step.term(), step.index());
    return List.of();
  }

  /** Takes the step from which on it is {@link #shared}. */
  public void share(Step step) {
    var unused =
        take(
            step,
            now -> {
              now.state().share();
              shared = true;
              return skip(now, step);
            });
  }

  private @Nullable List<CommandResult> take(
      Step step, Function<Open, @Nullable List<CommandResult>> work) {
    if (step.after() < 0) {
      open(true);
    }
    // The mutex of a store that is behind may be held for the fsyncs of a swap.
    if (!isNext(step)) {
      return null;
    }
    List<CommandResult> results;
    mutex.lock();
    try {
      Open now = open;
      if (now == null || !isNext(step) || isPaused()) {
        return null;
      }
      results = work.apply(now);
      if (results == null) {
        return null;
      }
      passOnWritten(now.applier());
      publish(now);
      if (now.engine().wantsRotation()) {
        rotationWanted = true;
      }
    } catch (CorruptionException cause) {
      halt(cause);
      return null;
    } catch (RuntimeException | Error failure) {
      broken = true;
      throw failure;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
    appliedUpTo.accept(step.index());
    return results;
  }

  private boolean isNext(Step step) {
    return reaches(step.after()) && !reaches(step.index()) && (!step.mirrored() || early.isEarly());
  }

  /** Makes everything that is applied now durable. The future completes with its position. */
  public CompletableFuture<LogPosition> flush() {
    mutex.lock();
    try {
      Open now = open;
      if (now == null || broken) {
        throw new EngineClosedException(swap.engine().toString());
      }
      // A caller's timeout must not end it for others.
      return rotate(now).copy();
    } catch (EngineException failure) {
      return CompletableFuture.failedFuture(failure);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /** Begins a flush without waiting for the entry that is being applied. */
  public void flushSoon() {
    rotationWanted = true;
    rotateIfWanted();
  }

  /**
   * Takes no step after an index until {@link #resume}. Waits for the step that is being applied.
   */
  public void pauseAt(long index) {
    mutex.lock();
    try {
      pauseIndex = index;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /** Never waits. A replay brings the steps that the store has missed. */
  public void resume() {
    pauseIndex = Long.MAX_VALUE;
  }

  public boolean isPaused() {
    return applied.index() >= pauseIndex;
  }

  /** Waits until the store is paused or halted, or the time is over. */
  public void awaitPause(Duration limit) throws InterruptedException {
    for (long left = limit.dividedBy(POLL); left > 0 && !broken && !isPaused(); left--) {
      setup.platform().sleep(POLL);
    }
  }

  /** Size of its tables. */
  public long fileBytes() {
    Open now = open;
    return now == null
        ? 0
        : now.engine().stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
  }

  /** Reads one of its SST or blob files, if it still has it, and takes note of damage. */
  public void check(String name) throws IOException {
    if (setup.files().list(swap.engine()).contains(name)) {
      try {
        String unused =
            CheckedDigest.of(setup.files(), swap.engine().resolve(name), () -> open == null);
      } catch (CorruptionException cause) {
        damaged(cause);
      }
    }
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
   * @throws EngineClosedException while it has no sound engine
   */
  public PinnedShard pin() {
    mutex.lock();
    try {
      if (broken) {
        throw new EngineClosedException(swap.engine().toString());
      }
      return new PinnedShard(reference.view(), List.copyOf(intents.all()));
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /** The time by which the shard's keys expire. */
  public RunningClock clock() {
    return clock;
  }

  /** Shows a sweep each batch from now on, until the engine is replaced; null for none. */
  public void sweepBy(@Nullable Sweep next) {
    sweep = next;
  }

  public boolean isSweptBy(Sweep one) {
    return sweep == one;
  }

  /**
   * False while the command would add to a backlog of expired keys. A damaged shard is not swept.
   */
  public boolean expiryAdmits(Command command) {
    Sweep now = sweep;
    return now == null || now.admits(command) || damage() != null;
  }

  /** False only if no key has expired since the last stamp. For the leader; reads no file. */
  public boolean mayShowExpiredKeys() {
    ShardClock logged = clock.logged();
    Sweep now = sweep;
    // The sweep learns of a transaction's TTLs only at the commit.
    return logged.inUse()
        && (now == null
            || !locks().isEmpty()
            || now.mayHaveExpired(logged.millis(), clock.millis()));
  }

  private void passOnWritten(CommandApplier applier) {
    Sweep now = sweep;
    if (now != null) {
      now.written(applier.written());
    }
    applier.forget();
  }

  /** The last step that was taken; also known while the engine is closed. */
  public LogPosition applied() {
    return applied;
  }

  /** The last step that is in the engine's files. */
  public LogPosition flushed() {
    Open now = open;
    return now == null ? LogPosition.NONE : now.engine().flushed();
  }

  /** Whether all steps up to an index are taken. */
  public boolean reaches(long index) {
    return !broken && applied.index() >= index;
  }

  /** Whether the log up to an index is not needed: a copy that is on its way may be older. */
  public boolean hasFlushed(long index) {
    return flushed().index() >= index && !checkpoints.isReceiving();
  }

  boolean isRead() {
    Open now = open;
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

  /** A file cannot be read. Steps that do not need it are still taken. */
  public void damaged(CorruptionException cause) {
    damage.compareAndSet(null, cause);
  }

  /** The next step needs a file that cannot be read. No step is taken until a repair. */
  void halt(CorruptionException cause) {
    mutex.lock();
    try {
      broken = true;
      damaged(cause);
    } finally {
      mutex.unlock();
    }
  }

  public boolean isHalted() {
    return broken;
  }

  /** What cannot be read; null when nothing is known. */
  public @Nullable String damage() {
    return corruption().map(CorruptionException::getMessage).orElse(null);
  }

  Optional<CorruptionException> corruption() {
    return Optional.ofNullable(damage.get());
  }

  @Nullable CorruptionException repaired() {
    return repaired;
  }

  /** Counts the shard's part of what is written to logs. */
  public AtomicLong loggedBytes() {
    return loggedBytes;
  }

  /** Whom to tell the index of each step; must be quick. */
  public void tellApplied(LongConsumer listener) {
    appliedUpTo = listener;
  }

  /** The engine has been replaced by one that may be ahead. */
  void announceApplied() {
    appliedUpTo.accept(applied.index());
  }

  /** Closes the engine for good, without flushing: the log holds what is missing. Idempotent. */
  @Override
  public void close() {
    mutex.lock();
    try {
      if (!closed) {
        history.close();
      }
      closed = true;
      closeEngine();
      swapped.complete(null);
    } finally {
      mutex.unlock();
    }
  }

  /** Sets aside an engine that cannot be opened; an empty one waits for the repair. */
  @GuardedBy("mutex")
  private void openOrStartEmpty() throws IOException {
    try {
      openEngine();
    } catch (CorruptionException cause) {
      swap.setAside();
      openEngine();
      damaged(cause);
    }
  }

  @GuardedBy("mutex")
  private void openEngine() throws IOException {
    StorageEngine engine = setup.opener().open(swap.engine(), new Callbacks());
    ShardState state;
    try {
      early.readMark();
      state = ShardState.decode(engine.attachment(), setup.sessions());
    } catch (IOException | RuntimeException | Error failure) {
      engine.close();
      throw failure;
    }
    use(engine, state);
  }

  @GuardedBy("mutex")
  private void use(StorageEngine engine, ShardState state) {
    engine.startClock(state.clock().millis());
    sweep = null;
    Open opened = new Open(engine, state, new CommandApplier(engine, state, intentMemory));
    shared = state.shared();
    Slice bound = state.end();
    // An older copy must not take back an end that a reader is about to ask for.
    if (bound != null && holds(bound)) {
      end = bound;
    }
    try {
      rotationWanted = opened.applier().shrinkIntents();
    } catch (CorruptionException cause) {
      damaged(cause);
    }
    open = opened;
    publish(opened);
    broken = false;
  }

  @GuardedBy("mutex")
  private void publish(Open now) {
    LogPosition position = now.engine().applied();
    clock.follow(now.state().clock());
    if (!shown && position.index() >= seen) {
      shown = true;
      intents = now.state().intents();
      reference.set(now.engine());
    }
    sessionCount = now.state().sessions().size();
    sessionBytes = now.state().sessions().bytes();
    watched = now.state().watched();
    if (missingTable != null) {
      missingTable = null;
    }
    applied = position;
    history.reached(position.sequence());
  }

  @GuardedBy("mutex")
  private void closeEngine() {
    Open now = open;
    if (now != null) {
      seen = Math.max(seen, applied.index());
      shown = false;
      reference.set(null);
      swapped = new CompletableFuture<>();
      open = null;
      now.applier().close();
      now.engine().close();
    }
  }

  @GuardedBy("mutex")
  private CompletableFuture<LogPosition> rotate(Open now) {
    rotationWanted = false;
    return now.engine().rotate(now.state().encode());
  }

  /** The mutex must not be held: it is tried, and the holder looks again after releasing it. */
  private void rotateIfWanted() {
    while (rotationWanted && mutex.tryLock()) {
      try {
        Open now = open;
        rotationWanted = false;
        if (now != null && !broken) {
          // A flush that fails is reported through the callbacks.
          CompletableFuture<LogPosition> unused = rotate(now);
        }
      } catch (CorruptionException cause) {
        halt(cause);
      } finally {
        mutex.unlock();
      }
    }
  }

  /** Waits for the step that is being applied. No other is taken until the result is closed. */
  Held hold() {
    mutex.lock();
    return new Held();
  }

  /** What only the holder of the mutex may do. Confined to its thread. */
  // The mutex is held from its creation to its close, which the check cannot see.
  @SuppressWarnings("GuardedBy")
  final class Held implements AutoCloseable {
    private Held() {}

    /** Whether the store is closed for good. */
    boolean isClosed() {
      return closed;
    }

    @Nullable StorageEngine engine() {
      Open now = open;
      return now == null ? null : now.engine();
    }

    void awaitFlush() {
      try {
        LogPosition unused = rotate(Objects.requireNonNull(open)).join();
      } catch (CompletionException failure) {
        throw failure.getCause() instanceof EngineException cause ? cause : failure;
      }
    }

    /** As a flush would store it now. */
    ShardState copyOfState() {
      return ShardState.decode(Objects.requireNonNull(open).state().encode(), setup.sessions());
    }

    /** Takes the state for what the engine has got without a step, and begins to flush both. */
    void goOnWith(byte[] state) {
      Open before = Objects.requireNonNull(open);
      before.applier().close();
      shown = false;
      use(before.engine(), ShardState.decode(state, setup.sessions()));
      var unused = rotate(Objects.requireNonNull(open));
    }

    /** Opens and closes another engine, which reports damage to this store. */
    void tryOpening(Path directory) {
      setup.opener().open(directory, new Callbacks()).close();
    }

    /** Goes back to the flushed steps. */
    void reopen() throws IOException {
      closeEngine();
      openOrStartEmpty();
    }

    /** Closes the engine, whose files the caller deletes. */
    void forget() {
      closeEngine();
      applied = LogPosition.NONE;
    }

    /** Deletes all data, and opens an empty engine. */
    void empty() throws IOException {
      forget();
      swap.discard();
      openEngine();
    }

    /** Puts a complete and durable checkpoint in the engine's place. */
    void swapIn(Path checkpoint) throws IOException {
      if (open != null || !swap.placeFirst(checkpoint)) {
        swap.commit(checkpoint);
        closeEngine();
        swap.finish();
      }
      corruption().ifPresent(cause -> repaired = cause);
      damage.set(null);
      openOrStartEmpty();
    }

    /** As {@link #swapIn}, for data that others have too: a failure leaves the store empty. */
    void swapInOrEmpty(Path checkpoint) throws IOException {
      try {
        swapIn(checkpoint);
      } catch (IOException | RuntimeException failure) {
        forget();
        var unused = swap.delete();
        throw failure;
      }
    }

    /** As {@link #swapIn}, but a failure ends the node: the store may have lost its only files. */
    void swapInOrEnd(Path checkpoint) throws IOException {
      try {
        swapIn(checkpoint);
      } catch (IOException | RuntimeException | Error failure) {
        broken = true;
        setup.fatal().accept("shard " + shardId + " cannot use a checkpoint", failure);
        throw failure;
      }
    }

    @Override
    public void close() {
      swapped.complete(null);
      mutex.unlock();
      rotateIfWanted();
    }
  }

  private final class Callbacks implements EngineListener {
    @Override
    public void flushWanted() {
      flushSoon();
    }

    @Override
    public void flushing(LogPosition position) {
      for (Runnable sync = beforeFlush.poll(); sync != null; sync = beforeFlush.poll()) {
        sync.run();
      }
      history.sync(position.sequence());
    }

    @Override
    public void flushed(LogPosition position) {
      // Snapshots polls the flushed position of each store.
    }

    @Override
    public void damaged(CorruptionException cause) {
      ReplicaStore.this.damaged(cause);
    }

    @Override
    public void failed(EngineException cause) {
      if (cause instanceof CorruptionException corruption) {
        damaged(corruption);
        // The engine refuses this flush, which halts the store without a wait for the mutex.
        flushSoon();
      } else {
        setup.fatal().accept("the engine of shard " + shardId + " failed", cause);
      }
    }
  }
}
