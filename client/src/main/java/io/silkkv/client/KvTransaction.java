package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One run of the function of {@link KvClient#transact}. Its writes wait in the client, and are
 * committed if no key that it read has changed. It reads its own writes, with version 0, and a key
 * that it reads twice gives the same entry. Thread-safe; of no use once the function has ended.
 */
public final class KvTransaction {
  private final KvClient client;

  /** Keys as of one moment, with which the run before this one ended. */
  private final Map<ByteString, Optional<KvEntry>> snapshot;

  // The limits of a commit bound these.
  @GuardedBy("this")
  private final Map<ByteString, Optional<KvEntry>> reads = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Map<ByteString, Optional<KvEntry>> writes = new HashMap<>();

  /** Values that lie over the other two maps: their TTL is that of the entry below. */
  @GuardedBy("this")
  private final Map<ByteString, byte[]> replaced = new HashMap<>();

  @GuardedBy("this")
  private final List<KvLock> locks = new ArrayList<>();

  @GuardedBy("this")
  private final KvBatch batch = KvBatch.create();

  @GuardedBy("this")
  private final Map<ByteString, Optional<KvEntry>> nextSnapshot = new HashMap<>();

  @GuardedBy("this")
  private boolean ended;

  /**
   * @param client whose reads are linearizable
   */
  KvTransaction(KvClient client, Map<ByteString, Optional<KvEntry>> snapshot) {
    this.client = client;
    this.snapshot = snapshot;
  }

  /** The value of a key; empty when it is absent. */
  public Optional<KvEntry> get(byte[] key) {
    ByteString copy = ByteString.copyFrom(key);
    return replacing(copy).apply(isKnown(copy) ? known(copy) : read(copy, client.get(key)));
  }

  /** The value of a key, given as UTF-8. */
  public Optional<KvEntry> get(String key) {
    return get(utf8(key));
  }

  /** {@link #get(byte[])} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(byte[] key) {
    ByteString copy = ByteString.copyFrom(key);
    UnaryOperator<Optional<KvEntry>> own = replacing(copy);
    return isKnown(copy)
        ? CompletableFuture.completedFuture(own.apply(known(copy)))
        : client.async().get(key).thenApply(found -> own.apply(read(copy, found)));
  }

  /** {@link #get(String)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(String key) {
    return getAsync(utf8(key));
  }

  /** The values of several keys in one round trip, one for each, in their order. */
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    List<ByteString> copies = keys.stream().map(ByteString::copyFrom).toList();
    List<ByteString> missing = copies.stream().filter(key -> !isKnown(key)).distinct().toList();
    List<Optional<KvEntry>> found = client.batchGet(arrays(missing));
    for (int i = 0; i < missing.size(); i++) {
      var unused = read(missing.get(i), found.get(i));
    }
    return copies.stream().map(key -> replacing(key).apply(known(key))).toList();
  }

  /** Sets the value of a key. */
  public synchronized void put(byte[] key, byte[] value) {
    write(key, Optional.of(new KvEntry(key.clone(), value.clone(), 0)));
    batch.put(key, value);
  }

  /** Sets the value of a key, both as UTF-8. */
  public void put(String key, String value) {
    put(utf8(key), utf8(value));
  }

  /** Sets the value of a key for a time, which counts from the commit. */
  public synchronized void put(byte[] key, byte[] value, Duration ttl) {
    write(key, Optional.of(new KvEntry(key.clone(), value.clone(), 0, KvBatch.millis(ttl))));
    batch.put(key, value, ttl);
  }

  /** Sets the value of a key for a time, both as UTF-8. */
  public void put(String key, String value, Duration ttl) {
    put(utf8(key), utf8(value), ttl);
  }

  /**
   * Sets the value of a key, which keeps its TTL. An absent or expired key gets none. A later get
   * of the key reads it, for the time left.
   */
  public synchronized void putKeepingTtl(byte[] key, byte[] value) {
    checkRunning();
    replaced.put(ByteString.copyFrom(key), value.clone());
    batch.putKeepingTtl(key, value);
  }

  /** Sets the value of a key, which keeps its TTL, both as UTF-8. */
  public void putKeepingTtl(String key, String value) {
    putKeepingTtl(utf8(key), utf8(value));
  }

  /** Removes a key; fine when it is absent. */
  public synchronized void delete(byte[] key) {
    write(key, Optional.empty());
    batch.delete(key);
  }

  /** Removes a key, given as UTF-8. */
  public void delete(String key) {
    delete(utf8(key));
  }

  /** Makes the transaction fail with {@link KvException.LockLost} unless it still has the lock. */
  public synchronized void ifHeld(KvLock lock) {
    checkRunning();
    locks.add(lock);
    batch.ifHeld(lock);
  }

  private synchronized boolean isKnown(ByteString key) {
    checkRunning();
    return writes.containsKey(key) || reads.containsKey(key) || snapshot.containsKey(key);
  }

  private synchronized Optional<KvEntry> known(ByteString key) {
    return writes.containsKey(key)
        ? writes.get(key)
        : read(key, snapshot.getOrDefault(key, Optional.empty()));
  }

  /** What the puts that keep a TTL have so far made of a key's entry. */
  private synchronized UnaryOperator<Optional<KvEntry>> replacing(ByteString key) {
    byte[] value = replaced.get(key);
    if (value == null) {
      return UnaryOperator.identity();
    }
    return below ->
        Optional.of(
            new KvEntry(
                key.toByteArray(),
                value,
                0,
                below.flatMap(KvEntry::timeLeft).map(Duration::toMillis).orElse(0L)));
  }

  /** The first answer counts. One that the function did not wait for had no effect on it. */
  private synchronized Optional<KvEntry> read(ByteString key, Optional<KvEntry> found) {
    return ended ? found : reads.computeIfAbsent(key, unused -> found);
  }

  @GuardedBy("this")
  private void write(byte[] key, Optional<KvEntry> entry) {
    checkRunning();
    ByteString copy = ByteString.copyFrom(key);
    writes.put(copy, entry);
    replaced.remove(copy);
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
    reads.forEach(
        (key, found) ->
            found.ifPresentOrElse(
                entry -> batch.ifVersion(key.toByteArray(), entry.version()),
                () -> batch.ifAbsent(key.toByteArray())));
    return batch;
  }

  /** Whether the commit ends the transaction. */
  synchronized boolean isSettledBy(CommitResult result) {
    if (!result.applied() && result.failedCondition() < locks.size()) {
      throw new KvException.LockLost(locks.get(result.failedCondition()));
    }
    return result.applied();
  }

  /** The keys of which a run that commits nothing needs a snapshot; none when its reads are one. */
  synchronized List<byte[]> unconfirmed() {
    if ((locks.isEmpty() && reads.size() <= 1) || isWithinSnapshot()) {
      return List.of();
    }
    return Stream.concat(locks.stream().map(KvLock::key), arrays(reads.keySet()).stream()).toList();
  }

  @GuardedBy("this")
  private boolean isWithinSnapshot() {
    return snapshot.keySet().containsAll(reads.keySet())
        && locks.stream().allMatch(lock -> isHeld(lock, snapshot));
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
    for (Map.Entry<ByteString, Optional<KvEntry>> read : reads.entrySet()) {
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

  /** The next run. It reads from this one's snapshot, so writers cannot starve a reader. */
  synchronized KvTransaction again() {
    return new KvTransaction(client, Map.copyOf(nextSnapshot));
  }

  private static List<byte[]> arrays(Collection<ByteString> keys) {
    return keys.stream().map(ByteString::toByteArray).toList();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
