package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a request to the shards that it concerns. These are pure functions over a {@link ShardMap},
 * which clients and nodes share.
 */
public final class Routing {
  /** More shards than this in an error are no cheaper than the whole map. */
  private static final int MAX_ATTACHED = 16;

  private Routing() {}

  /**
   * The keys of a request that lie in one shard.
   *
   * @param shard their shard
   * @param positions where they stand in the request, increasing
   */
  public record KeyGroup(Shard shard, List<Integer> positions) {
    /** Copies the list. */
    public KeyGroup {
      positions = List.copyOf(positions);
    }
  }

  /** Groups keys by shard, in the order in which shards first appear. */
  public static List<KeyGroup> groupByShard(ShardMap map, List<ByteString> keys) {
    Map<Long, List<Integer>> positionsByShard = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      long shardId = map.find(keys.get(i)).shardId();
      positionsByShard.computeIfAbsent(shardId, id -> new ArrayList<>()).add(i);
    }
    List<KeyGroup> groups = new ArrayList<>();
    for (List<Integer> positions : positionsByShard.values()) {
      groups.add(new KeyGroup(map.find(keys.get(positions.get(0))), positions));
    }
    return groups;
  }

  /**
   * Whether the routing in a header still fits the map, for a request about the keys {@code [start,
   * end)}; for a single key, {@code end} is {@link KeyOrder#next} of it. A header without a shard
   * id always fits.
   *
   * @return null when it fits, else SHARD_NOT_FOUND or STALE_EPOCH with the current shards of the
   *     range attached, and those between it and the shard that the caller named: after a split
   *     they fill the place of the shard that the caller knows
   */
  public static @Nullable ErrorDetail checkHeader(
      ShardMap map, RequestHeader header, ByteString start, @Nullable ByteString end) {
    long shardId = header.getShardId();
    if (shardId == 0) {
      return null;
    }
    Shard shard = map.byId(shardId);
    if (shard == null) {
      if (shardId > map.highestId() || map.parentOf(shardId) != null) {
        // The caller's map is newer. It could not tell that a shard of this one was merged since,
        // and would route to it until the map changes again.
        return KvErrors.refused(Reason.SHARD_NOT_FOUND, "there is no shard " + shardId + " yet");
      }
      return outdated(
          map,
          shardId,
          Reason.SHARD_NOT_FOUND,
          "there is no shard " + shardId + " any more",
          start,
          end);
    }
    if (!shard.epoch().toProto().equals(header.getEpoch())) {
      return outdated(
          map,
          shardId,
          Reason.STALE_EPOCH,
          "shard "
              + shardId
              + " is at epoch "
              + shard.epoch()
              + ", the request at "
              + header.getEpoch().getRangeVersion()
              + "."
              + header.getEpoch().getMembershipVersion(),
          start,
          end);
    }
    ByteString reach = KeyOrder.smallerEnd(shard.end(), end);
    boolean inside =
        KeyOrder.compare(shard.start(), start) <= 0
            && (shard.end() == null || (end != null && !end.isEmpty() && end.equals(reach)));
    if (!inside) {
      return outdated(
          map,
          shardId,
          Reason.STALE_EPOCH,
          "the keys from " + KeyText.show(start) + " are not all in " + shard,
          start,
          end);
    }
    return null;
  }

  /** The key that a mutation changes, the first one of a range. */
  public static ByteString key(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case PUT -> mutation.getPut().getKey();
      case DELETE_RANGE -> mutation.getDeleteRange().getStart();
      case DELETE -> mutation.getDelete().getKey();
      case EXPIRING_PUT -> mutation.getExpiringPut().getKey();
      case PUT_KEEPING_TTL -> mutation.getPutKeepingTtl().getKey();
      case TOUCH -> mutation.getTouch().getKey();
      case INCREMENT -> mutation.getIncrement().getKey();
      case BOUNDED_INCREMENT -> mutation.getBoundedIncrement().getIncrement().getKey();
      case MAX -> mutation.getMax().getKey();
      case MIN -> mutation.getMin().getKey();
      case KIND_NOT_SET -> ByteString.EMPTY;
    };
  }

  /** The end of the range that a mutation deletes, empty if it has none; null for one key. */
  public static @Nullable ByteString end(Mutation mutation) {
    return mutation.hasDeleteRange() ? mutation.getDeleteRange().getEnd() : null;
  }

  /** The end of the range that a condition tests, empty if it has none; null for one key. */
  public static @Nullable ByteString end(Condition condition) {
    return condition.hasNoneNewer() ? condition.getNoneNewer().getEnd() : null;
  }

  /** The key by which a batch is routed. Its shard keeps the batch's session. */
  public static ByteString homeKey(WriteRequest batch) {
    return batch.getMutationsCount() > 0
        ? key(batch.getMutations(0))
        : batch.getConditions(0).getKey();
  }

  /** The keys that a write changes or tests, as often as it names them; of a range the first. */
  public static Stream<ByteString> keys(WriteRequest write) {
    return Stream.concat(
        write.getMutationsList().stream().map(Routing::key),
        write.getConditionsList().stream().map(Condition::getKey));
  }

  /** Whether all that a batch changes and tests lies in a shard. */
  public static boolean isIn(Shard shard, WriteRequest batch) {
    for (int i = 0; i < batch.getMutationsCount(); i++) {
      if (!isIn(shard, key(batch.getMutations(i)), end(batch.getMutations(i)))) {
        return false;
      }
    }
    for (int i = 0; i < batch.getConditionsCount(); i++) {
      if (!isIn(shard, batch.getConditions(i).getKey(), end(batch.getConditions(i)))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isIn(Shard shard, ByteString key, @Nullable ByteString end) {
    ByteString bound = shard.end();
    return shard.contains(key)
        && (end == null || bound == null || (!end.isEmpty() && KeyOrder.compare(end, bound) <= 0));
  }

  private static ErrorDetail outdated(
      ShardMap map,
      long namedShardId,
      Reason reason,
      String message,
      ByteString start,
      @Nullable ByteString end) {
    return KvErrors.withCurrentShards(
        KvErrors.refused(reason, message), concerned(map, map.byId(namedShardId), start, end));
  }

  private static List<Shard> concerned(
      ShardMap map, @Nullable Shard named, ByteString start, @Nullable ByteString end) {
    List<Shard> asked = map.overlapping(start, end);
    if (named == null || named.shardId() == ShardMap.META_SHARD_ID) {
      return asked;
    }
    ByteString from = KeyOrder.compare(named.start(), start) < 0 ? named.start() : start;
    List<Shard> span = map.overlapping(from, KeyOrder.largerEnd(named.end(), end));
    return span.size() <= MAX_ATTACHED ? span : asked;
  }
}
