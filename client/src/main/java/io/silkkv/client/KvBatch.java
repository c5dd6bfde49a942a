package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.Arithmetic.Operator;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Changes that are made together or not at all, and the conditions under which they are made. Its
 * keys may lie anywhere. A later change of a key wins over an earlier one. Arrays are copied. Not
 * thread-safe; may be sent more than once, each time as a new write.
 */
public final class KvBatch {

  private final WriteRequest.Builder request = WriteRequest.newBuilder();

  /** An empty batch. */
  public static KvBatch create() {
    return new KvBatch();
  }

  private KvBatch() {}

  /** Sets the value of a key. */
  public KvBatch put(byte[] key, byte[] value) {
    request.addMutations(
        Mutation.newBuilder()
            .setPut(Mutation.Put.newBuilder().setKey(copy(key)).setValue(copy(value))));
    return this;
  }

  /** Sets the value of a key, both as UTF-8. */
  public KvBatch put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /** Sets the value of a key. */
  public KvBatch put(Key key, byte[] value) {
    return put(key.bytes(), value);
  }

  /** Sets the value of a key, as UTF-8. */
  public KvBatch put(Key key, String value) {
    return put(key.bytes(), utf8(value));
  }

  /** Sets the value of a key for a time; see {@link KvClient#put(byte[], byte[], Duration)}. */
  public KvBatch put(byte[] key, byte[] value, Duration ttl) {
    request.addMutations(
        Mutation.newBuilder()
            .setExpiringPut(
                Mutation.ExpiringPut.newBuilder()
                    .setKey(copy(key))
                    .setValue(copy(value))
                    .setTtlMillis(millis(ttl))));
    return this;
  }

