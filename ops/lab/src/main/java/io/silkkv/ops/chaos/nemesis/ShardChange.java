package io.silkkv.ops.chaos.nemesis;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.util.List;
import java.util.function.Predicate;

/** An operation on a shard, and the steps of it that show in the status of nodes. */
sealed interface ShardChange {
  /** The shard as it was before. */
  Shard shard();

  /** The name under which the report counts it. */
  String kind();

  /** Returns when it is decided. */
  void request(AdminClient admin);

  /** Whether a map in which the shard is at rest shows the result. */
  boolean isDone(ShardMap map);

  /** The steps between the decision and the end, in order. */
  List<Step> steps(ShardMap before);

  /** A step is reached when any replica of any group shows it. */
  record Step(String name, Predicate<GroupStatus> shows) {}

  record Split(Shard shard, ByteString at) implements ShardChange {
    @Override
    public String kind() {
      return "split";
    }

    @Override
    public void request(AdminClient admin) {
      admin.splitShard(shard.shardId(), at);
    }

    @Override
    public boolean isDone(ShardMap map) {
      return map.find(at).start().equals(at);
    }

    @Override
    public List<Step> steps(ShardMap before) {
      return newShard(before);
    }
  }

  record Merge(Shard shard, Shard right) implements ShardChange {
    @Override
    public String kind() {
      return "merge";
    }

    @Override
    public void request(AdminClient admin) {
      admin.mergeShards(shard.shardId(), right.shardId());
    }

    @Override
    public boolean isDone(ShardMap map) {
      return map.byId(shard.shardId()) == null && map.byId(right.shardId()) == null;
    }

    @Override
    public List<Step> steps(ShardMap before) {
      return newShard(before);
    }
  }

  /**
   * @param target a group's number, or {@link AdminClient#NEW_GROUP}
   */
  record Handover(Shard shard, long target) implements ShardChange {
    @Override
    public String kind() {
      return "handover";
    }

    @Override
    public void request(AdminClient admin) {
      admin.handOver(shard.shardId(), target);
    }

    @Override
    public boolean isDone(ShardMap map) {
      return map.find(shard.start()).groupNumber() != shard.groupNumber();
    }

    @Override
    public List<Step> steps(ShardMap before) {
      long id = shard.shardId();
      Predicate<GroupStatus> other = group -> group.getNumber() != shard.groupNumber();
      return List.of(
          released(shard),
          new Step("adopted", other.and(group -> group.getShardsList().contains(id))),
          new Step("durable", other.and(group -> group.getHeldList().contains(id))));
    }
  }

  /** A replica goes from one node to another. */
  record Move(Shard shard, String from, String to) implements ShardChange {
    @Override
    public String kind() {
      return "move";
    }

    @Override
    public void request(AdminClient admin) {
      admin.changeReplicas(shard.shardId(), to, from);
    }

    @Override
    public boolean isDone(ShardMap map) {
      Shard now = map.find(shard.start());
      return now.replicaOn(from) == null && now.replicaOn(to) != null;
    }

    @Override
    public List<Step> steps(ShardMap before) {
      String peer = before.node(to).peerId();
      Predicate<GroupStatus> carries = group -> group.getShardsList().contains(shard.shardId());
      return List.of(
          released(shard),
          new Step("changing voters", carries.and(group -> !group.getVotersSettled())),
          new Step("promoted", carries.and(group -> group.getVotersList().contains(peer))));
    }
  }

  private static Step released(Shard shard) {
    return new Step(
        "released",
        group ->
            group.getNumber() == shard.groupNumber()
                && group.getReleasedList().stream()
                    .anyMatch(each -> each.getShardId() == shard.shardId()));
  }

  private static List<Step> newShard(ShardMap before) {
    Predicate<Long> isNew = id -> id > before.highestId();
    return List.of(
        new Step("applied", group -> group.getShardsList().stream().anyMatch(isNew)),
        new Step("durable", group -> group.getHeldList().stream().anyMatch(isNew)));
  }
}
