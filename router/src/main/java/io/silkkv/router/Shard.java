package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key range {@code [start, end)} and the replicas that hold it. Immutable.
 *
 * @param shardId never reused; {@link ShardMap#META_SHARD_ID} is the meta shard
 * @param start first key, inclusive; empty when there is no lower bound
 * @param end end key, exclusive; null when there is no upper bound (an empty one becomes null)
 * @param epoch changes so far
 * @param replicas at least one; those that stay are each on another node. They are its group's, but
 *     also show a change of this shard alone that the group has not begun
 * @param groupId the Raft group
 * @param split what it is about to give away; null when nothing
 */
public record Shard(
    long shardId,
    ByteString start,
    @Nullable ByteString end,
    ShardEpoch epoch,
    List<ReplicaRef> replicas,
    UUID groupId,
    @Nullable Split split)
    implements Replicated {

  /**
   * The keys from one on are to become a shard of their own.
   *
   * @param at first key of the new shard
   * @param newShardId its id
   */
  public record Split(ByteString at, long newShardId) {}

  /** Checks the range and the replicas. */
  public Shard {
    if (shardId < 1) {
      throw new IllegalArgumentException("shard ids start at 1 but this one is " + shardId);
    }
    if (end != null && end.isEmpty()) {
      end = null;
    }
    if (end != null && KeyOrder.compare(start, end) >= 0) {
      throw new IllegalArgumentException(
          "shard "
              + shardId
              + " is empty: its start "
              + LoggedKeys.show(start)
              + " is not before its end "
              + LoggedKeys.show(end));
    }
    replicas = List.copyOf(replicas);
    if (replicas.isEmpty()) {
      throw new IllegalArgumentException("shard " + shardId + " has no replica");
    }
    Set<String> nodes = new HashSet<>();
    for (ReplicaRef replica : replicas) {
      if (replica.role() != ReplicaRef.Role.LEAVING && !nodes.add(replica.nodeId())) {
        throw new IllegalArgumentException(
            "shard " + shardId + " has two replicas on node " + replica.nodeId());
      }
    }
    if (split != null && !isInside(split.at(), start, end)) {
      throw new IllegalArgumentException(
          "shard " + shardId + " cannot be split at " + LoggedKeys.show(split.at()));
    }
  }

  /** A shard that is not being split. */
  public Shard(
      long shardId,
      ByteString start,
      @Nullable ByteString end,
      ShardEpoch epoch,
      List<ReplicaRef> replicas,
      UUID groupId) {
    this(shardId, start, end, epoch, replicas, groupId, null);
  }

  /** Whether a range has keys on both sides of one. */
  private static boolean isInside(ByteString key, ByteString start, @Nullable ByteString end) {
    return KeyOrder.compare(start, key) < 0 && KeyOrder.isBefore(key, end);
  }

  /** Whether a key belongs to this shard. */
  public boolean contains(ByteString key) {
    return KeyOrder.inRange(key, start, end);
  }

  /** Whether this shard holds a part of {@code [from, to)}; a null or empty {@code to} is open. */
  public boolean overlaps(ByteString from, @Nullable ByteString to) {
    return KeyOrder.isBefore(start, to) && KeyOrder.isBefore(from, end);
  }

  /** The number of its Raft group. */
  public long groupNumber() {
    return groupId.getLeastSignificantBits();
  }

  Shard inGroup(UUID other) {
    return new Shard(shardId, start, end, epoch, replicas, other, split);
  }

  /** This shard after a change of its voters. */
  Shard withNextMembership() {
    ShardEpoch next = new ShardEpoch(epoch.rangeVersion(), epoch.membershipVersion() + 1);
    return new Shard(shardId, start, end, next, replicas, groupId, split);
  }

  /** This shard with other replicas. */
  Shard withReplicas(List<ReplicaRef> others) {
    return others.equals(replicas)
        ? this
        : new Shard(shardId, start, end, epoch, others, groupId, split);
  }

  /** This shard with a split to come. */
  Shard withSplit(Split wanted) {
    return new Shard(shardId, start, end, epoch, replicas, groupId, wanted);
  }

  /** Converts it to protobuf. */
  public io.silkkv.v1.Shard toProto() {
    io.silkkv.v1.Shard.Builder message =
        io.silkkv.v1.Shard.newBuilder()
            .setShardId(shardId)
            .setStart(start)
            .setEpoch(epoch.toProto())
            .setGroupId(UuidBytes.of(groupId));
    if (end != null) {
      message.setEnd(end);
    }
    for (ReplicaRef replica : replicas) {
      message.addReplicas(replica.toProto());
    }
    if (split != null) {
      message.setSplit(
          io.silkkv.v1.Split.newBuilder().setAt(split.at()).setNewShardId(split.newShardId()));
    }
    return message.build();
  }

  /**
   * Converts it from protobuf.
   *
   * @throws IllegalArgumentException when it is not a valid shard
   */
  public static Shard fromProto(io.silkkv.v1.Shard message) {
    return new Shard(
        message.getShardId(),
        message.getStart(),
        message.getEnd(),
        ShardEpoch.fromProto(message.getEpoch()),
        message.getReplicasList().stream().map(ReplicaRef::fromProto).toList(),
        UuidBytes.parse("group id of shard " + message.getShardId(), message.getGroupId()),
        message.hasSplit()
            ? new Split(message.getSplit().getAt(), message.getSplit().getNewShardId())
            : null);
  }

  @Override
  public String toString() {
    return "shard "
        + shardId
        + " ["
        + LoggedKeys.show(start)
        + ", "
        + LoggedKeys.show(end)
        + ") epoch "
        + epoch;
  }
}
