package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much of a group's log is still needed. A <em>snapshot</em> holds no data: it is the
 * {@link ShardSet} of a past log position. A restart replays the log from there, and what lies
 * before may be purged.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every shard of the snapshot has flushed its last step up to there. The only exceptions are
 *       shards that a repair must fetch anyway: those that were {@linkplain #passOver passed over},
 *       and those of a snapshot that a peer gave. A restart takes them for lost files, and does not
 *       serve them.
 *   <li>The snapshot's index never falls.
 *   <li>{@link #durable} shows a snapshot only once a restart would find it, or a later one: in its
 *       files, or in the engine of a solo group.
 *   <li>A shard that has left the group keeps the group's own snapshots before that entry until its
 *       last flush has ended, although later positions do not list it.
 *   <li>The candidates for the next snapshot are immutable copies in the order of the log, and few.
 * </ol>
 *
 * <p>The usual way to take a snapshot is to flush everything at the applied index. With hundreds of
 * shards in a group, that would write hundreds of small SST files at once. Here shards flush when
 * it suits them, and the snapshot follows: it moves to the newest candidate that all have passed. A
 * shard without writes holds nothing back. Only when the log gets long, in bytes or in entries, are
 * the shards flushed that hold its oldest part, a few at a time.
 *
 * <p>Thread-safe. The monitor is a leaf; the file lock is taken outside of it.
 */
public final class Snapshots {
  private static final int MAX_CANDIDATES = 32;
  private static final int CANDIDATES_PER_LIMIT = 16;
  private static final long CANDIDATE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int FLUSHES_AT_ONCE = 4;

  /**
   * Files of a shard that has left stay until a snapshot is past that; so one follows this soon.
   */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ShardStores.Claims stores;
  private final ShardSetFiles files;
  private final long limitBytes;
  private final LongSupplier limitEntries;
  private final LongSupplier nanoTime;
  private final Object fileLock = new Object();

  /** Flushes that were asked for here and have not ended, by shard. */
  private final Set<Long> flushing = ConcurrentHashMap.newKeySet();

  /** For each running flush of a dropped shard, the log index of the drop. */
  private final Queue<Long> dropping = new ConcurrentLinkedQueue<>();

  /** Oldest first. */
  @GuardedBy("this")
  private final List<Candidate> candidates = new ArrayList<>();

  /** The last change, with the time of the first of those that share its flushes. */
  @GuardedBy("this")
  private @Nullable Candidate change;

  /** Of log, applied since the start. */
  @GuardedBy("this")
  private long bytes;

  /** The last entry that was applied. */
  @GuardedBy("this")
  private long applied = -1;

  // Written under the file lock, read without it.
  private volatile Candidate durable;
  private volatile boolean stored;

  /** Written by the thread that ticks. */
  private volatile Waiver waiver = new Waiver(Set.of(), () -> -1);

  private record Waiver(Set<Long> shards, LongSupplier upTo) {}

  /** A copy of the shard set that may become the snapshot, after so many bytes of log. */
  record Candidate(ShardSet shardSet, long bytes, long nanos) {}

  Snapshots(StartingShardSet start, ShardStores.Claims stores, GroupState.Setup setup) {
    this.stores = stores;
    this.files = start.files();
    this.stored = start.stored();
    this.limitBytes = setup.unflushedLogBytes();
    this.limitEntries = setup.unflushedEntries();
    this.nanoTime = setup.nanoTime();
    this.durable = new Candidate(start.shardSet().copy(), 0, nanoTime.getAsLong());
  }

  /** The shard set that a restart begins with, or an earlier one. */
  public ShardSet durable() {
    return durable.shardSet();
  }

  /** Bytes of log that were applied since the snapshot. */
  public synchronized long unflushedBytes() {
    return bytes - durable.bytes();
  }

  /** Snapshots up to an index do not wait for those of some shards that are behind. */
  public void passOver(Set<Long> shardIds, LongSupplier upTo) {
    waiver = new Waiver(shardIds, upTo);
  }

  /** Whether a store lacks steps that no log on this node has. */
  public boolean hasPassed(ReplicaStore store) {
    ShardSetEntry listed = durable().entry(store.shardId());
    return listed != null && !store.reaches(listed.last().index());
  }

  /** An entry was applied to a shard set. */
  synchronized void applied(ShardSet live, long entryBytes) {
    assert live.index() > applied : "entry " + live.index() + " comes after " + applied;
    bytes += entryBytes;
    applied = live.index();
    Candidate last = newest();
    if (live.changedAt() == live.index()) {
      Candidate now = addCandidate(live);
      change =
          change == null || now.nanos() - change.nanos() >= SETTLE_NANOS
              ? now
              : new Candidate(now.shardSet(), bytes, change.nanos());
    } else if (bytes - last.bytes() >= limitBytes / CANDIDATES_PER_LIMIT
        || live.index() - last.shardSet().index() > limitEntries.getAsLong() / CANDIDATES_PER_LIMIT
        || nanoTime.getAsLong() - last.nanos() >= CANDIDATE_NANOS) {
      addCandidate(live);
    }
  }

  /** Copies the live shard set, which nobody may change meanwhile. */
  @CanIgnoreReturnValue
  synchronized Candidate addCandidate(ShardSet live) {
    assert candidates.isEmpty() || newest().shardSet().index() <= live.index() : "invariant 5";
    if (candidates.size() == MAX_CANDIDATES) {
      candidates.remove(
          (int)
              Collections.min(
                  IntStream.range(1, MAX_CANDIDATES - 1).boxed().toList(),
                  Comparator.comparingLong(this::bytesAround)));
    }
    Candidate candidate = new Candidate(live.copy(), bytes, nanoTime.getAsLong());
    candidates.add(candidate);
    return candidate;
  }

  private synchronized long bytesAround(int index) {
    return candidates.get(index + 1).bytes() - candidates.get(index - 1).bytes();
  }

  synchronized Candidate newest() {
    return candidates.isEmpty() ? durable : candidates.getLast();
  }

  /** No snapshot reaches this log index before the flush has ended, however it ends. */
  void keepLog(long index, CompletableFuture<?> flush) {
    dropping.add(index);
    var _ = flush.whenComplete((done, failure) -> dropping.remove(index));
  }

  /** Whether such a flush keeps the snapshot before a log index. */
  boolean isHeldBefore(long index) {
    return !dropping.isEmpty() && dropping.stream().anyMatch(drop -> drop <= index);
  }

  /** Whether a shard set could become the snapshot. Never waits. */
  boolean isFlushed(ShardSet shardSet) {
    if (shardSet.index() <= durable().index() || isHeldBefore(shardSet.index())) {
      return false;
    }
    Waiver now = waiver;
    for (ShardSetEntry listed : shardSet.entries()) {
      ReplicaStore store = stores.find(listed.shardId());
      if (store == null) {
        return false;
      }
      long last = listed.last().index();
      boolean waived =
          now.shards().contains(listed.shardId())
              && !store.reaches(last)
              && shardSet.index() <= now.upTo().getAsLong();
      if (!waived && !store.hasFlushed(last)) {
        return false;
      }
    }
    return true;
  }

  /** The newest that can become the snapshot, up to an index; null when there is none. */
  synchronized @Nullable Candidate next(long upTo) {
    ReplicaStore solo = stored ? null : stores.find(files.group());
    if (solo != null) {
      ShardSet flushed = ShardSet.solo(files.group(), Position.of(solo.flushed()));
      if (!solo.shared() && flushed.index() <= upTo && isFlushed(flushed)) {
        return new Candidate(flushed, bytes, nanoTime.getAsLong());
      }
    }
    Candidate found = null;
    for (Candidate candidate : candidates) {
      if (isFlushed(candidate.shardSet())) {
        found = candidate;
      }
    }
    return found == null && change != null && isFlushed(change.shardSet()) ? change : found;
  }

  /** Makes a candidate the snapshot, unless a later one is. The caller answers for invariant 1. */
  void advance(Candidate next) throws IOException {
    synchronized (fileLock) {
      if (next.shardSet().index() > durable().index()) {
        if (stored || next.shardSet().founded() || stores.get(files.group()).shared()) {
          files.write(next.shardSet());
          stored = true;
        }
        assert stored || !next.shardSet().founded() : "invariant 3";
        durable = next;
      }
    }
    synchronized (this) {
      candidates.removeIf(candidate -> candidate.shardSet().index() <= next.shardSet().index());
      if (change != null && change.shardSet().index() <= next.shardSet().index()) {
        change = null;
      }
    }
  }

  /** Makes a peer's shard set the snapshot, unless a later one is. */
  void install(ShardSet shardSet) throws IOException {
    advance(new Candidate(shardSet, durable.bytes() + unflushedBytes(), nanoTime.getAsLong()));
  }

  /**
   * From now on the shard set has its files: the engine of a solo group is about to stop telling
   * it.
   */
  public void store() throws IOException {
    if (!stored) {
      synchronized (fileLock) {
        files.write(durable());
        stored = true;
      }
    }
  }

  /** The stores to flush now. Never waits. */
  List<ReplicaStore> overdue() {
    List<ReplicaStore> due = due();
    if (due.isEmpty()) {
      return due;
    }
    return due.stream()
        .filter(store -> !flushing.contains(store.shardId()))
        .limit(Math.max(0, FLUSHES_AT_ONCE - flushing.size()))
        .toList();
  }

  void flushOverdue() {
    for (ReplicaStore store : overdue()) {
      flushing.add(store.shardId());
      var _ =
          store.flushes().flush().whenComplete((done, failure) -> flushing.remove(store.shardId()));
    }
  }

  /**
   * The stores that hold back the oldest shard set which should be flushed by now: the one before
   * it would keep too long a log. Its own age says little, because candidates may lie far apart.
   */
  private synchronized List<ReplicaStore> due() {
    long entries = limitEntries.getAsLong();
    Candidate before = durable;
    for (Candidate candidate : candidates) {
      if (bytes - before.bytes() >= limitBytes
          || applied - before.shardSet().index() >= entries - entries / 4) {
        List<ReplicaStore> found = unflushed(candidate.shardSet());
        if (!found.isEmpty()) {
          return found;
        }
      }
      before = candidate;
    }
    return change != null && nanoTime.getAsLong() - change.nanos() >= SETTLE_NANOS
        ? unflushed(change.shardSet())
        : List.of();
  }

  /**
   * Without those that are behind: no flush helps them, and a later shard set may not need them.
   */
  private List<ReplicaStore> unflushed(ShardSet shardSet) {
    List<ReplicaStore> found = new ArrayList<>();
    for (ShardSetEntry listed : shardSet.entries()) {
      ReplicaStore store = stores.find(listed.shardId());
      long last = listed.last().index();
      if (store != null && store.reaches(last) && store.flushed().index() < last) {
        found.add(store);
      }
    }
    return found;
  }
}
