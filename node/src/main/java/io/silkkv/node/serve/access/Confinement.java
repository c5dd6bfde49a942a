package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a user who may not read all keys from learning of others through calls that it may make:
 * from the shard map, from errors, and from the replies to its writes. It acts at the node where a
 * call arrives, whichever node serves it. Immutable.
 */
public final class Confinement {
  /** Of a caller without grants. */
  static final Confinement NO_KEYS =
      new Confinement(new KeyRanges(List.of()), new KeyRanges(List.of()));

  /** Begins with a zero, so that no boundary is likely to part a key from the key with this. */
  private static final ByteString UNUSED_SUFFIX = ByteString.fromHex("00fe8d2c71b0a94e");

  private final KeyRanges readable;
  private final KeyRanges writable;
  private final BoundaryMask boundaries;
  private final boolean writesUnread;

  Confinement(KeyRanges readable, KeyRanges writable) {
    this.readable = readable;
    this.writable = writable;
    this.boundaries = new BoundaryMask(readable, writable);
    this.writesUnread = !readable.covers(writable);
  }

  /**
   * Whether a write is a client's fence: it only takes the place of an earlier write in its
   * session, because its conditions contradict each other.
   */
  static boolean isFence(WriteRequest write) {
    if (write.getConditionsCount() != 2 || write.getMutationsCount() != 1) {
      return false;
    }
    ByteString key = write.getMutations(0).getDelete().getKey();
    return !key.isEmpty() && write.getConditionsList().equals(contradiction(key));
  }

  private static List<Condition> contradiction(ByteString key) {
    return List.of(
        Condition.newBuilder().setKey(key).setAbsent(true).build(),
        Condition.newBuilder().setKey(key).setPresent(true).build());
  }

  /** Changes the copy of an allowed write so that it does the same, and its reply tells nothing. */
  public void confine(WriteRequest.Builder write, WriteRequest asked, ShardMap map, Limits limits) {
    if (asked.hasCloseSession()) {
      // Clients name the start of a shard. Which shard answers for any key would betray its start.
      ByteString key = asked.getCloseSession().getKey();
      ByteString own = writable.nearest(key);
      write.getCloseSessionBuilder().setKey(own);
      if (!own.equals(key) || boundaries.misleadsWrites(map.find(key))) {
        leaveRoutingToNode(write);
      }
    } else if (asked.getMutationsCount() > 0) {
      ByteString home = Routing.homeKey(asked);
      if (isFence(asked) && !readable.contains(home)) {
        // Masking the reply would not do: the session repeats it for any request of that number.
        write.clearConditions().addAllConditions(contradiction(unusedBeside(home, limits)));
      }
      if (writesUnread && boundaries.misleadsWrites(map.find(home))) {
        leaveRoutingToNode(write);
      }
    }
  }

  private static ByteString unusedBeside(ByteString key, Limits limits) {
    ByteString suffix =
        UNUSED_SUFFIX.substring(0, Math.min(UNUSED_SUFFIX.size(), limits.keyBytes()));
    return key.substring(0, Math.min(key.size(), limits.keyBytes() - suffix.size())).concat(suffix);
  }

  /**
   * Makes it the write of a client without a map. Its session may span several shards, so it
   * acknowledges nothing: a shard that has yet to see the session would take it for expired.
   */
  private static void leaveRoutingToNode(WriteRequest.Builder write) {
    write.getHeaderBuilder().clearShardId().clearEpoch().clearRedirect();
    if (write.getSession().getAcknowledgedBelow() > 1) {
      write.getSessionBuilder().setAcknowledgedBelow(1);
    }
  }

  /** An answer that has no changes, because those would not fit a masked map. */
  GetShardMapResponse masked(GetShardMapResponse answer) {
    return masksBoundaries(answer.getMap().getFeatureLevel()) ? boundaries.masked(answer) : answer;
  }

  /** Nodes of the release before this one show all boundaries, and refuse a misled write. */
  private boolean masksBoundaries(int featureLevel) {
    return featureLevel >= FeatureLevel.CURRENT || !boundaries.routes();
  }

  /** The error of a call, without keys and boundaries that the caller may not see. */
  public ErrorDetail masked(ErrorDetail error, StreamCall call, ShardMap map) {
    ErrorDetail.Builder masked = masked(error, keysOf(call)).toBuilder();
    masked.addAllCurrentShards(error.getCurrentShardsList());
    if (masksBoundaries(map.featureLevel())) {
      masked.getCurrentShardsBuilderList().forEach(shard -> boundaries.mask(shard, map));
    }
    return masked.build();
  }

  /**
   * An error without shards, and without keys other than those of its request. Its text may have
   * named a boundary, or the start of a range that another user has locked.
   *
   * @param named keys of the request
   */
  public static ErrorDetail masked(ErrorDetail error, Stream<ByteString> named) {
    ErrorDetail.Builder masked = error.toBuilder().clearCurrentShards();
    String quoted = KeyMask.quoted(error.getMessage());
    if (!quoted.isEmpty()
        && error.getReason() != Reason.PERMISSION_DENIED
        && named.map(KeyText::show).noneMatch(quoted::equals)) {
      masked.setMessage(KeyMask.mask(error.getMessage()));
    }
    return masked.build();
  }

  private static Stream<ByteString> keysOf(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> Stream.of(call.getGet().getKey());
      case BATCH_GET -> call.getBatchGet().getKeysList().stream();
      case SNAPSHOT_GET -> call.getSnapshotGet().getKeysList().stream();
      case WRITE -> Routing.keys(call.getWrite());
      case COMMIT -> Routing.keys(call.getCommit());
      case SCAN, ESTIMATE, OPEN_VIEW, RELEASE_VIEW, READ_INDEX, PART, PIN, CALL_NOT_SET ->
          Stream.empty();
    };
  }
}
