package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * One run of the function of {@link KvClient#transact}. All its reads show one moment, under its
 * own writes, which have version 0. A read that cannot show that moment throws {@link
 * KvException.ViewExpired}, and the function runs again. Its writes wait in the client, and are
 * committed if no key has appeared, changed, expired or gone in what it read. A read or write that
 * takes it beyond the limits of a batch throws {@link KvException.InvalidRequest}. Thread-safe; of
 * no use once the function has ended.
 */
public final class KvTransaction implements Reads {
  private final TransactionState state;

  KvTransaction(ViewRun run) {
    this.state = new TransactionState(run);
  }

  /** The value of a key; empty when it is absent. */
  @Override
  public Optional<KvEntry> get(byte[] key) {
    return batchGet(List.of(key)).getFirst();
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
    return state.get(List.of(key), true, Waiting.ASYNC).thenApply(List::getFirst);
  }

  /** {@link #get(String)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> getAsync(String key) {
    return getAsync(utf8(key));
  }

  /** See {@link #getAsync(byte[])}. */
  public CompletableFuture<Optional<KvEntry>> getAsync(Key key) {
    return getAsync(key.bytes());
  }

  /** The values of several keys in one round trip, one for each, in their order. */
  @Override
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    return Waiting.result(state.get(keys, true, Waiting.BLOCKING));
  }

  /** The values of several keys, given as UTF-8. */
  public List<Optional<KvEntry>> batchGet(String... keys) {
    return batchGet(Requests.utf8(keys));
  }

  /** See {@link #batchGet(List)}. */
  public List<Optional<KvEntry>> batchGet(Key... keys) {
    return batchGet(Requests.bytes(keys));
  }

  /**
   * Like {@link #get(byte[])}, but the transaction commits even if the key has changed since. Use
   * it where a recent value will do, as for a soft limit.
   */
  public Optional<KvEntry> peek(byte[] key) {
    return Waiting.result(state.get(List.of(key), false, Waiting.BLOCKING)).getFirst();
  }

  /** Peeks at a key, given as UTF-8. */
  public Optional<KvEntry> peek(String key) {
    return peek(utf8(key));
  }

  /** See {@link #peek(byte[])}. */
  public Optional<KvEntry> peek(Key key) {
    return peek(key.bytes());
  }

  /** {@link #peek(byte[])} without blocking. */
  public CompletableFuture<Optional<KvEntry>> peekAsync(byte[] key) {
    return state.get(List.of(key), false, Waiting.ASYNC).thenApply(List::getFirst);
  }

  /** {@link #peek(String)} without blocking. */
  public CompletableFuture<Optional<KvEntry>> peekAsync(String key) {
    return peekAsync(utf8(key));
  }

  /** See {@link #peekAsync(byte[])}. */
  public CompletableFuture<Optional<KvEntry>> peekAsync(Key key) {
    return peekAsync(key.bytes());
  }

  /**
   * The entries of a range, in order. A scan that stops at its limit has read only up to its last
   * key.
   *
   * @throws KvException.InvalidRequest as soon as the run has read more than 10,000 keys, or its
   *     scans more than 64 MiB
   */
  @Override
  public List<KvEntry> scan(ScanOptions options) {
    return Waiting.result(state.scan(options, Waiting.BLOCKING));
  }

  /** {@link #scan} without blocking. */
  @Override
  public CompletableFuture<List<KvEntry>> scanAsync(ScanOptions options) {
    return state.scan(options, Waiting.ASYNC);
  }

  /** How many entries {@link #scan} would give. It reads the same keys, within the same limits. */
  @Override
  public long count(ScanOptions options) {
    return Waiting.result(state.count(options, Waiting.BLOCKING));
  }

  /** {@link #count} without blocking. */
  @Override
  public CompletableFuture<Long> countAsync(ScanOptions options) {
    return state.count(options, Waiting.ASYNC);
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

  /** See {@link #put(byte[], byte[], Duration)}. */
  public void put(Key key, byte[] value, Duration ttl) {
    put(key.bytes(), value, ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. The value is UTF-8. */
  public void put(Key key, String value, Duration ttl) {
    put(key.bytes(), utf8(value), ttl);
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

  /** See {@link #putKeepingTtl(byte[], byte[])}. */
  public void putKeepingTtl(Key key, byte[] value) {
    putKeepingTtl(key.bytes(), value);
  }

  /** See {@link #putKeepingTtl(byte[], byte[])}. The value is UTF-8. */
  public void putKeepingTtl(Key key, String value) {
    putKeepingTtl(key.bytes(), utf8(value));
  }

  /** Gives a key a new TTL, which counts from the commit; nothing when it is absent. */
  public void touch(byte[] key, Duration ttl) {
    write(changes -> changes.touch(key, ttl));
  }

  /** Gives a key, given as UTF-8, a new TTL. */
  public void touch(String key, Duration ttl) {
    touch(utf8(key), ttl);
  }

  /** See {@link #touch(byte[], Duration)}. */
  public void touch(Key key, Duration ttl) {
    touch(key.bytes(), ttl);
  }

  /**
   * Adds to a counter at the commit; see {@link KvClient#increment(byte[], long)}. That does not
   * read the key, so it causes no conflict, and waits for no other increment. A later get gives the
   * sum, and does read it.
   */
  public void increment(byte[] key, long delta) {
    write(changes -> changes.increment(key, delta));
  }

  /** Adds to a counter whose key is given as UTF-8. */
  public void increment(String key, long delta) {
    increment(utf8(key), delta);
  }

  /** See {@link #increment(byte[], long)}. */
  public void increment(Key key, long delta) {
    increment(key.bytes(), delta);
  }

  /** Adds to a counter, which gets a TTL if this creates it. */
  public void increment(byte[] key, long delta, Duration ttlIfNew) {
    write(changes -> changes.increment(key, delta, ttlIfNew));
  }

  /** Adds to a counter whose key is given as UTF-8, and which gets a TTL if this creates it. */
  public void increment(String key, long delta, Duration ttlIfNew) {
    increment(utf8(key), delta, ttlIfNew);
  }

  /** See {@link #increment(byte[], long, Duration)}. */
  public void increment(Key key, long delta, Duration ttlIfNew) {
    increment(key.bytes(), delta, ttlIfNew);
  }

  /**
   * Adds to a counter at the commit, without reading it. If the sum is outside of a bound then, the
   * transaction fails with {@link KvException.BoundExceeded}.
   */
  public void increment(byte[] key, long delta, Bound bound) {
    write(changes -> changes.increment(key, delta, bound));
  }

  /** Adds to a counter whose key is given as UTF-8, within a bound. */
  public void increment(String key, long delta, Bound bound) {
    increment(utf8(key), delta, bound);
  }

  /** See {@link #increment(byte[], long, Bound)}. */
  public void increment(Key key, long delta, Bound bound) {
    increment(key.bytes(), delta, bound);
  }

  /** Raises a number at the commit, without reading it; see {@link KvBatch#max(byte[], long)}. */
  public void max(byte[] key, long value) {
    write(changes -> changes.max(key, value));
  }

  /** Raises the number in a key, given as UTF-8. */
  public void max(String key, long value) {
    max(utf8(key), value);
  }

  /** See {@link #max(byte[], long)}. */
  public void max(Key key, long value) {
    max(key.bytes(), value);
  }

  /** Lowers a number at the commit, without reading it; see {@link KvBatch#min(byte[], long)}. */
  public void min(byte[] key, long value) {
    write(changes -> changes.min(key, value));
  }

  /** Lowers the number in a key, given as UTF-8. */
  public void min(String key, long value) {
    min(utf8(key), value);
  }

  /** See {@link #min(byte[], long)}. */
  public void min(Key key, long value) {
    min(key.bytes(), value);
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

  /** See {@link #deleteRange(byte[], byte[])}. */
  public void deleteRange(Key start, Key end) {
    deleteRange(start.bytes(), end.bytes());
  }

  /** Removes all keys that start with a prefix, which must not be empty. */
  public void deletePrefix(byte[] prefix) {
    write(changes -> changes.deletePrefix(prefix));
  }

  /** Removes all keys that start with a prefix, given as UTF-8. */
  public void deletePrefix(String prefix) {
    deletePrefix(utf8(prefix));
  }

  /** See {@link #deletePrefix(byte[])}. */
  public void deletePrefix(Key prefix) {
    deletePrefix(prefix.bytes());
  }

  /** Makes the transaction fail with {@link KvException.LockLost} unless it still has the lock. */
  public void ifHeld(KvLock lock) {
    state.ifHeld(lock);
  }

  private void write(UnaryOperator<KvBatch> change) {
    state.write(change.apply(KvBatch.create()).lastChange());
  }

  /** Ends the run, and returns what is to be committed. */
  TransactionState end() {
    state.end();
    return state;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
