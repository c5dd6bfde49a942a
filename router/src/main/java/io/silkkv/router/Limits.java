package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The largest sizes that a cluster accepts, and the checks of a request's form. Clients check
 * before they send and nodes before they do anything else; the checks answer null when all is well.
 *
 * @param keyBytes largest key, from 1 byte to 16 KiB
 * @param valueBytes largest value, from 1 byte to 2 MiB
 * @param batchBytes the keys of one batch get, and a write that is sure to fit into one log entry;
 *     from 1 byte to 2 MiB + 64 KiB. Below 2 MiB it takes the place of {@link #TRANSACTION_BYTES}
 */
public record Limits(int keyBytes, int valueBytes, int batchBytes) {
  /** The highest limit that a key may have. */
  public static final int MAX_KEY_BYTES = 16 << 10;

  /** Behind every key that a limit allows, for ranges that must end somewhere. */
  public static final ByteString BEHIND_ALL_KEYS = behindAllKeys();

  private static final int MAX_VALUE_BYTES = 2 << 20;

  /**
   * The largest value, its key, and conditions on that key and on a lock, however long both are.
   */
  private static final int MAX_BATCH_BYTES = MAX_VALUE_BYTES + 4 * MAX_KEY_BYTES;

  /**
   * What one mutation or condition counts besides its key and value: many small ones must not
   * become a message or a log entry that is too large.
   */
  public static final int ITEM_BYTES = 16;

  /** The longest TTL of a key: 100 years. */
  public static final long MAX_TTL_MILLIS = 36_525L * 24 * 60 * 60 * 1000;

  /** Increments of one write that returns their results: the shard remembers each for a retry. */
  public static final int MAX_INCREMENTS = 64;

  /** Different keys of one snapshot get, or that a batch with range conditions tests. */
  public static final int TRANSACTION_KEYS = 10_000;

  /** Range conditions of one batch. */
  public static final int TRANSACTION_RANGES = 4096;

  /**
   * Of one batch: its keys and values, those of its conditions, and {@link #ITEM_BYTES} for each
   * mutation and condition.
   */
  public static final int TRANSACTION_BYTES = 5 << 20;

  /** Mutations and conditions of one batch. Each takes far more heap than {@link #ITEM_BYTES}. */
  public static final int TRANSACTION_ITEMS = 131_072;

  /** Into which an estimate cuts a range: so many of the longest keys fill a reply. */
  public static final int MAX_PARTS = 256;

  /** What a cluster accepts unless it is told less. */
  public static final Limits DEFAULT = new Limits(MAX_KEY_BYTES, MAX_VALUE_BYTES, MAX_BATCH_BYTES);

  /**
   * Largest gRPC message that clients and nodes must accept: the largest call or reply, and space
   * for those packed with it.
   */
  public static final int MESSAGE_BYTES = 8 << 20;

  /** Soft size at which a stream message is full. */
  public static final int PACKED_BYTES = 1 << 20;

  /**
   * A call or reply from this size on travels in a stream message of its own, and alternates with
   * the messages of the smaller ones: none of these waits for more than one large message.
   */
  public static final int ALONE_BYTES = 64 << 10;

  /** Soft size of the values of one batch get's reply; a larger one is BATCH_TOO_LARGE. */
  public static final int REPLY_BYTES = 4 << 20;

  private static final String SMALLER_BATCHES = "split it into smaller batches";
  private static final String READ_IN_A_VIEW = "read them in a view, in several requests";

  private static ByteString behindAllKeys() {
    byte[] last = new byte[MAX_KEY_BYTES + 1];
    Arrays.fill(last, (byte) 0xff);
    return ByteString.copyFrom(last);
  }

  /** Checks that limits only go down, listing every fault. */
  public Limits {
    List<String> faults = new ArrayList<>();
    checkLimit(faults, "key", keyBytes, MAX_KEY_BYTES);
    checkLimit(faults, "value", valueBytes, MAX_VALUE_BYTES);
    checkLimit(faults, "batch", batchBytes, MAX_BATCH_BYTES);
    if (!faults.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", faults));
    }
  }

  /** Checks one key; {@code field} names it in the error. */
  public @Nullable ErrorDetail checkKey(String field, ByteString key) {
    if (key.isEmpty()) {
      return KvErrors.badField(
          Reason.INVALID_ARGUMENT,
          field,
          field + " must not be empty: give a key of 1 byte or more");
    }
    if (key.size() > keyBytes) {
      return tooLarge(Reason.KEY_TOO_LARGE, field, key.size(), keyBytes, "use a shorter key");
    }
    return null;
  }

  /** Checks one value; {@code field} names it in the error. */
  public @Nullable ErrorDetail checkValue(String field, ByteString value) {
    if (value.size() > valueBytes) {
      return tooLarge(
          Reason.VALUE_TOO_LARGE, field, value.size(), valueBytes, "split it over several keys");
    }
    return null;
  }

  /** Checks one TTL; {@code field} names it in the error. */
  public static @Nullable ErrorDetail checkTtl(String field, long millis) {
    if (millis >= 1 && millis <= MAX_TTL_MILLIS) {
      return null;
    }
    return KvErrors.badField(
        Reason.INVALID_ARGUMENT,
        field,
        field
            + " is "
            + millis
            + " ms, but a TTL must be 1 ms to 100 years: "
            + (millis < 1 ? "to end a key now, delete it" : "leave it out to keep a key for ever"));
  }

  /** Checks the keys of a batch get; no key at all is fine. */
  public @Nullable ErrorDetail check(BatchGetRequest request) {
    return checkKeys(request, SMALLER_BATCHES);
  }

  private @Nullable ErrorDetail checkKeys(BatchGetRequest request, String remedy) {
    long bytes = 0;
    for (int i = 0; i < request.getKeysCount(); i++) {
      ErrorDetail fault = checkKey("keys[" + i + "]", request.getKeys(i));
      if (fault != null) {
        return fault;
      }
      bytes += request.getKeys(i).size();
    }
    return checkBatch("keys", bytes, batchBytes, remedy);
  }

  /** Checks a batch: its session, and the form and the sizes of conditions and mutations. */
  public @Nullable ErrorDetail check(WriteRequest request) {
    int items = request.getMutationsCount() + request.getConditionsCount();
    if (items == 0) {
      return KvErrors.badField(
          Reason.INVALID_ARGUMENT,
          "mutations",
          "the batch is empty: it needs mutations or conditions");
    }
    if (items > TRANSACTION_ITEMS) {
      return tooMany("mutations", items, "mutations and conditions", TRANSACTION_ITEMS);
    }
    ErrorDetail fault = checkItems(request);
    if (fault == null) {
      int limit = batchBytes < MAX_VALUE_BYTES ? batchBytes : TRANSACTION_BYTES;
      fault = checkBatch("mutations", bytes(request), limit, SMALLER_BATCHES);
    }
    return fault != null || items <= TRANSACTION_RANGES ? fault : checkRangeReads(request);
  }

  /** What a batch counts against its limit. */
  public static long bytes(WriteRequest request) {
    long bytes = 0;
    for (int i = 0; i < request.getConditionsCount(); i++) {
      Condition condition = request.getConditions(i);
      bytes += ITEM_BYTES + (long) condition.getKey().size() + condition.getValueEquals().size();
      bytes += condition.getNoneNewer().getEnd().size();
    }
    for (int i = 0; i < request.getMutationsCount(); i++) {
      bytes += bytes(request.getMutations(i));
    }
    return bytes;
  }

  /** What a mutation counts against the limit of its batch. */
  public static long bytes(Mutation mutation) {
    return ITEM_BYTES + size(mutation);
  }

  /** A shard checks them while it applies its log, and the other shards of its group wait. */
  private static @Nullable ErrorDetail checkRangeReads(WriteRequest request) {
    List<Condition> conditions = request.getConditionsList();
    long ranges = conditions.stream().filter(Condition::hasNoneNewer).count();
    if (ranges > TRANSACTION_RANGES) {
      return tooMany("conditions", ranges, "range conditions", TRANSACTION_RANGES);
    }
    return ranges == 0
        ? null
        : checkKeyCount(
            "conditions",
            conditions.stream().filter(each -> !each.hasNoneNewer()).map(Condition::getKey),
            "split it");
  }

  private static ErrorDetail tooMany(String field, long count, String what, int limit) {
    return KvErrors.badField(
        Reason.BATCH_TOO_LARGE,
        field,
        "the batch has "
            + count
            + " "
            + what
            + ", the limit is "
            + limit
            + ": split it into smaller batches");
  }

  /** Checks a snapshot get; no key at all is fine. */
  public @Nullable ErrorDetail checkSnapshot(BatchGetRequest request) {
    ErrorDetail fault = checkKeyCount("keys", request.getKeysList().stream(), READ_IN_A_VIEW);
    return fault != null ? fault : checkKeys(request, READ_IN_A_VIEW);
  }

  private static @Nullable ErrorDetail checkKeyCount(
      String field, Stream<ByteString> keys, String remedy) {
    return keys.distinct().skip(TRANSACTION_KEYS).findAny().isEmpty()
        ? null
        : KvErrors.badField(
            Reason.BATCH_TOO_LARGE,
            field,
            field
                + " names more than the "
                + TRANSACTION_KEYS
                + " keys that a transaction may read: "
                + remedy);
  }

  private @Nullable ErrorDetail checkItems(WriteRequest request) {
    ErrorDetail fault = request.hasSession() ? checkSession(request.getSession()) : null;
    for (int i = 0; fault == null && i < request.getConditionsCount(); i++) {
      fault = check("conditions[" + i + "]", request.getConditions(i));
    }
    int increments = 0;
    for (int i = 0; fault == null && i < request.getMutationsCount(); i++) {
      Mutation mutation = request.getMutations(i);
      fault = check("mutations[" + i + "]", mutation);
      increments += Arithmetic.hasCounter(request, mutation) ? 1 : 0;
    }
    return fault == null && increments > MAX_INCREMENTS
        ? tooMany("mutations", increments, "increments", MAX_INCREMENTS)
        : fault;
  }

  /** Checks the bounds of a scan; an empty range is fine and has no entries. */
  public @Nullable ErrorDetail check(ScanRequest request) {
    ErrorDetail fault = checkBound("start", request.getStart());
    return fault != null ? fault : checkBound("end", request.getEnd());
  }

  /** Checks the ranges of a snapshot; a view has none. */
  public @Nullable ErrorDetail check(OpenViewRequest request) {
    if (request.getRangesCount() > TRANSACTION_RANGES) {
      return KvErrors.badField(
          Reason.BATCH_TOO_LARGE,
          "ranges",
          "the snapshot has "
              + request.getRangesCount()
              + " ranges, the limit is "
              + TRANSACTION_RANGES
              + ": give wider ones");
    }
    ErrorDetail fault = null;
    for (int i = 0; fault == null && i < request.getRangesCount(); i++) {
      fault = check("ranges[" + i + "]", request.getRanges(i));
    }
    return fault != null
        ? fault
        : checkBatch("ranges", request.getSerializedSize(), batchBytes, "give fewer");
  }

  /** Checks an estimate; an empty range is fine. */
  public @Nullable ErrorDetail check(EstimateRequest request) {
    return Integer.compareUnsigned(request.getParts(), MAX_PARTS) <= 0
        ? check("range", request.getRange())
        : KvErrors.badField(
            Reason.INVALID_ARGUMENT,
            "parts",
            "parts is " + request.getParts() + ", the limit is " + MAX_PARTS + ": ask for fewer");
  }

  private @Nullable ErrorDetail check(String field, KeyRange range) {
    ErrorDetail fault = checkBound(field + ".start", range.getStart());
    return fault != null ? fault : checkBound(field + ".end", range.getEnd());
  }

  /** A bound may be a key and one byte more: the smallest key after a key of full length. */
  private @Nullable ErrorDetail checkBound(String field, ByteString bound) {
    return bound.size() > keyBytes + 1
        ? tooLarge(Reason.KEY_TOO_LARGE, field, bound.size(), keyBytes + 1, "shorten it")
        : null;
  }

  private @Nullable ErrorDetail check(String field, Condition condition) {
    ErrorDetail fault =
        condition.hasNoneNewer()
            ? checkBound(field + ".key", condition.getKey())
            : checkKey(field + ".key", condition.getKey());
    if (fault != null) {
      return fault;
    }
    return switch (condition.getKindCase()) {
      case ABSENT, PRESENT, VERSION_EQUALS -> null;
      case VALUE_EQUALS -> checkValue(field + ".value_equals", condition.getValueEquals());
      case NONE_NEWER ->
          checkEnd(field + ".none_newer", condition.getKey(), condition.getNoneNewer().getEnd());
      case KIND_NOT_SET ->
          KvErrors.badField(
              Reason.INVALID_ARGUMENT,
              field,
              field
                  + " says nothing about its key: set absent, present, version_equals,"
                  + " value_equals or none_newer");
    };
  }

  private @Nullable ErrorDetail check(String field, Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case PUT -> check(field + ".put", mutation.getPut());
      case PUT_KEEPING_TTL -> check(field + ".put_keeping_ttl", mutation.getPutKeepingTtl());
      case DELETE -> checkKey(field + ".delete.key", mutation.getDelete().getKey());
      case DELETE_RANGE -> checkRange(field + ".delete_range", mutation.getDeleteRange());
      case EXPIRING_PUT -> {
        Mutation.ExpiringPut put = mutation.getExpiringPut();
        ErrorDetail fault = checkTimed(field + ".expiring_put", put.getKey(), put.getTtlMillis());
        yield fault != null ? fault : checkValue(field + ".expiring_put.value", put.getValue());
      }
      case TOUCH ->
          checkTimed(
              field + ".touch", mutation.getTouch().getKey(), mutation.getTouch().getTtlMillis());
      case INCREMENT -> check(field + ".increment", mutation.getIncrement());
      case BOUNDED_INCREMENT ->
          check(field + ".bounded_increment.increment", Arithmetic.increment(mutation));
      case MAX -> checkKey(field + ".max.key", mutation.getMax().getKey());
      case MIN -> checkKey(field + ".min.key", mutation.getMin().getKey());
      case KIND_NOT_SET ->
          KvErrors.badField(
              Reason.INVALID_ARGUMENT,
              field,
              field
                  + " is empty: set put, delete or delete_range, or expiring_put, put_keeping_ttl, touch,"
                  + " increment, bounded_increment, max or min");
    };
  }

  private @Nullable ErrorDetail check(String field, Mutation.Increment add) {
    return add.hasTtlMillis()
        ? checkTimed(field, add.getKey(), add.getTtlMillis())
        : checkKey(field + ".key", add.getKey());
  }

  private @Nullable ErrorDetail check(String field, Mutation.Put put) {
    ErrorDetail fault = checkKey(field + ".key", put.getKey());
    return fault != null ? fault : checkValue(field + ".value", put.getValue());
  }

  private @Nullable ErrorDetail checkTimed(String field, ByteString key, long ttlMillis) {
    ErrorDetail fault = checkKey(field + ".key", key);
    return fault != null ? fault : checkTtl(field + ".ttl_millis", ttlMillis);
  }

  private @Nullable ErrorDetail checkRange(String field, Mutation.DeleteRange range) {
    if (range.getStart().isEmpty() != range.getFromFirst()) {
      return badBound(field + ".start", range.getFromFirst(), "from_first", "from the first key");
    }
    boolean endlessPrefix =
        !range.getStart().isEmpty() && KeyOrder.endOfPrefix(range.getStart()) == null;
    if (range.getEnd().isEmpty() ? !range.getToLast() && !endlessPrefix : range.getToLast()) {
      return badBound(field + ".end", range.getToLast(), "to_last", "up to the last key");
    }
    ErrorDetail fault = checkBound(field + ".start", range.getStart());
    return fault != null ? fault : checkEnd(field, range.getStart(), range.getEnd());
  }

  private @Nullable ErrorDetail checkEnd(String field, ByteString start, ByteString end) {
    return KeyOrder.isBefore(start, end)
        ? checkBound(field + ".end", end)
        : KvErrors.badField(
            Reason.INVALID_ARGUMENT,
            field + ".end",
            field + " ends before it starts: give " + field + ".end a later key");
  }

  private static ErrorDetail badBound(String field, boolean flagged, String flag, String reach) {
    return KvErrors.badField(
        Reason.INVALID_ARGUMENT,
        field,
        flagged
            ? field + " comes with " + flag + ": set only one of them"
            : field + " is empty: give a key, or set " + flag + " to delete " + reach);
  }

  private static @Nullable ErrorDetail checkSession(Session session) {
    if (session.getClientId().size() != 16) {
      return KvErrors.badField(
          Reason.INVALID_ARGUMENT,
          "session.client_id",
          "session.client_id must have 16 bytes but has " + session.getClientId().size());
    }
    if (session.getSequence() < 1 || session.getSequence() == Long.MAX_VALUE) {
      return KvErrors.badField(
          Reason.INVALID_ARGUMENT,
          "session.sequence",
          "session.sequence must be from 1 to 2^63 - 2 but is " + session.getSequence());
    }
    if (session.getAcknowledgedBelow() < 0
        || session.getAcknowledgedBelow() > session.getSequence()) {
      return KvErrors.badField(
          Reason.INVALID_ARGUMENT,
          "session.acknowledged_below",
          "session.acknowledged_below is "
              + session.getAcknowledgedBelow()
              + ", beyond this write's own sequence "
              + session.getSequence());
    }
    return null;
  }

  private static @Nullable ErrorDetail checkBatch(
      String field, long bytes, int limit, String remedy) {
    if (bytes > limit) {
      return tooLarge(Reason.BATCH_TOO_LARGE, field, bytes, limit, remedy);
    }
    return null;
  }

  private static long size(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case PUT -> (long) mutation.getPut().getKey().size() + mutation.getPut().getValue().size();
      case EXPIRING_PUT ->
          (long) mutation.getExpiringPut().getKey().size()
              + mutation.getExpiringPut().getValue().size();
      case PUT_KEEPING_TTL ->
          (long) mutation.getPutKeepingTtl().getKey().size()
              + mutation.getPutKeepingTtl().getValue().size();
      case DELETE, TOUCH, INCREMENT, BOUNDED_INCREMENT, MAX, MIN -> Routing.key(mutation).size();
      case DELETE_RANGE ->
          (long) mutation.getDeleteRange().getStart().size()
              + mutation.getDeleteRange().getEnd().size();
      case KIND_NOT_SET -> 0;
    };
  }

  private static ErrorDetail tooLarge(
      Reason reason, String field, long bytes, int limit, String remedy) {
    return KvErrors.badField(
        reason,
        field,
        field
            + " has "
            + bytes
            + " bytes, the limit is "
            + Plural.of(limit, "byte")
            + ": "
            + remedy);
  }

  private static void checkLimit(List<String> faults, String what, int bytes, int most) {
    if (bytes < 1 || bytes > most) {
      faults.add("the " + what + " limit must be 1 to " + most + " bytes but is " + bytes);
    }
  }
}
