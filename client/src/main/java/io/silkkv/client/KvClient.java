package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A connection to a SilkKV cluster whose calls block until their outcome is known, at most until
 * their deadline. {@link #async} is the same client without blocking. Keys have 1 byte to 16 KiB,
 * values up to 2 MiB; text is UTF-8. All failures are {@link KvException}s. Thread-safe: share one
 * client per application.
 *
 * <p>Reads are linearizable unless {@link #reading} says otherwise. Writes are applied exactly
 * once, however often the client repeats them, and those to one key in the order of their calls.
 */
public final class KvClient implements AutoCloseable {
  private final ClientCore core;
  private final long deadlineNanos;
  private final ReadMode readMode;
  private final AsyncKvClient async;

  KvClient(ClientCore core) {
    this(core, core.options().deadlineNanos(), ReadMode.LEADER);
  }

  KvClient(ClientCore core, long deadlineNanos, ReadMode readMode) {
    this.core = core;
    this.deadlineNanos = deadlineNanos;
    this.readMode = readMode;
    this.async = new AsyncKvClient(core, deadlineNanos, readMode);
  }

  /** Settings for a new client. */
  public static KvClientBuilder builder() {
    return new KvClientBuilder();
  }

  /**
   * Connects to a node and loads the shard map, which the first call would otherwise do within its
   * own deadline. In a new JVM that takes about a second, mostly for loading classes, so call this
   * when the application starts. Meanwhile it loads the classes that a change of leaders or shards
   * needs. It tries each endpoint twice, and returns at once if the client already has a shard map.
   *
   * @throws KvException if no node answers or accepts the credentials. The client stays usable, and
   *     its next call tries again.
   */
  public void connect() {
    core.connect(deadlineNanos);
  }

  /** The asynchronous view of this client, with the same deadline. */
  public AsyncKvClient async() {
    return async;
  }

  /** This client with keys and values of other types. */
  public <K, V> TypedClient<K, V> typed(Codec<K> keys, Codec<V> values) {
    return new TypedClient<>(this, keys, values);
  }

  /** This client with another deadline: the same connections, session and limits. */
  public KvClient withDeadline(Duration deadline) {
    long nanos = KvClientBuilder.checked("deadline", deadline).toNanos();
    return new KvClient(core, nanos, readMode);
  }

  /** This client with reads of another kind: gets, batch gets and scans. Writes are the same. */
  public KvClient reading(ReadMode mode) {
    return new KvClient(core, deadlineNanos, mode);
  }

  /** The newest value of a key; empty when the key is absent. */
  public Optional<KvEntry> get(byte[] key) {
    return core.call(Requests.get(key, deadline()).reading(readMode));
  }

  /** The newest value of a key. */
  public Optional<KvEntry> get(String key) {
    return get(utf8(key));
  }

  /** The newest value of a key. */
  public Optional<KvEntry> get(Key key) {
    return get(key.bytes());
  }

  /** The newest values of any number of keys, one for each, in their order. */
  public List<Optional<KvEntry>> batchGet(List<byte[]> keys) {
    return keys.isEmpty()
        ? Requests.noEntries()
        : core.call(Requests.batchGet(keys, deadline()).reading(readMode));
  }

  /** The newest values of several keys. */
  public List<Optional<KvEntry>> batchGet(String... keys) {
    return batchGet(Requests.utf8(keys));
  }

  /** See {@link #batchGet(List)}. */
  public List<Optional<KvEntry>> batchGet(Key... keys) {
    return batchGet(Requests.bytes(keys));
  }

  /**
   * Sets the value of a key.
   *
   * @return the key's new version
   */
  public long put(byte[] key, byte[] value) {
    return core.call(Requests.put(key, value, deadline()));
  }

  /** Sets the value of a key. */
  public long put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /** Sets the value of a key. */
  public long put(Key key, byte[] value) {
    return put(key.bytes(), value);
  }

  /** Sets the value of a key, as UTF-8. */
  public long put(Key key, String value) {
    return put(key.bytes(), utf8(value));
  }

  /**
   * Sets the value of a key for a time, from 1 ms to 100 years. The key never goes earlier than
   * that after this call began. A later put without a TTL makes it permanent.
   *
   * @return the key's new version
   */
  public long put(byte[] key, byte[] value, Duration ttl) {
    return core.call(Requests.put(key, value, ttl, deadline()));
  }

  /** Sets the value of a key for a time. */
  public long put(String key, String value, Duration ttl) {
    return put(utf8(key), utf8(value), ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. */
  public long put(Key key, byte[] value, Duration ttl) {
    return put(key.bytes(), value, ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. The value is UTF-8. */
  public long put(Key key, String value, Duration ttl) {
    return put(key.bytes(), utf8(value), ttl);
  }

  /**
   * Gives a key a new TTL, which counts from now, and a new version.
   *
   * @return false when the key is absent or has expired
   */
  public boolean touch(byte[] key, Duration ttl) {
    return core.call(Requests.touch(key, ttl, deadline()));
  }

  /** Gives a key a new TTL. */
  public boolean touch(String key, Duration ttl) {
    return touch(utf8(key), ttl);
  }

  /** See {@link #touch(byte[], Duration)}. */
  public boolean touch(Key key, Duration ttl) {
    return touch(key.bytes(), ttl);
  }

  /**
   * Adds to a counter, exactly once. A counter is a 64-bit number as decimal text; an absent key
   * counts as 0. The key keeps its TTL.
   *
   * @return the new value
   * @throws KvException.InvalidRequest with {@link ErrorReason#NOT_A_NUMBER} or {@link
   *     ErrorReason#COUNTER_OVERFLOW}; nothing has changed
   */
  public long increment(byte[] key, long delta) {
    return core.call(Requests.increment(key, delta, null, deadline()));
  }

  /** Adds to a counter, and returns its new value. */
  public long increment(String key, long delta) {
    return increment(utf8(key), delta);
  }

  /** See {@link #increment(byte[], long)}. */
  public long increment(Key key, long delta) {
    return increment(key.bytes(), delta);
  }

  /**
   * Like {@link #increment(byte[], long)}, but a counter that this creates gets a TTL: the window
   * of a rate limit.
   */
  public long increment(byte[] key, long delta, Duration ttlIfNew) {
    return core.call(Requests.increment(key, delta, Objects.requireNonNull(ttlIfNew), deadline()));
  }

  /** Adds to a counter, which gets a TTL if this creates it. */
  public long increment(String key, long delta, Duration ttlIfNew) {
    return increment(utf8(key), delta, ttlIfNew);
  }

  /** See {@link #increment(byte[], long, Duration)}. */
  public long increment(Key key, long delta, Duration ttlIfNew) {
    return increment(key.bytes(), delta, ttlIfNew);
  }

  /**
   * Removes a key; fine when it is absent.
   *
   * @return the version of the removal
   */
  public long delete(byte[] key) {
    return core.call(Requests.delete(key, deadline()));
  }

  /** Removes a key. */
  public long delete(String key) {
    return delete(utf8(key));
  }

  /** Removes a key. */
  public long delete(Key key) {
    return delete(key.bytes());
  }

  /**
   * Removes all keys of a range, in ascending steps that lock nothing. It is not atomic: a reader
   * may see a part of the range gone, and a failed call may leave the rest. Each step has the
   * client's deadline. {@link KvBatch#deleteRange(byte[], byte[])} is atomic.
   *
   * @param start first key, inclusive
   * @param end last key, exclusive
   * @throws KvException.InvalidRequest for an empty bound; see {@link #deleteFrom(byte[])}, {@link
   *     #deleteBefore(byte[])} and {@link #deleteAll}
   */
  public void deleteRange(byte[] start, byte[] end) {
    core.call(Requests.deleteRange(start, end, deadline(), deadlineNanos));
  }

  /** Removes all keys of a range. */
  public void deleteRange(String start, String end) {
    deleteRange(utf8(start), utf8(end));
  }

  /** See {@link #deleteRange(byte[], byte[])}. */
  public void deleteRange(Key start, Key end) {
    deleteRange(start.bytes(), end.bytes());
  }

  /**
   * Removes all keys that start with a prefix, which must not be empty, in steps like {@link
   * #deleteRange(byte[], byte[])}.
   */
  public void deletePrefix(byte[] prefix) {
    core.call(Requests.deletePrefix(prefix, deadline(), deadlineNanos));
  }

  /** Removes all keys that start with a prefix. */
  public void deletePrefix(String prefix) {
    deletePrefix(utf8(prefix));
  }

  /** See {@link #deletePrefix(byte[])}. */
  public void deletePrefix(Key prefix) {
    deletePrefix(prefix.bytes());
  }

  /** Removes a key, which must not be empty, and all keys after it. */
  public void deleteFrom(byte[] start) {
    core.call(Requests.deleteFrom(start, deadline(), deadlineNanos));
  }

  /** Removes a key and all keys after it. */
  public void deleteFrom(String start) {
    deleteFrom(utf8(start));
  }

  /** See {@link #deleteFrom(byte[])}. */
  public void deleteFrom(Key start) {
    deleteFrom(start.bytes());
  }

  /** Removes all keys before a key, which must not be empty. */
  public void deleteBefore(byte[] end) {
    core.call(Requests.deleteBefore(end, deadline(), deadlineNanos));
  }

  /** Removes all keys before a key. */
  public void deleteBefore(String end) {
    deleteBefore(utf8(end));
  }

  /** See {@link #deleteBefore(byte[])}. */
  public void deleteBefore(Key end) {
    deleteBefore(end.bytes());
  }

  /** Removes every key of the cluster, in steps like {@link #deleteRange(byte[], byte[])}. */
  public void deleteAll() {
    core.call(Requests.deleteAll(deadline(), deadlineNanos));
  }

  /**
   * Makes all changes of a batch at one moment if all its conditions hold, else none, wherever its
   * keys lie. It may have 5 MiB.
   */
  public WriteResult write(KvBatch batch) {
    return core.call(Requests.write(batch, deadline()));
  }

  /** Another name of {@link #write}. */
  public CommitResult commit(KvBatch batch) {
    return core.call(Requests.commit(batch, deadline()));
  }

  /**
   * The values of several keys as of one moment during the call, one for each, in their order. It
   * takes up to 10,000 keys of 2,112 KiB in all, with 4 MiB of values; {@link #read} has no such
   * limits. The read mode does not apply.
   */
  public List<Optional<KvEntry>> snapshotGet(List<byte[]> keys) {
    return keys.isEmpty()
        ? Requests.noEntries()
        : core.call(Requests.snapshotGet(keys, deadline()));
  }

  /** The values of keys as of one moment. */
  public List<Optional<KvEntry>> snapshotGet(String... keys) {
    return snapshotGet(Requests.utf8(keys));
  }

  /** See {@link #snapshotGet(List)}. */
  public List<Optional<KvEntry>> snapshotGet(Key... keys) {
    return snapshotGet(Requests.bytes(keys));
  }

  /**
   * Runs a function as if nothing else happened meanwhile, and commits its writes. After a conflict
   * the function runs again, so it must have no other effects. If it throws, nothing is written. It
   * has the limits of {@link #write}, where the keys that it reads count too, and those of {@link
   * KvTransaction#scan}.
   *
   * @return what the last run returned, which may be null
   * @throws KvException.DeadlineExceeded when conflicts lasted until the deadline, or a call of a
   *     run took longer than that
   */
  public <T> T transact(Function<KvTransaction, T> function) {
    return new ViewCall.Blocking<>(core, "transact", deadlineNanos, KvTransaction::new, function)
        .await();
  }

  /**
   * Runs a function on a view, whose reads show all shards at one moment between this call and its
   * return. The function may run again, so it must have no side effects; writers cannot starve it.
   * Its reads go to the leaders, whatever the client's read mode. It may take any time: each call
   * within a run has a whole deadline.
   */
  public <T> T read(Function<KvView, T> function) {
    return new ViewCall.Blocking<>(core, "read", deadlineNanos, KvView::new, function).await();
  }

  /**
   * Opens a snapshot of some ranges, for long or parallel reads of one moment. Only the bounds of
   * the options count. It needs a leader for each of their shards, and the permission to read them.
   */
  public KvSnapshot snapshot(List<ScanOptions> ranges) {
    ViewRun run = new ViewRun(core, deadlineNanos, null);
    return Waiting.result(KvSnapshot.open(run, ranges, Waiting.BLOCKING));
  }

  /** See {@link #snapshot(List)}. */
  public KvSnapshot snapshot(ScanOptions... ranges) {
    return snapshot(List.of(ranges));
  }

  /**
   * About how many keys and bytes a range has, without reading them. Only the bounds of the options
   * count.
   */
  public KvEstimate estimate(ScanOptions range) {
    return core.call(Requests.estimate(range, deadline()));
  }

  /** The entries of a range, in order. Close it when you stop before its end. */
  public KvScan scan(ScanOptions options) {
    Requests.check(options);
    return new KvScan(core, options, readMode, deadlineNanos);
  }

  /** The entries of a range as a stream. Close it when you stop before its end. */
  public Stream<KvEntry> stream(ScanOptions options) {
    return scan(options).stream();
  }

  /**
   * The first entries of a range, and a token for {@link ScanOptions#after} if there are more. A
   * page also ends with the entry that reaches 4 MiB.
   *
   * @param options without a limit or a snapshot
   * @param size the most entries, 1 or more
   */
  public KvPage page(ScanOptions options, int size) {
    PageReader reader = new PageReader(options, size);
    try (KvScan scan = scan(reader.scan())) {
      return reader.read(scan);
    }
  }

  /**
   * How many entries a scan would visit. The nodes count, page by page, and send no keys. Each page
   * has the client's deadline.
   */
  public long count(ScanOptions options) {
    Requests.check(options);
    ScanPosition position = new ScanPosition(core, options, readMode, deadlineNanos);
    try {
      while (!position.isAtEnd()) {
        var _ = position.pass(core.call(position.nextPage().counting()));
      }
      return position.passed();
    } finally {
      position.abandon(null);
    }
  }

  /**
   * The changes of a key or prefix. Once this returns, the watch gets every write that is
   * acknowledged later. Close it when you are done.
   */
  public KvWatch watch(WatchOptions options) {
    return core.watchRun(options, deadlineNanos).open();
  }

  /**
   * Takes a lock, and waits for it as long as it takes, also while the cluster does not answer. An
   * interrupt ends the wait. Close the lock when you are done.
   */
  public KvLock lock(LockOptions options) {
    return LockCall.unbounded(core, options, deadlineNanos).await();
  }

  /** Takes the lock in a key, with a TTL of 15 s. */
  public KvLock lock(String key) {
    return lock(LockOptions.key(key));
  }

  /** See {@link #lock(String)}. */
  public KvLock lock(Key key) {
    return lock(LockOptions.key(key));
  }

  /**
   * Like {@link #lock(LockOptions)}, but begins no try after a time. If the last one failed, it
   * throws that failure.
   *
   * @return empty when another still holds the lock
   * @throws KvException.InvalidRequest if the key has no TTL: it holds data, and never becomes free
   */
  public Optional<KvLock> tryLock(LockOptions options, Duration wait) {
    return LockCall.within(core, options, deadlineNanos, wait).await();
  }

  /** Takes the lock in a key if it is free, with a TTL of 15 s. */
  public Optional<KvLock> tryLock(String key) {
    return tryLock(LockOptions.key(key), Duration.ZERO);
  }

  /** See {@link #tryLock(String)}. */
  public Optional<KvLock> tryLock(Key key) {
    return tryLock(LockOptions.key(key), Duration.ZERO);
  }

  /** The election that a lock decides. The read mode does not apply. */
  public KvElection election(LockOptions options) {
    return new KvElection(reading(ReadMode.LEADER), options);
  }

  /** The election in a key. A dead leader is replaced within about 15 s. */
  public KvElection election(String key) {
    return election(LockOptions.key(key));
  }

  /** See {@link #election(String)}. */
  public KvElection election(Key key) {
    return election(LockOptions.key(key));
  }

  /**
   * A new lease without keys. Close it when you are done.
   *
   * @param ttl how long its keys outlast this process; see {@link LockOptions#ttl}
   */
  public KvLease lease(Duration ttl) {
    return new KvLease(core, ttl, deadlineNanos);
  }

  /**
   * Fails the calls in flight and closes the connections, also for all other views of this client.
   * Frees the client's sessions in the shards that it wrote to; when the cluster does not answer
   * within a second, they are left to expire. So are its locks and ephemeral keys, which are lost.
   * Returns within three seconds. Idempotent.
   */
  @Override
  public void close() {
    core.close();
  }

  /** Calls of all views of this client that have started and not ended. */
  public int callsInFlight() {
    return core.limit().callsInFlight();
  }

  private long deadline() {
    return core.deadlineAfter(deadlineNanos);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