  /** Sets the value of a key for a time, both as UTF-8. */
  public KvBatch put(String key, String value, Duration ttl) {
    return put(utf8(key), utf8(value), ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. */
  public KvBatch put(Key key, byte[] value, Duration ttl) {
    return put(key.bytes(), value, ttl);
  }

  /** See {@link #put(byte[], byte[], Duration)}. The value is UTF-8. */
  public KvBatch put(Key key, String value, Duration ttl) {
    return put(key.bytes(), utf8(value), ttl);
  }

  /** Sets the value of a key, which keeps its TTL. An absent or expired key gets none. */
  public KvBatch putKeepingTtl(byte[] key, byte[] value) {
    request.addMutations(
        Mutation.newBuilder()
            .setPutKeepingTtl(Mutation.Put.newBuilder().setKey(copy(key)).setValue(copy(value))));
    return this;
  }

  /** Sets the value of a key, which keeps its TTL, both as UTF-8. */
  public KvBatch putKeepingTtl(String key, String value) {
    return putKeepingTtl(utf8(key), utf8(value));
  }

  /** See {@link #putKeepingTtl(byte[], byte[])}. */
  public KvBatch putKeepingTtl(Key key, byte[] value) {
    return putKeepingTtl(key.bytes(), value);
  }

  /** See {@link #putKeepingTtl(byte[], byte[])}. The value is UTF-8. */
  public KvBatch putKeepingTtl(Key key, String value) {
    return putKeepingTtl(key.bytes(), utf8(value));
  }

  /** Gives a key a new TTL; nothing when it is absent. A batch touches up to 4 MiB of values. */
  public KvBatch touch(byte[] key, Duration ttl) {
    request.addMutations(
        Mutation.newBuilder()
            .setTouch(Mutation.Touch.newBuilder().setKey(copy(key)).setTtlMillis(millis(ttl))));
    return this;
  }

  /** Gives a key, given as UTF-8, a new TTL. */
  public KvBatch touch(String key, Duration ttl) {
    return touch(utf8(key), ttl);
  }

  /** See {@link #touch(byte[], Duration)}. */
  public KvBatch touch(Key key, Duration ttl) {
    return touch(key.bytes(), ttl);
  }

  /**
   * Adds to a counter; see {@link KvClient#increment(byte[], long)}. If it fails, the batch does. A
   * batch increments up to 64 keys; {@link WriteResult#counters} has the results. See also {@link
   * #withoutCounters}.
   */
  public KvBatch increment(byte[] key, long delta) {
    return increment(Mutation.Increment.newBuilder().setKey(copy(key)).setDelta(delta));
  }

  /** Adds to a counter whose key is given as UTF-8. */
  public KvBatch increment(String key, long delta) {
    return increment(utf8(key), delta);
  }

  /** See {@link #increment(byte[], long)}. */
  public KvBatch increment(Key key, long delta) {
    return increment(key.bytes(), delta);
  }

  /** Adds to a counter, which gets a TTL if this creates it. */
  public KvBatch increment(byte[] key, long delta, Duration ttlIfNew) {
    return increment(
        Mutation.Increment.newBuilder()
            .setKey(copy(key))
            .setDelta(delta)
            .setTtlMillis(millis(ttlIfNew)));
  }

  /** Adds to a counter whose key is given as UTF-8, and which gets a TTL if this creates it. */
  public KvBatch increment(String key, long delta, Duration ttlIfNew) {
    return increment(utf8(key), delta, ttlIfNew);
  }

  /** See {@link #increment(byte[], long, Duration)}. */
  public KvBatch increment(Key key, long delta, Duration ttlIfNew) {
    return increment(key.bytes(), delta, ttlIfNew);
  }

  /** Adds to a counter, unless the sum is outside of a bound. Then the batch fails. */
  public KvBatch increment(byte[] key, long delta, Bound bound) {
    return calculate(key, new Arithmetic(Operator.ADD, delta, bound.least(), bound.most()));
  }

  /** Adds to a counter whose key is given as UTF-8, within a bound. */
  public KvBatch increment(String key, long delta, Bound bound) {
    return increment(utf8(key), delta, bound);
  }

  /** See {@link #increment(byte[], long, Bound)}. */
  public KvBatch increment(Key key, long delta, Bound bound) {
    return increment(key.bytes(), delta, bound);
  }

  /**
   * Raises the decimal number in a key to a value, unless it is larger. An absent key gets the
   * value, and a present one keeps its TTL. Such changes of a key do not wait for each other.
   */
  public KvBatch max(byte[] key, long value) {
    return calculate(key, new Arithmetic(Operator.MAX, value));
  }

  /** Raises the number in a key, given as UTF-8. */
  public KvBatch max(String key, long value) {
    return max(utf8(key), value);
  }

  /** See {@link #max(byte[], long)}. */
  public KvBatch max(Key key, long value) {
    return max(key.bytes(), value);
  }

  /** Like {@link #max(byte[], long)}, but keeps the smaller number. */
  public KvBatch min(byte[] key, long value) {
    return calculate(key, new Arithmetic(Operator.MIN, value));
  }

  /** Lowers the number in a key, given as UTF-8. */
  public KvBatch min(String key, long value) {
    return min(utf8(key), value);
  }

  /** See {@link #min(byte[], long)}. */
  public KvBatch min(Key key, long value) {
    return min(key.bytes(), value);
  }

  private KvBatch calculate(byte[] key, Arithmetic change) {
    return add(change.on(Mutation.Increment.newBuilder().setKey(copy(key)).build()));
  }

  KvBatch add(Mutation change) {
    request.addMutations(change);
    return this;
  }

  private KvBatch increment(Mutation.Increment.Builder increment) {
    request.addMutations(Mutation.newBuilder().setIncrement(increment));
    return this;
  }

  /** Removes a key; fine when it is absent. */
  public KvBatch delete(byte[] key) {
    request.addMutations(
        Mutation.newBuilder().setDelete(Mutation.Delete.newBuilder().setKey(copy(key))));
    return this;
  }

  /** Removes a key, given as UTF-8. */
  public KvBatch delete(String key) {
    return delete(utf8(key));
  }

  /** Removes a key. */
  public KvBatch delete(Key key) {
    return delete(key.bytes());
  }

  /**
   * Removes all keys from {@code start} (inclusive) to {@code end} (exclusive), at the moment of
   * the batch's other changes.
   *
   * @throws KvException.InvalidRequest for an empty bound
   */
  public KvBatch deleteRange(byte[] start, byte[] end) {
    return deleteRange(
        Requests.bound("start", start, "the client's deleteBefore"),
        Requests.bound("end", end, "the client's deleteFrom"));
  }

  /** Removes all keys of a range, given as UTF-8. */
  public KvBatch deleteRange(String start, String end) {
    return deleteRange(utf8(start), utf8(end));
  }

  /** See {@link #deleteRange(byte[], byte[])}. */
  public KvBatch deleteRange(Key start, Key end) {
    return deleteRange(start.bytes(), end.bytes());
  }

  /**
   * @param start empty for no bound
   * @param end null for no bound
   */
  KvBatch deleteRange(ByteString start, @Nullable ByteString end) {
    request.addMutations(
        Mutation.newBuilder()
            .setDeleteRange(
                Mutation.DeleteRange.newBuilder()
                    .setStart(start)
                    .setFromFirst(start.isEmpty())
                    .setEnd(end == null ? ByteString.EMPTY : end)
                    .setToLast(end == null)));
    return this;
  }

  /**
   * Removes all keys that start with a prefix.
   *
   * @throws KvException.InvalidRequest for an empty prefix
   */
  public KvBatch deletePrefix(byte[] prefix) {
    ByteString start = Requests.bound("prefix", prefix, "the client's deleteAll");
    return deleteRange(start, KeyOrder.endOfPrefix(start));
  }

  /** Removes all keys that start with a prefix, given as UTF-8. */
  public KvBatch deletePrefix(String prefix) {
    return deletePrefix(utf8(prefix));
  }

  /** See {@link #deletePrefix(byte[])}. */
  public KvBatch deletePrefix(Key prefix) {
    return deletePrefix(prefix.bytes());
  }

  /** Only if the key is absent. */
  public KvBatch ifAbsent(byte[] key) {
    return condition(Condition.newBuilder().setKey(copy(key)).setAbsent(true));
  }

  /** Only if the key, given as UTF-8, is absent. */
  public KvBatch ifAbsent(String key) {
    return ifAbsent(utf8(key));
  }

  /** See {@link #ifAbsent(byte[])}. */
  public KvBatch ifAbsent(Key key) {
    return ifAbsent(key.bytes());
  }

  /** Only if the key is present. */
  public KvBatch ifPresent(byte[] key) {
    return condition(Condition.newBuilder().setKey(copy(key)).setPresent(true));
  }

  /** Only if the key, given as UTF-8, is present. */
  public KvBatch ifPresent(String key) {
    return ifPresent(utf8(key));
  }

  /** See {@link #ifPresent(byte[])}. */
  public KvBatch ifPresent(Key key) {
    return ifPresent(key.bytes());
  }

  /** Only if the key has this version. Versions start at 1; as in etcd, an absent key has 0. */
  public KvBatch ifVersion(byte[] key, long version) {
    return condition(Condition.newBuilder().setKey(copy(key)).setVersionEquals(version));
  }

  /** Only if the key, given as UTF-8, has this version. */
  public KvBatch ifVersion(String key, long version) {
    return ifVersion(utf8(key), version);
  }

  /** See {@link #ifVersion(byte[], long)}. */
  public KvBatch ifVersion(Key key, long version) {
    return ifVersion(key.bytes(), version);
  }

  /** Only if the key is present with this value. */
  public KvBatch ifValue(byte[] key, byte[] value) {
    return condition(Condition.newBuilder().setKey(copy(key)).setValueEquals(copy(value)));
  }

  /** Only if the key is present with this value, both as UTF-8. */
  public KvBatch ifValue(String key, String value) {
    return ifValue(utf8(key), utf8(value));
  }

  /** See {@link #ifValue(byte[], byte[])}. */
  public KvBatch ifValue(Key key, byte[] value) {
    return ifValue(key.bytes(), value);
  }

  /** See {@link #ifValue(byte[], byte[])}. The value is UTF-8. */
  public KvBatch ifValue(Key key, String value) {
    return ifValue(key.bytes(), utf8(value));
  }

  /** Only if nobody else has taken the lock since, and it has neither expired nor been released. */
  public KvBatch ifHeld(KvLock lock) {
    return lock.guard(this);
  }

  /** Only if no key of a span was written after a page with this sequence was read. */
  KvBatch ifNoneNewer(KeySpan span, long sequence) {
    return condition(
        Condition.newBuilder()
            .setKey(span.start())
            .setNoneNewer(
                Condition.NoneNewer.newBuilder().setEnd(span.wireEnd()).setSequence(sequence)));
  }

  /**
   * The result need not have versions, and may name any condition that failed instead of the first.
   * That saves a batch across shards a round of replication.
   */
  public KvBatch withoutVersions() {
    request.setSkipVersions(true);
    return this;
  }

  /**
   * The result need not have the counters. Batches that increment the same keys then do not wait
   * for each other, in any number of shards, and a batch may increment any number of keys.
   */
  public KvBatch withoutCounters() {
    request.setSkipCounters(true);
    return this;
  }

  /** Number of changes so far. */
  public int size() {
    return request.getMutationsCount();
  }

  /** Whether there is no change yet. */
  public boolean isEmpty() {
    return size() == 0;
  }

  Mutation lastChange() {
    return request.getMutations(size() - 1);
  }

  /** The request without header and session. */
  WriteRequest toRequest() {
    return request.build();
  }

  private KvBatch condition(Condition.Builder condition) {
    request.addConditions(condition);
    return this;
  }

  /** A positive TTL is rounded up, so that no key goes early. */
  static long millis(Duration ttl) {
    long whole = TimeUnit.MILLISECONDS.convert(ttl);
    return whole < Long.MAX_VALUE && ttl.compareTo(Duration.ofMillis(whole)) > 0
        ? whole + 1
        : whole;
  }

  private static ByteString copy(byte[] bytes) {
    return ByteString.copyFrom(bytes);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
