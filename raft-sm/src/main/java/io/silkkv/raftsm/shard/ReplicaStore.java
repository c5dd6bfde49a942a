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
import io.silkkv.raftsm.transfer.SpareTables;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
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
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a shard on this node, and the session table that must change together with it.
 *
 * <p>It takes a {@link Step} only if it has taken the one before and not this one. So any thread
 * may offer it any step, again or too early, and a copy that is ahead may take its place at any
 * time.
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

  /** Held, outside of the mutex, by whoever receives or rebuilds a checkpoint. */
  private final ReentrantLock receiving = new ReentrantLock();

  /** Held, outside of all mutexes, by whoever copies a parent into this store. */
  final Object copying = new Object();

  /** What cannot be read; null when nothing is known. */
  private final AtomicReference<@Nullable CorruptionException> damage = new AtomicReference<>();

  /** Deleted marks of its children, which its next flush makes durable first. */
  private final Queue<EarlyMark> deletedMarks = new ConcurrentLinkedQueue<>();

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
  private volatile boolean early;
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

  /** In an early child: the parent's {@link #repaired} before its files were linked. */
  private volatile @Nullable CorruptionException repairedBeforeCopy;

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

  /** Brings a checkpoint from a peer. */
  @FunctionalInterface
  public interface Download {
    /** Leaves complete and durable files that reach an index; returns their position. */
    LogPosition into(Path directory, long minIndex) throws IOException, InterruptedException;
  }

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
              now.engine().flushAfter(childStored.thenAccept(deletedMarks::add));
              return applyTo(now, split, step);
            });
    return results != null;
  }

  /**
   * Starts to store what the child of a split has got from its parent, up to an index.
   *
   * @return its deleted mark. Fails with a {@link CorruptionException}, so that a parent that waits
   *     for it is repaired: it goes back to its files, and makes the child again
   */
  CompletableFuture<EarlyMark> takeOver(long index) {
    LogPosition stored = flushed();
    return (stored.index() >= index ? CompletableFuture.completedFuture(stored) : flush())
        // A repair that ended the flush may bring newer files.
        .exceptionallyCompose(failure -> swapped.thenApply(done -> flushed()))
        .thenApply(
            position -> {
              if (position.index() < index) {
                throw new CorruptionException(
                    swap.engine().toString(), -1, "the new shard of a split was not flushed");
              }
              deleteEarlyMark();
              return earlyMark();
            });
  }

  private EarlyMark earlyMark() {
    return new EarlyMark(setup.files(), swap.engine());
  }

  /** For the child of a split that has flushed all of its parent's steps. */
  public void deleteEarlyMark() {
    try {
      if (early) {
        earlyMark().delete();
        early = false;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether its engine has the {@link EarlyMark}. */
  public boolean isEarly() {
    return early;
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

  /** Ends the history of a shard that is merged, durably: no replay repeats a finished merge. */
  void retire(Copy<?> last, LongFunction<HistoryRecord> end) {
    if (last.state().watched()) {
      history.record(end.apply(last.position().sequence()));
      history.sync(last.position().sequence());
    }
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
    return reaches(step.after()) && !reaches(step.index()) && (!step.mirrored() || early);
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

  /** Files of the shard, and what it knew at their position. */
  record Copy<T>(LogPosition position, ShardState state, T files) {}

  /**
   * Flushes, and then links or pins the files; null unless the store is just at an index and has
   * all its files.
   */
  <T> @Nullable Copy<T> copyAt(long index, Function<StorageEngine, T> keepFiles) {
    mutex.lock();
    try {
      Open now = open;
      if (now == null || broken || applied.index() != index) {
        return null;
      }
      awaitFlush(now);
      return new Copy<>(
          now.engine().flushed(),
          ShardState.decode(now.engine().attachment(), setup.sessions()),
          keepFiles.apply(now.engine()));
    } catch (CorruptionException cause) {
      halt(cause);
      return null;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  @GuardedBy("mutex")
  private void awaitFlush(Open now) {
    try {
      LogPosition unused = rotate(now).join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof EngineException cause ? cause : failure;
    }
  }

  /**
   * Takes a checkpoint of all applied steps, or of the flushed ones if the store is halted.
   *
   * @param start no key of the shard is smaller
   */
  public StoreRebuild beginRebuild(Slice start) throws IOException, InterruptedException {
    receiving.lockInterruptibly();
    mutex.lock();
    try {
      Open now = open;
      if (now == null) {
        throw new EngineClosedException(swap.engine().toString());
      }
      if (!broken) {
        awaitFlush(now);
      }
      return new StoreRebuild(this, setup, now.engine(), start);
    } catch (IOException | RuntimeException | Error failure) {
      endRebuild();
      throw failure;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  void endRebuild() throws IOException {
    try {
      swap.deleteRebuildFiles();
    } finally {
      receiving.unlock();
    }
  }

  /** Swaps in a checkpoint of its own past. No other replica may have the steps since. */
  void goBackTo(Path checkpoint, long index, LongPredicate replayable) throws IOException {
    mutex.lock();
    try {
      checkReplayable(index, replayable);
      swapIn(checkpoint);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /**
   * Ends a halt by going back to the flushed steps, as a restart does. Does nothing if the files
   * would not open: the running engine may have the only sound copy of a footer.
   *
   * @param replayable whether the log holds all steps after an index; must not wait
   */
  public void reopen(LongPredicate replayable) throws IOException, InterruptedException {
    receiving.lockInterruptibly();
    mutex.lock();
    try {
      checkReplayable(flushed().index(), replayable);
      Open now = open;
      if (now != null && wouldOpen(now.engine())) {
        closeEngine();
        openOrStartEmpty();
      }
    } finally {
      swapped.complete(null);
      mutex.unlock();
      endRebuild();
      rotateIfWanted();
    }
  }

  private boolean wouldOpen(StorageEngine engine) throws IOException {
    Path trial = swap.scratch(CheckpointSwap.FLAWED);
    try {
      LogPosition unused = engine.checkpoint(trial);
      setup.opener().open(trial, new Callbacks()).close();
      return true;
    } catch (CorruptionException e) {
      return false;
    }
  }

  /** Whether its engine began empty, in the place of one that could not be opened. */
  public boolean hasSetAside() throws IOException {
    return swap.hasSetAside();
  }

  @GuardedBy("mutex")
  private void checkReplayable(long index, LongPredicate replayable) throws IOException {
    if (closed || (index < applied.index() && !replayable.test(index))) {
      throw new IOException("the log of shard " + shardId + " does not go on from index " + index);
    }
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

  /**
   * Replaces the engine by a peer's, unless it is sound and reaches an index. Steps that are taken
   * meanwhile may have to be offered again.
   *
   * @throws IOException when no sound copy came; nothing has changed
   */
  public void receive(long index, Download download) throws IOException, InterruptedException {
    receive(index, download, false);
  }

  /**
   * As {@link #receive}, but the engine is deleted first, except for the tables that the peer has
   * too. After a failure the store is empty.
   */
  public void receiveInPlace(long index, Download download)
      throws IOException, InterruptedException {
    receive(index, download, true);
  }

  private void receive(long index, Download download, boolean inPlace)
      throws IOException, InterruptedException {
    receiving.lockInterruptibly();
    try {
      if (damage() != null || !reaches(index)) {
        long least = Math.max(index, applied.index());
        LogPosition position;
        try {
          SpareTables.offer(setup.files(), swap.engine(), swap.incoming());
          if (inPlace) {
            empty();
          }
          position = download.into(swap.incoming(), least);
        } finally {
          SpareTables.withdraw(setup.files(), swap.incoming());
        }
        replace(swap.incoming(), position.index(), damage() != null);
      }
    } finally {
      receiving.unlock();
    }
  }

  private void empty() throws IOException {
    mutex.lock();
    try {
      if (!closed) {
        closeEngine();
        applied = LogPosition.NONE;
        swap.discard();
        openEngine();
      }
    } finally {
      swapped.complete(null);
      mutex.unlock();
    }
  }

  /** Size of its tables. */
  public long fileBytes() {
    Open now = open;
    return now == null
        ? 0
        : now.engine().stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
  }

  /**
   * Checks every byte of received files: they may hold damage that their source did not know.
   * Deletes them if so.
   */
  public void verify(Path received) throws IOException {
    try {
      setup.opener().verify(received);
    } catch (CorruptionException e) {
      swap.deleteDirectory(received);
      throw e;
    }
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

  /** Frees the space of a checkpoint that nobody receives. */
  public void dropIncoming() throws IOException {
    if (receiving.tryLock()) {
      try {
        swap.deleteDirectory(swap.incoming());
      } finally {
        receiving.unlock();
      }
    }
  }

  /** Swaps in a complete and durable checkpoint if it is ahead, or in any case. */
  void replace(Path checkpoint, long index, boolean always) throws IOException {
    mutex.lock();
    try {
      if (closed || (!always && open != null && canStore(index))) {
        swap.deleteDirectory(checkpoint);
      } else {
        swapIn(checkpoint);
      }
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
    appliedUpTo.accept(applied.index());
  }

  /**
   * As {@link #replace}, for an early child. Its parent has all its data, so a failure leaves it
   * empty, and does not end the node.
   *
   * @param parentRepaired the parent's {@link #repaired()} before the checkpoint was taken
   */
  void openEarly(Path checkpoint, long index, @Nullable CorruptionException parentRepaired)
      throws IOException {
    mutex.lock();
    try {
      if (!closed && (open == null || !canStore(index))) {
        repairedBeforeCopy = parentRepaired;
        swapEngine(checkpoint);
      }
    } catch (IOException | RuntimeException failure) {
      closeEngine();
      applied = LogPosition.NONE;
      var unused = swap.delete();
      throw failure;
    } finally {
      swapped.complete(null);
      mutex.unlock();
      rotateIfWanted();
    }
  }

  @GuardedBy("mutex")
  private void swapIn(Path checkpoint) throws IOException {
    try {
      swapEngine(checkpoint);
    } catch (IOException | RuntimeException | Error failure) {
      broken = true;
      setup.fatal().accept("shard " + shardId + " cannot use a checkpoint", failure);
      throw failure;
    } finally {
      swapped.complete(null);
    }
  }

  @GuardedBy("mutex")
  private void swapEngine(Path checkpoint) throws IOException {
    if (open != null || !swap.placeFirst(checkpoint)) {
      swap.commit(checkpoint);
      closeEngine();
      swap.finish();
    }
    corruption().ifPresent(cause -> repaired = cause);
    damage.set(null);
    openOrStartEmpty();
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
    return flushed().index() >= index && !receiving.isLocked();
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

  /** A split's child links its parent's files, also those that the parent has replaced since. */
  void inheritDamage(ReplicaStore parent) {
    parent.corruption().ifPresent(this::damaged);
    CorruptionException replaced = parent.repaired;
    if (early && replaced != null && !replaced.equals(repairedBeforeCopy)) {
      damaged(replaced);
    }
  }

  /** Counts the shard's part of what is written to logs. */
  public AtomicLong loggedBytes() {
    return loggedBytes;
  }

  /** Whom to tell the index of each step; must be quick. */
  public void tellApplied(LongConsumer listener) {
    appliedUpTo = listener;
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
      early = earlyMark().exists();
      state = ShardState.decode(engine.attachment(), setup.sessions());
    } catch (IOException | RuntimeException | Error failure) {
      engine.close();
      throw failure;
    }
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

  private final class Callbacks implements EngineListener {
    @Override
    public void flushWanted() {
      flushSoon();
    }

    @Override
    public void flushing(LogPosition position) {
      for (EarlyMark mark = deletedMarks.poll(); mark != null; mark = deletedMarks.poll()) {
        mark.syncDeletion();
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
