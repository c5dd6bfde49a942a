package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.JoinedChanges;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the application's arguments, and builds calls of them. What is wrong or too large fails
 * here, before anything is sent. Arrays are copied, so the application may reuse them.
 */
final class Requests {
  private static final Limits LIMITS = Limits.DEFAULT;

  private Requests() {}

  static GetOperation get(byte[] key, long deadlineNanos) {
    return new GetOperation(checkedKey("key", key), deadlineNanos);
  }

  static BatchGetOperation batchGet(List<byte[]> keys, long deadlineNanos) {
    return BatchGetOperation.of(keys(keys), deadlineNanos);
  }

  /** Checked copies. */
  static List<ByteString> keys(List<byte[]> keys) {
    List<ByteString> copies = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      copies.add(ByteString.copyFrom(keys.get(i)));
      if (LIMITS.checkKey("key", copies.getLast()) != null) {
        refuse(LIMITS.checkKey("keys[" + i + "]", copies.getLast()));
      }
    }
    return copies;
  }

  static WriteOperation<Long> put(byte[] key, byte[] value, long deadlineNanos) {
    Mutation.Put put =
        Mutation.Put.newBuilder()
            .setKey(ByteString.copyFrom(key))
            .setValue(ByteString.copyFrom(value))
            .build();
    refuse(LIMITS.checkKey("key", put.getKey()));
    refuse(LIMITS.checkValue("value", put.getValue()));
    return single(Mutation.newBuilder().setPut(put), deadlineNanos);
  }

  static WriteOperation<Long> delete(byte[] key, long deadlineNanos) {
    Mutation.Delete delete = Mutation.Delete.newBuilder().setKey(checkedKey("key", key)).build();
    return single(Mutation.newBuilder().setDelete(delete), deadlineNanos);
  }

  static WriteOperation<Boolean> deleteRange(
      byte[] start, byte[] end, long deadlineNanos, long nanosPerShard) {
    return deletion(
        bound("start", start, "deleteBefore or deleteAll"),
        bound("end", end, "deleteFrom or deleteAll"),
        deadlineNanos,
        nanosPerShard);
  }

  static WriteOperation<Boolean> deleteFrom(byte[] start, long deadlineNanos, long nanosPerShard) {
    return deletion(bound("start", start, "deleteAll"), null, deadlineNanos, nanosPerShard);
  }

  static WriteOperation<Boolean> deleteBefore(byte[] end, long deadlineNanos, long nanosPerShard) {
    return deletion(ByteString.EMPTY, bound("end", end, "deleteAll"), deadlineNanos, nanosPerShard);
  }

  static WriteOperation<Boolean> deleteAll(long deadlineNanos, long nanosPerShard) {
    return deletion(ByteString.EMPTY, null, deadlineNanos, nanosPerShard);
  }

  static WriteOperation<Boolean> deletePrefix(
      byte[] prefix, long deadlineNanos, long nanosPerShard) {
    ByteString start = bound("prefix", prefix, "deleteAll");
    return deletion(start, KeyOrder.endOfPrefix(start), deadlineNanos, nanosPerShard);
  }

  /** Refuses an empty bound, which is what a variable holds that nobody has set. */
  static ByteString bound(String field, byte[] key, String calls) {
    if (key.length == 0) {
      throw new KvException.InvalidRequest(
          ErrorReason.INVALID_ARGUMENT,
          field + " is empty, so nothing was deleted: to delete without a bound, use " + calls,
          field,
          false);
    }
    return ByteString.copyFrom(key);
  }

  /** Deletes a range, shard by shard. */
  private static WriteOperation<Boolean> deletion(
      ByteString start, @Nullable ByteString end, long deadlineNanos, long nanosPerShard) {
    WriteRequest request = ShardwiseDelete.request(start, end);
    refuse(LIMITS.check(request));
    var range = new ShardwiseDelete(start, end, nanosPerShard);
    return new WriteOperation<>(request, range, WriteResponse::getApplied, deadlineNanos);
  }

  static WriteOperation<WriteResult> write(KvBatch batch, long deadlineNanos) {
    return result(batch, result -> result, deadlineNanos);
  }

  static <T> WriteOperation<T> write(
      KvBatch batch, Function<WriteResponse, T> outcome, long deadlineNanos) {
    return new WriteOperation<>(checked(batch.toRequest()), outcome, deadlineNanos);
  }

  static WriteOperation<CommitResult> commit(KvBatch batch, long deadlineNanos) {
    return result(batch, CommitResult::of, deadlineNanos).asCommit();
  }

  /** A batch that is too large is sent with the changes of each key joined. */
  private static <T> WriteOperation<T> result(
      KvBatch batch, Function<WriteResult, T> outcome, long deadlineNanos) {
    WriteRequest request = batch.toRequest();
    ErrorDetail fault = batch.isEmpty() ? null : LIMITS.check(request);
    if (fault == null || fault.getReason() != Reason.BATCH_TOO_LARGE) {
      refuse(fault);
      checkChanges(request);
      return new WriteOperation<>(
          request, reply -> outcome.apply(WriteResult.of(request, reply)), deadlineNanos);
    }
    JoinedChanges joined = new JoinedChanges(request);
    return new WriteOperation<>(
        checked(joined.request()),
        reply -> outcome.apply(WriteResult.of(request, joined.expand(reply))),
        deadlineNanos);
  }

  private static WriteRequest checked(WriteRequest request) {
    checkChanges(request);
    refuse(LIMITS.check(request));
    return request;
  }

  private static void checkChanges(WriteRequest request) {
    if (request.getMutationsCount() == 0) {
      throw new KvException.InvalidRequest(
          ErrorReason.INVALID_ARGUMENT,
          "the batch has no mutations: give it at least one change, or test keys at one moment"
              + " with snapshotGet",
          "mutations",
          false);
    }
  }

  static OpenViewRequest snapshot(List<KeyRange> ranges) {
    if (ranges.isEmpty()) {
      throw new KvException.InvalidRequest(
          ErrorReason.INVALID_ARGUMENT,
          "the snapshot has no keys: give it a range that is not empty, such as ScanOptions.all()",
          "ranges",
          false);
    }
    OpenViewRequest request = OpenViewRequest.newBuilder().addAllRanges(ranges).build();
    refuse(LIMITS.check(request));
    return request;
  }

  static EstimateOperation<KvEstimate> estimate(ScanOptions range, long deadlineNanos) {
    check(range);
    ByteString end = Objects.requireNonNullElse(range.end(), ByteString.EMPTY);
    return estimate(
        KeyRange.newBuilder().setStart(range.start()).setEnd(end).build(),
        1,
        found -> new KvEstimate(found.getKeys(), found.getBytes()),
        deadlineNanos);
  }

  static <T> EstimateOperation<T> estimate(
      KeyRange range, int parts, Function<EstimateResponse, T> outcome, long deadlineNanos) {
    EstimateRequest request = EstimateRequest.newBuilder().setRange(range).setParts(parts).build();
    return new EstimateOperation<>(request, outcome, deadlineNanos);
  }

  static void checkParts(int parts) {
    if (parts < 1 || parts > Limits.MAX_PARTS) {
      throw new IllegalArgumentException(
          "a snapshot is split into 1 to " + Limits.MAX_PARTS + " parts, not " + parts);
    }
  }

  static SnapshotGetOperation snapshotGet(List<byte[]> keys, long deadlineNanos) {
    BatchGetRequest request =
        BatchGetRequest.newBuilder()
            .addAllKeys(keys.stream().map(ByteString::copyFrom).toList())
            .build();
    refuse(LIMITS.checkSnapshot(request));
    return new SnapshotGetOperation(request, deadlineNanos);
  }

  static WriteOperation<Long> put(byte[] key, byte[] value, Duration ttl, long deadlineNanos) {
    check(key, ttl);
    return write(KvBatch.create().put(key, value, ttl), WriteResponse::getVersion, deadlineNanos);
  }

  static WriteOperation<Boolean> touch(byte[] key, Duration ttl, long deadlineNanos) {
    check(key, ttl);
    return write(
        KvBatch.create().ifPresent(key).touch(key, ttl), WriteResponse::getApplied, deadlineNanos);
  }

  static WriteOperation<Long> increment(
      byte[] key, long delta, @Nullable Duration ttl, long deadlineNanos) {
    check(key, ttl);
    KvBatch batch = KvBatch.create();
    return write(
        ttl == null ? batch.increment(key, delta) : batch.increment(key, delta, ttl),
        response -> response.getCounters(0),
        deadlineNanos);
  }

  /** So that an error names the caller's argument, and not its place in a batch. */
  static void check(byte[] key, @Nullable Duration ttl) {
    refuse(LIMITS.checkKey("key", ByteString.copyFrom(key)));
    refuse(ttl == null ? null : Limits.checkTtl("ttl", KvBatch.millis(ttl)));
  }

  /** Refuses bounds that no key can reach, and the token of another scan. */
  static void check(ScanOptions options) {
    options.checkToken();
    ByteString end = options.end();
    refuse(
        LIMITS.check(
            ScanRequest.newBuilder()
                .setStart(options.start())
                .setEnd(end == null ? ByteString.EMPTY : end)
                .build()));
  }

  /** The answer of a batch get without keys. */
  static List<Optional<KvEntry>> noEntries() {
    return new ArrayList<>();
  }

  private static WriteOperation<Long> single(Mutation.Builder mutation, long deadlineNanos) {
    return new WriteOperation<>(
        WriteRequest.newBuilder().addMutations(mutation).build(),
        WriteResponse::getVersion,
        deadlineNanos);
  }

  private static ByteString checkedKey(String field, byte[] key) {
    ByteString copy = ByteString.copyFrom(key);
    refuse(LIMITS.checkKey(field, copy));
    return copy;
  }

  private static void refuse(@Nullable ErrorDetail fault) {
    if (fault != null) {
      throw KvException.of(fault, false);
    }
  }

  static List<byte[]> bytes(Key... keys) {
    return Stream.of(keys).map(Key::bytes).toList();
  }

  static List<byte[]> utf8(String... keys) {
    return Stream.of(keys).map(key -> key.getBytes(StandardCharsets.UTF_8)).toList();
  }
}
