package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's replica without Raft: its shard set as of the last applied entry, and the stores of its
 * shards. Applying never waits for a repair. Who serves a shard asks {@link #serves} first.
 *
 * <p>Thread-safe. The lock covers one entry or one copy of the shard set; stores are locked inside
 * it.
 */
public final class GroupState implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupState.class);

  /**
   * How long the log stays for a shard that has left with steps missed. Its next group needs them,
   * or else a peer's copy.
   */
  private static final int GAP_TICKS = 100;

  private final ShardStores.Claims stores;
  private final LogTail log;
  private final GroupListener listener;
  private final Snapshots snapshots;
  private final Replays replays;
  private final ApplyReadAhead readAhead;
  private final Executor readers;
  private final SingleFlightTask replaying;
  private final SingleFlightTask snapshotting;
  private final AtomicLong installs = new AtomicLong();
  private final Object lock = new Object();

  /** Held, outside of the lock, while files of the group are written. */
  private final Object storing = new Object();

  @GuardedBy("lock")
  private EntryApplier applier;

  /** Claimed shards without a shard set entry, and an index from which on they had none. */
  @GuardedBy("lock")
  private final Map<Long, Long> left = new HashMap<>();

  /**
   * By the id of the parent. Added under the lock, and gone before the shard set passes the split.
   */
  private final Map<Long, ReplicaStore> earlyChildren = new ConcurrentHashMap<>();

  @GuardedBy("storing")
  private boolean storeFailed;

  /** What peers were given last. */
  @GuardedBy("lock")
  private @Nullable ShardSet offered;

  // Written under the lock, read without it.
  private volatile ShardSet shardSet;
  private volatile boolean closed;

  /**
   * The last entry that Raft has passed. Beyond the shard set only when entries before were lost.
   */
  private volatile long passed;

  /** Confined to the thread that ticks. */
  private long ticksWithGaps;

  /**
   * What the groups of a node share.
   *
   * @param unflushedLogBytes log after which shards are flushed however little they hold
   * @param unflushedEntries the same by the number of entries, as of now
   * @param replays for work that may take seconds
   * @param snapshots for some fsyncs
   */
  public record Setup(
      long unflushedLogBytes,
      LongSupplier unflushedEntries,
      Executor replays,
      Executor snapshots,
      ApplyReadAhead.Readers readers,
      LongSupplier nanoTime) {}

  /**
   * @param passed the entry after which the log goes on
   */
  public GroupState(
      StartingShardSet start, long passed, LogTail log, GroupListener listener, Setup setup) {
    this.stores = start.stores();
    this.log = log;
    this.listener = listener;
    this.shardSet = start.shardSet();
    this.passed = passed;
    this.snapshots = new Snapshots(start, stores, setup);
    this.replays =
        new Replays(stores, earlyChildren, snapshots, log, this::settledIndex, listener, setup);
    this.readers = setup.readers().pool();
    this.readAhead = new ApplyReadAhead(stores, log, setup.readers());
    this.applier = replays.applier(shardSet, () -> snapshots.newest().shardSet(), false);
    this.replaying = new SingleFlightTask(setup.replays());
    this.snapshotting = new SingleFlightTask(setup.snapshots());
  }

  /** A shard that was never written to needs no files from anybody. */
  static void openStores(ShardSet shardSet, ShardStores.Claims stores) {
    for (ShardSetEntry listed : shardSet.entries()) {
      ReplicaStore store = stores.get(listed.shardId());
      store.open(listed.last().index() < 0);
      // A release that knows no early markers may have applied the split.
      if (store.flushed().index() >= listed.since()) {
        store.earlyChild().deleteMarker();
      }
    }
  }

  /**
   * Caches what an entry will look up; see {@link ApplyReadAhead}. For the one thread that applies,
   * right before {@link #apply}.
   *
   * @param committed the index of the last committed entry
   */
  public void readAhead(LogEntry entry, long index, LongSupplier committed) {
    if (!closed && index == shardSet.index() + 1) {
      readAhead.before(entry, index, shardSet, committed);
    }
  }

  /**
   * Applies the next entry of the log.
   *
   * @param bytes its size
   * @param replayed whether it was written before this process started
   * @return a result for each command, or one for the entry; null or missing where it is not known
   */
  public List<@Nullable CommandResult> apply(
      LogEntry entry, Position at, long bytes, boolean replayed) throws IOException {
    List<@Nullable CommandResult> results = Collections.emptyList();
    boolean changed = false;
    synchronized (lock) {
      if (!closed && at.index() == shardSet.index() + 1) {
        if (entry instanceof LogEntry.Change) {
          snapshots.store();
          // A replay for this change begins right before it.
          snapshots.addCandidate(shardSet);
        }
        results = applier.apply(entry, at, replayed ? 0 : bytes);
        snapshots.applied(shardSet, bytes);
        changed = shardSet.changedAt() == at.index();
        if (changed) {
          noteWhoLeft();
        }
      }
      passed = Math.max(passed, at.index());
    }
    if (changed && entry instanceof LogEntry.Change change) {
      listener.changed(change.change().describe());
      replayIfDue();
    }
    return results;
  }

  /** As of now; it changes while it is read. */
  public ShardSet shardSet() {
    return shardSet;
  }

  /** As of now, between two entries. */
  public ShardSet copy() {
    synchronized (lock) {
      return shardSet.copy();
    }
  }

  public ShardStores.Claims stores() {
    return stores;
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  /** The last entry that Raft has passed. */
  public long passed() {
    return passed;
  }

  /** Entries that were applied since the snapshot. */
  public long unflushedEntries() {
    return Math.max(0, shardSet.index() - snapshots.durable().index());
  }

  /** Whether all data up to the applied index is here, and no damage is known. */
  public boolean isIntact() {
    return shardSet.index() >= 0 && isCurrent() && unhealthy().isEmpty();
  }

  /** Whether the shard set has seen all entries that Raft has passed. */
  public boolean isCurrent() {
    return passed <= shardSet.index();
  }

  /** Whether the group serves a shard, and its store has all that is applied. */
  public boolean serves(long shardId) {
    ShardSetEntry listed = isCurrent() ? shardSet.served(shardId) : null;
    return listed != null && isUpToDate(listed);
  }

  /** Whether the store of a shard set entry has taken its last step. */
  public boolean isUpToDate(ShardSetEntry listed) {
    ReplicaStore store = stores.find(listed.shardId());
    return store != null && store.reaches(listed.last().index());
  }

  /** The stores that are damaged or behind. */
  public List<ReplicaStore> unhealthy() {
    List<ReplicaStore> found = new ArrayList<>();
    for (ShardSetEntry listed : shardSet.entries()) {
      ReplicaStore store = stores.find(listed.shardId());
      if (store != null
          && (store.health().damage() != null || !store.reaches(listed.last().index()))) {
        found.add(store);
      }
    }
    return found;
  }

  /** Whether a merged shard has no data because the disk had no space for it. Never waits. */
  public boolean waitsForSpace(ReplicaStore store) {
    return replays.waitsForSpace(store);
  }

  /** Whether stores are catching up from the log. */
  public boolean isReplaying() {
    return replaying.isUnderWay();
  }

  /**
   * A shard set for a peer that catches up: the same one for as long as it is of use, so that the
   * shards which an interrupted attempt has fetched still count.
   *
   * @return null when this replica has not applied that far
   */
  public @Nullable ShardSet offer(long minIndex) {
    synchronized (lock) {
      long min = Math.max(minIndex, Math.max(shardSet.changedAt(), snapshots.durable().index()));
      if (offered == null || offered.index() < min) {
        offered = shardSet.copy();
      }
      return isCurrent() && offered.index() >= minIndex ? offered : null;
    }
  }

  /** Goes on from a peer's shard set. Shards that are not flushed up to it here are then behind. */
  public void install(ShardSet received) throws IOException {
    synchronized (storing) {
      if (closed) {
        throw new IOException("group " + received.group() + " is closed");
      }
      openStores(received, stores);
      snapshots.install(received);
      synchronized (lock) {
        if (received.index() > shardSet.index()) {
          installs.incrementAndGet();
          earlyChildren.clear();
          shardSet = received.copy();
          applier = replays.applier(shardSet, () -> snapshots.newest().shardSet(), false);
        }
        releaseWhoLeft();
      }
    }
    listener.changed("the shards of a checkpoint at index " + received.index() + " are installed");
    while (!closed && !isCurrentBetweenEntries()) {
      long index = shardSet.index() + 1;
      LogTail.Entry entry = log.entry(index);
      var _ = apply(entry.content(), new Position(entry.term(), index), 0, true);
    }
  }

  /** How often a peer's shard set took this replica forward. */
  public long installs() {
    return installs.get();
  }

  private boolean isCurrentBetweenEntries() {
    synchronized (lock) {
      return isCurrent();
    }
  }

  /**
   * Offers a store, which has all steps up to a shard set, those since; returns how many entries.
   */
  public long catchUp(long shardId, ShardSet from) {
    try {
      return replays.runFor(shardId, from);
    } catch (IOException | RuntimeException | Error failure) {
      replayFailed(failure);
      return 0;
    }
  }

  /**
   * Offers an early child the steps of its parent: those since a shard set, and then each new one.
   * Does nothing unless the split is still to come.
   */
  public void mirror(ShardSetChange.SplitShard divide, ReplicaStore child, ShardSet from) {
    long parent = divide.shardId();
    synchronized (lock) {
      if (closed || !serves(parent) || !stores.get(parent).holds(divide.split().at())) {
        return;
      }
      earlyChildren.put(parent, child);
    }
    long _ = catchUp(child.shardId(), from);
  }

  /** Never waits. */
  public void stopMirroring(long childId) {
    earlyChildren.values().removeIf(child -> child.shardId() == childId);
  }

  /**
   * Begins the replays, flushes and snapshots that are due. Call it every 100 ms or so; never
   * waits.
   *
   * @param mayAdvance whether the log before a new snapshot may go; may block
   */
  public void tick(BooleanSupplier mayAdvance) {
    replayIfDue();
    ticksWithGaps = replays.hasGaps() || isReplaying() ? ticksWithGaps + 1 : 0;
    if (ticksWithGaps > 0 && ticksWithGaps < GAP_TICKS) {
      return;
    }
    if (snapshots.isFlushed(shardSet)
        || snapshots.next(shardSet.index()) != null
        || !snapshots.overdue().isEmpty()) {
      snapshotting.begin(() -> {
        snapshots.flushOverdue();
        if (mayAdvance.getAsBoolean()) {
          snapshot();
        }
      });
    }
  }

  /** Moves the snapshot as far as the shards have flushed. */
  public void snapshot() {
    synchronized (storing) {
      if (closed) {
        return;
      }
      synchronized (lock) {
        if (snapshots.isFlushed(shardSet)) {
          snapshots.addCandidate(shardSet);
        }
      }
      Snapshots.Candidate next = snapshots.next(shardSet.index());
      try {
        if (next != null) {
          snapshots.advance(next);
        }
        storeFailed = false;
      } catch (IOException e) {
        if (!storeFailed) {
          LOG.warn(
              "group {}: its log stays until the shard set can be stored", shardSet.group(), e);
        }
        storeFailed = true;
      }
      synchronized (lock) {
        releaseWhoLeft();
      }
    }
  }

  private void replayIfDue() {
    if (replays.isDue()) {
      replaying.begin(() -> {
        try {
          replays.runDue();
        } catch (IOException | RuntimeException | Error failure) {
          replayFailed(failure);
        }
      });
    }
  }

  private void replayFailed(Throwable failure) {
    if (!closed) {
      listener.failed("group " + shardSet.group() + " cannot apply its log again", failure);
    }
  }

  private long settledIndex() {
    synchronized (lock) {
      return closed ? -1 : shardSet.index();
    }
  }

  @GuardedBy("lock")
  private void noteWhoLeft() {
    for (ReplicaStore store : stores.all()) {
      if (shardSet.entry(store.shardId()) == null) {
        left.putIfAbsent(store.shardId(), shardSet.index());
      } else {
        left.remove(store.shardId());
      }
    }
  }

  /** A restart replays the log after the snapshot, and needs every shard that it names. */
  @GuardedBy("lock")
  private void releaseWhoLeft() {
    noteWhoLeft();
    for (long shardId : List.copyOf(left.keySet())) {
      if (left.getOrDefault(shardId, Long.MAX_VALUE) <= snapshots.durable().index()) {
        left.remove(shardId);
        stores.release(shardId);
      }
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /** From now on nothing is applied: what is committed is in the log, for the next start. */
  @Override
  public void close() {
    synchronized (storing) {
      synchronized (lock) {
        closed = true;
      }
    }
    replays.close();
  }

  /** The threads that read files for the groups of this node. */
  public Executor readers() {
    return readers;
  }
}
