package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.router.Limits;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a transaction has read and written, and its commit. It lays the run's own writes
 * over what {@link TransactionReads} fetches. Thread-safe; no call is made under the monitor.
 */
final class TransactionState {
  /** Fewer reads from the cache are no loop, however long the function works between them. */
  private static final int LOOP_READS = 8;

  private final ViewRun run;
  private final TransactionReads source;

  @GuardedBy("this")
  private final ReadSet reads = new ReadSet();

  @GuardedBy("this")
  private final WriteSet writes = new WriteSet();

  @GuardedBy("this")
  private final KeyCounts counts = new KeyCounts();

  /** Scans that have not ended, and began after the last write. */
  @GuardedBy("this")
  private final Set<TransactionScan> scanning = new HashSet<>();

  @GuardedBy("this")
  private final List<KvLock> locks = new ArrayList<>();

  /** Reads since the run last fetched anything or changed a further key. */
  @GuardedBy("this")
  private long idleReads;

  @GuardedBy("this")
  private long idleSinceNanos;

  /** Set once it has passed a limit. It commits nothing then, even if the function goes on. */
  @GuardedBy("this")
  private @Nullable KvException refusal;

  @GuardedBy("this")
  private boolean ended;

  /**
   * A key that the function asks for.
   *
   * @param change the run's writes to it before that
   * @param lacking whether it must be fetched
   */
  private record Wanted(ByteString key, WriteSet.Change change, boolean lacking) {}

  TransactionState(ViewRun run) {
    this.run = run;
    this.source = new TransactionReads(run);
  }

  /**
   * @param conflicts whether the commit depends on them
   */
  CompletableFuture<List<Optional<KvEntry>>> get(
      List<byte[]> keys, boolean conflicts, Waiting way) {
    return Waiting.attempt(() -> {
      List<Wanted> wanted = want(Requests.keys(keys));
      List<ByteString> lacking =
          wanted.stream().filter(Wanted::lacking).map(Wanted::key).distinct().toList();
      CompletableFuture<List<Optional<KvEntry>>> fetched =
          lacking.isEmpty()
              ? CompletableFuture.completedFuture(List.of())
              : source.values(lacking, !conflicts, way);
      return fetched.thenApply(found -> entries(wanted, lacking, found, conflicts));
    });
  }

  private synchronized List<Wanted> want(List<ByteString> keys) {
    beginRead();
    List<Wanted> wanted = new ArrayList<>();
    for (ByteString key : keys) {
      WriteSet.Change change = writes.of(key);
      wanted.add(new Wanted(key, change, !change.overwrites() && !reads.has(key)));
    }
    return wanted;
  }

