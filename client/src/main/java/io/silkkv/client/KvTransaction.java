package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the function of {@link KvClient#transact}. Its writes wait in the client, and are
 * committed if no key has appeared, changed, expired or gone in what it read. It reads its own
 * writes, with version 0, and what it reads twice gives the same entries. Thread-safe; of no use
 * once the function has ended.
 */
public final class KvTransaction implements Reads {
  private final ReadSource source;

  /** Keys as of one moment, with which the run before this one ended. */
  private final Map<ByteString, Optional<KvEntry>> snapshot;

  @GuardedBy("this")
  private final ReadSet reads = new ReadSet();

  @GuardedBy("this")
  private final WriteSet writes = new WriteSet();

  /** Scans that have not ended, and began after the last write. */
  @GuardedBy("this")
  private final Set<TransactionScan> scanning = new HashSet<>();

  @GuardedBy("this")
  private final List<KvLock> locks = new ArrayList<>();

  @GuardedBy("this")
  private final KvBatch batch = KvBatch.create().withoutVersions();

  @GuardedBy("this")
  private final Map<ByteString, Optional<KvEntry>> nextSnapshot = new HashMap<>();

  @GuardedBy("this")
  private boolean ended;

  KvTransaction(ReadSource source, Map<ByteString, Optional<KvEntry>> snapshot) {
    this.source = source;
    this.snapshot = snapshot;
  }

  /** The value of a key; empty when it is absent. */
  @Override
  public Optional<KvEntry> get(byte[] key) {
    Wanted wanted = want(key);
    return entry(wanted, wanted.lacking() ? source.get(key) : null);
  }

  /** The value of a key, given as UTF-8. */
  public Optional<KvEntry> get(String key) {
    return get(utf8(key));
  }

  /** The value of a key of parts. */
  public Optional<KvEntry> get(Key key) {
    return get(key.bytes());
  }

  /** {@link #get(byte[])} without blocking. */
  @Override
  public CompletableFuture<Optional<KvEntry>> getAsync(byte[] key) {
    Wanted wanted = want(key);
    return wanted.lacking()
        ? source.getAsync(key).thenApply(found -> entry(wanted, found))
        : CompletableFuture.completedFuture(wanted).thenApply(known -> entry(known, null));
  }

  /** {@link #get(String)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(String key) {
    return getAsync(utf8(key));
  }

  /** The values of several keys in one round trip, one for each, in their order. */
  @Override
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    List<Wanted> wanted = keys.stream().map(this::want).toList();
    List<ByteString> lacking =
        wanted.stream().filter(Wanted::lacking).map(Wanted::key).distinct().toList();
    List<Optional<KvEntry>> found = source.batchGet(arrays(lacking));
    Map<ByteString, Optional<KvEntry>> fetched = new HashMap<>();
    for (int i = 0; i < lacking.size(); i++) {
      fetched.put(lacking.get(i), found.get(i));
    }
    return wanted.stream().map(each -> entry(each, fetched.get(each.key()))).toList();
  }

  /**
   * The entries of a range, in order. A scan that stops at its limit has read only up to its last
   * key, and no scan reads a key that the run has put or deleted before.
   *
   * @throws KvException.InvalidRequest as soon as the run has read more than 10,000 keys, or its
   *     scans more than 64 MiB
   */
  @Override
  public List<KvEntry> scan(ScanOptions options) {
    TransactionScan scan = begin(options);
    ScanOptions lacking = advance(scan);
    while (lacking != null) {
      lacking = advance(scan, lacking, source.firstPage(lacking));
    }
    return scan.entries();
  }

  /** {@link #scan} without blocking. */
  @Override
  public CompletableFuture<List<KvEntry>> scanAsync(ScanOptions options) {
    return CompletableFuture.completedFuture(options)
        .thenApply(this::begin)
        .thenCompose(scan -> finish(scan, advance(scan)));
  }

  private CompletableFuture<List<KvEntry>> finish(
      TransactionScan scan, @Nullable ScanOptions lacking) {
    return lacking == null
        ? CompletableFuture.completedFuture(scan.entries())
        : source
            .firstPageAsync(lacking)
            .thenCompose(page -> finish(scan, advance(scan, lacking, page)));
  }

  /** How many entries {@link #scan} would give. It reads the same keys, within the same limits. */
  @Override
  public long count(ScanOptions options) {
    return scan(options.keysOnly()).size();
  }

  /** {@link #count} without blocking. */
  @Override
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return scanAsync(options.keysOnly()).thenApply(keys -> (long) keys.size());
  }

  /** Sets the value of a key. */
  public void put(byte[] key, byte[] value) {
    write(changes -> changes.put(key, value));
  }

  /** Sets the value of a key, both as UTF-8. */
  public void put(String key, String value) {
    put(utf8(key), utf8(value));
  }

  /** Sets the value of a key of parts. */
  public void put(Key key, byte[] value) {
    put(key.bytes(), value);
  }

  /** Sets the value of a key of parts to a text, as UTF-8. */
  public void put(Key key, String value) {
    put(key.bytes(), utf8(value));
  }

  /** Sets the value of a key for a time, which counts from the commit. */
  public void put(byte[] key, byte[] value, Duration ttl) {
    write(changes -> changes.put(key, value, ttl));
  }

  /** Sets the value of a key for a time, both as UTF-8. */
  public void put(String key, String value, Duration ttl) {
    put(utf8(key), utf8(value), ttl);
  }

  /**
   * Sets the value of a key, which keeps its TTL. An absent or expired key gets none. A later get
   * of the key reads it, for the time left.
   */
  public void putKeepingTtl(byte[] key, byte[] value) {
    write(changes -> changes.putKeepingTtl(key, value));
  }

  /** Sets the value of a key, which keeps its TTL, both as UTF-8. */
  public void putKeepingTtl(String key, String value) {
    putKeepingTtl(utf8(key), utf8(value));
  }

  /** Gives a key a new TTL, which counts from the commit; nothing when it is absent. */
  public void touch(byte[] key, Duration ttl) {
    write(changes -> changes.touch(key, ttl));
  }

  /** Gives a key, given as UTF-8, a new TTL. */
  public void touch(String key, Duration ttl) {
    touch(utf8(key), ttl);
  }

  /**
   * Adds to a counter at the commit; see {@link KvClient#increment(byte[], long)}. That does not
   * read the key, so it causes no conflict. A later get gives the sum, and does read it. A run has
   * up to 64 increments.
   */
  public void increment(byte[] key, long delta) {
    write(changes -> changes.increment(key, delta));
  }

  /** Adds to a counter whose key is given as UTF-8. */
  public void increment(String key, long delta) {
    increment(utf8(key), delta);
  }

  /** Adds to a counter, which gets a TTL if this creates it. */
  public void increment(byte[] key, long delta, Duration ttlIfNew) {
    write(changes -> changes.increment(key, delta, ttlIfNew));
  }

  /** Adds to a counter whose key is given as UTF-8, and which gets a TTL if this creates it. */
  public void increment(String key, long delta, Duration ttlIfNew) {
    increment(utf8(key), delta, ttlIfNew);
  }

  /** Removes a key; fine when it is absent. */
  public void delete(byte[] key) {
    write(changes -> changes.delete(key));
  }

  /** Removes a key, given as UTF-8. */
  public void delete(String key) {
    delete(utf8(key));
  }

  /** Removes a key of parts. */
  public void delete(Key key) {
    delete(key.bytes());
  }

  /**
   * Removes the keys that are in a range at the commit, however many, without reading them; see
   * {@link KvBatch#deleteRange(byte[], byte[])}.
   */
  public void deleteRange(byte[] start, byte[] end) {
    write(changes -> changes.deleteRange(start, end));
  }

  /** Removes all keys of a range, given as UTF-8. */
  public void deleteRange(String start, String end) {
    deleteRange(utf8(start), utf8(end));
  }

  /** Removes all keys that start with a prefix, which must not be empty. */
  public void deletePrefix(byte[] prefix) {
    write(changes -> changes.deletePrefix(prefix));
  }

  /** Removes all keys that start with a prefix, given as UTF-8. */
  public void deletePrefix(String prefix) {
    deletePrefix(utf8(prefix));
  }

  /** Makes the transaction fail with {@link KvException.LockLost} unless it still has the lock. */
  public synchronized void ifHeld(KvLock lock) {
    checkRunning();
    locks.add(lock);
    batch.ifHeld(lock);
  }

  /**
   * A key that the function asks for.
   *
   * @param change the run's writes to it before that
   * @param lacking whether it must be fetched
   */
  private record Wanted(ByteString key, WriteSet.Change change, boolean lacking) {}

  private synchronized Wanted want(byte[] key) {
    checkRunning();
    ByteString copy = ByteString.copyFrom(key);
    WriteSet.Change change = writes.of(copy);
    Optional<KvEntry> earlier = snapshot.get(copy);
    if (earlier != null && !change.overwrites() && !reads.has(copy)) {
      reads.add(copy, earlier);
    }
    return new Wanted(copy, change, !change.overwrites() && !reads.has(copy));
  }

  /**
   * @param fetched null if the key was not lacking
   */
  @SuppressWarnings("NullableOptional") // an empty one is an answer: the key is absent
  private synchronized Optional<KvEntry> entry(Wanted wanted, @Nullable Optional<KvEntry> fetched) {
    if (wanted.change().overwrites()) {
      return wanted.change().apply(Optional.empty(), true);
    }
    if (ended && fetched != null) {
      // The function did not wait for it, so it had no effect on the run.
      return wanted.change().apply(fetched, true);
    }
    checkRunning();
    if (fetched != null) {
      reads.add(wanted.key(), fetched);
    }
    return wanted.change().apply(reads.read(wanted.key(), true), true);
  }

  private synchronized TransactionScan begin(ScanOptions options) {
    checkRunning();
    TransactionScan scan = new TransactionScan(options, reads, writes);
    scanning.add(scan);
    return scan;
  }

  private synchronized @Nullable ScanOptions advance(TransactionScan scan) {
    checkRunning();
    ScanOptions lacking = scan.advance();
    if (lacking == null) {
      scanning.remove(scan);
    }
    return lacking;
  }

  private synchronized @Nullable ScanOptions advance(
      TransactionScan scan, ScanOptions asked, ScanPageOperation.Page page) {
    checkRunning();
    scan.add(asked, page);
    return advance(scan);
  }

  private synchronized void write(Consumer<KvBatch> change) {
    checkRunning();
    change.accept(batch);
    scanning.forEach(TransactionScan::ignoreLaterWrites);
    scanning.clear();
    writes.add(batch.lastChange());
  }

  @GuardedBy("this")
  private void checkRunning() {
    if (ended) {
      throw new IllegalStateException(
          "this run of the transaction has ended: use it only within its function");
    }
  }

  /**
   * Ends the run. Returns its writes on the condition of its reads; empty when it wrote nothing.
   */
  synchronized KvBatch end() {
    ended = true;
    reads.guard(batch);
    return batch;
  }

  /** Whether the commit ends the transaction. */
  synchronized boolean isSettledBy(CommitResult result) {
    if (!result.applied() && result.failedCondition() < locks.size()) {
      throw new KvException.LockLost(locks.get(result.failedCondition()));
    }
    return result.applied();
  }

  /**
   * Whether only its conditions can confirm a run that commits nothing. Otherwise a snapshot of
   * {@link #unconfirmed} does.
   */
  synchronized boolean needsCheck() {
    return reads.hasScanned() && !source.isOneMoment() && !isConfirmed();
  }

  /** The keys of which a run that commits nothing needs a snapshot; none when its reads are one. */
  synchronized List<byte[]> unconfirmed() {
    if (isConfirmed()) {
      return List.of();
    }
    return Stream.concat(locks.stream().map(KvLock::key), arrays(toCompare().keySet()).stream())
        .toList();
  }

  @GuardedBy("this")
  private boolean isConfirmed() {
    return (locks.isEmpty() && reads.isOneMoment())
        || (!reads.hasScanned()
            && snapshot.keySet().containsAll(reads.keysRead().keySet())
            && locks.stream().allMatch(lock -> isHeld(lock, snapshot)));
  }

  @GuardedBy("this")
  private Map<ByteString, Optional<KvEntry>> toCompare() {
    return source.isOneMoment() ? Map.of() : reads.keysRead();
  }

  private static boolean isHeld(KvLock lock, Map<ByteString, Optional<KvEntry>> entries) {
    return entries
        .getOrDefault(ByteString.copyFrom(lock.key()), Optional.empty())
        .filter(entry -> Arrays.equals(entry.value(), lock.value()))
        .isPresent();
  }

  /** Whether all reads still held in a snapshot of {@link #unconfirmed}. */
  synchronized boolean isConfirmedBy(List<Optional<KvEntry>> now) {
    if (now.isEmpty()) {
      return true;
    }
    Iterator<Optional<KvEntry>> entries = now.iterator();
    for (KvLock lock : locks) {
      nextSnapshot.put(ByteString.copyFrom(lock.key()), entries.next());
      if (!isHeld(lock, nextSnapshot)) {
        throw new KvException.LockLost(lock);
      }
    }
    boolean same = true;
    for (Map.Entry<ByteString, Optional<KvEntry>> read : toCompare().entrySet()) {
      Optional<KvEntry> entry = entries.next();
      nextSnapshot.put(read.getKey(), entry);
      same &= isUnchanged(read.getValue(), entry);
    }
    return same;
  }

  private static boolean isUnchanged(Optional<KvEntry> before, Optional<KvEntry> now) {
    if (before.isEmpty() || now.isEmpty()) {
      return before.isEmpty() && now.isEmpty();
    }
    if (before.get().version() != 0) {
      return before.get().version() == now.get().version();
    }
    // The node keeps no versions. Times left cannot be compared, so a TTL counts as a change.
    return Arrays.equals(before.get().value(), now.get().value())
        && before.get().timeLeft().isEmpty()
        && now.get().timeLeft().isEmpty();
  }

  synchronized boolean hasScanned() {
    return reads.hasScanned();
  }

  /** The next run. It reads from this one's snapshot, so writers cannot starve a reader. */
  synchronized KvTransaction again(ReadSource next) {
    return new KvTransaction(next, Map.copyOf(nextSnapshot));
  }

  private static List<byte[]> arrays(Collection<ByteString> keys) {
    return keys.stream().map(ByteString::toByteArray).toList();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