  /** If the run has ended, the function did not wait for them, so they had no effect on it. */
  private synchronized List<Optional<KvEntry>> entries(
      List<Wanted> wanted,
      List<ByteString> keys,
      List<Optional<KvEntry>> found,
      boolean conflicts) {
    Map<ByteString, Optional<KvEntry>> fetched = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      fetched.put(keys.get(i), found.get(i));
      reads.add(keys.get(i), found.get(i));
      idleReads = 0;
    }
    List<Optional<KvEntry>> entries = new ArrayList<>();
    for (Wanted each : wanted) {
      Optional<KvEntry> stored = Optional.empty();
      if (!each.change().overwrites()) {
        stored = fetched.getOrDefault(each.key(), reads.cached(each.key()));
        if (conflicts && !ended) {
          reads.read(each.key(), stored);
        }
      }
      entries.add(each.change().apply(stored, true));
    }
    checkLimits();
    return entries;
  }

  CompletableFuture<List<KvEntry>> scan(ScanOptions options, Waiting way) {
    return Waiting.attempt(() -> {
      TransactionScan scan = begin(options);
      return Waiting.repeat(() -> fetch(scan, way)).thenApply(done -> scan.entries());
    });
  }

  private synchronized TransactionScan begin(ScanOptions options) {
    beginRead();
    TransactionScan scan = new TransactionScan(options, reads, writes);
    scanning.add(scan);
    return scan;
  }

  /** The next page that a scan lacks; null at its end. */
  private @Nullable CompletableFuture<?> fetch(TransactionScan scan, Waiting way) {
    ScanOptions lacking = advance(scan);
    return lacking == null
        ? null
        : source.firstPage(lacking, way).thenAccept(page -> add(scan, lacking, page));
  }

  private synchronized @Nullable ScanOptions advance(TransactionScan scan) {
    checkRunning();
    ScanOptions lacking = scan.advance();
    if (lacking == null) {
      scanning.remove(scan);
    }
    checkLimits();
    return lacking;
  }

  private synchronized void add(
      TransactionScan scan, ScanOptions asked, ScanPageOperation.Page page) {
    checkRunning();
    scan.add(asked, page);
    idleReads = 0;
  }

  CompletableFuture<Long> count(ScanOptions options, Waiting way) {
    return Waiting.attempt(() -> {
      OptionalLong known = recount(options);
      return known.isPresent()
          ? CompletableFuture.completedFuture(known.getAsLong())
          : scan(options.keysOnly(), way).thenApply(found -> counted(options, found));
    });
  }

  private synchronized OptionalLong recount(ScanOptions options) {
    Requests.check(options);
    OptionalLong all = counts.count(KeySpan.of(options.start(), options.end()));
    if (all.isEmpty()) {
      return all;
    }
    beginRead();
    return options.limit() == 0 ? all : OptionalLong.of(Math.min(options.limit(), all.getAsLong()));
  }

  private synchronized long counted(ScanOptions options, List<KvEntry> found) {
    if (options.limit() == 0 || found.size() < options.limit()) {
      counts.scanned(KeySpan.of(options.start(), options.end()), found, writes);
    }
    return found.size();
  }

  synchronized void write(Mutation change) {
    checkRunning();
    checkLimits();
    scanning.forEach(TransactionScan::ignoreLaterWrites);
    scanning.clear();
    int keys = writes.changes().size();
    writes.add(change);
    counts.written(change);
    idleReads = writes.changes().size() > keys ? 0 : idleReads;
    checkLimits();
  }

  synchronized void ifHeld(KvLock lock) {
    checkRunning();
    if (!locks.contains(lock)) {
      locks.add(lock);
    }
  }

  /** No call, and so no call's deadline, would ever end a loop over what the run knows already. */
  @GuardedBy("this")
  private void beginRead() {
    checkRunning();
    long now = run.core().now();
    if (idleReads++ == 0) {
      idleSinceNanos = now;
    } else if (idleReads > LOOP_READS && now - idleSinceNanos > run.callNanos()) {
      throw new KvException.DeadlineExceeded(
          "the transaction has read only the same keys again for longer than its deadline, and"
              + " changed nothing. A run never sees the later writes of others: end its loop",
          false,
          null);
    }
  }

  @GuardedBy("this")
  private void checkRunning() {
    if (ended) {
      throw new IllegalStateException(
          "this run of the transaction has ended: use it only within its function");
    }
  }

  @GuardedBy("this")
  private void checkLimits() {
    boolean tooMany = reads.items() + writes.items() > Limits.TRANSACTION_ITEMS;
    if (refusal == null && (tooMany || reads.bytes() + writes.bytes() > Limits.TRANSACTION_BYTES)) {
      refusal =
          new KvException.InvalidRequest(
              ErrorReason.BATCH_TOO_LARGE,
              "the changes of the transaction and the keys that it has read pass the limit of "
                  + (tooMany
                      ? Limits.TRANSACTION_ITEMS + " keys"
                      : Limits.TRANSACTION_BYTES + " bytes")
                  + ": split it, or use client.read if it writes nothing",
              "mutations",
              false);
    }
    if (refusal != null) {
      throw refusal;
    }
  }

  synchronized void end() {
    ended = true;
  }

  /**
   * Commits a run that has ended. One without writes was serial at its moment, so only its locks
   * are checked.
   *
   * @param withWrites false if the function has thrown
   * @return the condition that a conflict has made fail
   */
  CompletableFuture<Optional<Condition>> commit(boolean withWrites, Waiting way) {
    KvBatch batch = KvBatch.create().withoutVersions();
    List<KvLock> held;
    synchronized (this) {
      held = List.copyOf(locks);
      if (withWrites) {
        checkLimits();
        writes.addTo(batch);
      }
      if (!batch.isEmpty()) {
        held.forEach(batch::ifHeld);
        reads.guard(batch);
      }
    }
    if (batch.isEmpty()) {
      return check(held, way).thenApply(all -> Optional.empty());
    }
    return way.call(run.core(), Requests.commit(batch, run.deadline()))
        .thenApply(result -> {
          if (result.applied()) {
            return Optional.empty();
          } else if (result.failedCondition() < held.size()) {
            throw new KvException.LockLost(held.get(result.failedCondition()));
          }
          return Optional.of(batch.toRequest().getConditions(result.failedCondition()));
        });
  }

  /** A lock that is held now was held all along. */
  private CompletableFuture<Void> check(List<KvLock> held, Waiting way) {
    if (held.isEmpty()) {
      return CompletableFuture.allOf();
    }
    List<byte[]> keys = held.stream().map(KvLock::key).toList();
    return way.call(run.core(), Requests.batchGet(keys, run.deadline()))
        .thenAccept(found -> {
          for (int i = 0; i < held.size(); i++) {
            byte[] holder = found.get(i).map(KvEntry::value).orElse(null);
            if (!Arrays.equals(holder, held.get(i).value())) {
              throw new KvException.LockLost(held.get(i));
            }
          }
        });
  }
}
