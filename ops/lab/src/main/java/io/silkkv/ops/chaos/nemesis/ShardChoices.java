package io.silkkv.ops.chaos.nemesis;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.chaos.load.ChaosLoad;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Draws changes that keep the numbers of shards and groups near those of the start. At a limit it
 * draws a change that leads away from the limit, so no nemesis runs out of work.
 *
 * @param first the map at the start of the run
 * @param map the map now
 */
record ShardChoices(ShardMap first, ShardMap map, Random random) {
  private static final int SPARE_SHARDS = 4;
  private static final int SPARE_GROUPS = 2;

  Optional<ShardChange> split() {
    boolean canSplit = map.shards().size() < first.shards().size() + SPARE_SHARDS;
    return canSplit ? anySplit() : anyMerge();
  }

  Optional<ShardChange> merge() {
    boolean enough = map.shards().size() > first.shards().size() - SPARE_SHARDS;
    return enough ? anyMerge().or(this::split) : anySplit();
  }

  Optional<ShardChange> handover() {
    if (!hasRoomForGroup()) {
      return gather();
    }
    return any(resting())
        .map(shard ->
            new ShardChange.Handover(
                shard,
                any(inOtherGroups(shard).filter(other -> nodes(other).equals(nodes(shard))))
                    .map(Shard::groupNumber)
                    .orElse(AdminClient.NEW_GROUP)));
  }

  Optional<ShardChange> move() {
    if (!hasRoomForGroup()) {
      return gather();
    }
    return any(resting())
        .flatMap(shard ->
            move(shard, nodes(shard).stream(), map.nodes().stream().map(node -> node.nodeId())));
  }

  private Optional<ShardChange> move(Shard shard, Stream<String> from, Stream<String> to) {
    return any(to.filter(node -> shard.replicaOn(node) == null))
        .flatMap(target -> any(from).map(source -> new ShardChange.Move(shard, source, target)));
  }

  /** Whether a change of a shard's replicas stays within the limit of groups. */
  boolean mayChangeReplicas(Shard shard) {
    return hasRoomForGroup() || groupSize(shard) <= 1;
  }

  private boolean hasRoomForGroup() {
    long coming =
        map.shards().stream().filter(shard -> shard.changing() && groupSize(shard) > 1).count();
    return map.groups().size() + coming < first.groups().size() + SPARE_GROUPS;
  }

  /**
   * Between prefixes, or within one: between its registers and its set. Every other time it
   * restores a boundary of the start if one is gone, because a workload may have asked for that.
   */
  private Optional<ShardChange> anySplit() {
    Stream<ByteString> prefixes =
        ChaosLoad.PREFIXES
            .chars()
            .mapToObj(Character::toString)
            .flatMap(prefix -> Stream.of(prefix, prefix + "/s"))
            .map(ByteString::copyFromUtf8);
    return splitAmong(first.shards().stream().map(Shard::start))
        .filter(restoring -> random.nextBoolean())
        .or(() -> splitAmong(prefixes));
  }

  private Optional<ShardChange> splitAmong(Stream<ByteString> keys) {
    return any(keys.filter(at -> !at.equals(map.find(at).start()) && rests(map.find(at))))
        .map(at -> new ShardChange.Split(map.find(at), at));
  }

  private Optional<ShardChange> anyMerge() {
    List<ShardChange> merges = new ArrayList<>();
    for (int i = 1; i < map.shards().size(); i++) {
      Shard left = map.shards().get(i - 1);
      Shard right = map.shards().get(i);
      if (rests(left) && rests(right) && nodes(left).equals(nodes(right))) {
        merges.add(new ShardChange.Merge(left, right));
      }
    }
    return any(merges.stream());
  }

  /** Brings a shard of the smallest group one step closer to the nearest other group. */
  private Optional<ShardChange> gather() {
    return resting()
        .min(Comparator.comparingInt(this::groupSize))
        .flatMap(shard ->
            inOtherGroups(shard)
                .min(Comparator.comparingLong(other -> surplus(shard, other).count()))
                .flatMap(home -> approach(shard, home)));
  }

  private Optional<ShardChange> approach(Shard shard, Shard home) {
    return nodes(shard).equals(nodes(home))
        ? Optional.of(new ShardChange.Handover(shard, home.groupNumber()))
        : move(shard, surplus(shard, home), surplus(home, shard));
  }

  /** The nodes that have a shard, but not the other one. */
  private static Stream<String> surplus(Shard shard, Shard other) {
    return nodes(shard).stream().filter(node -> other.replicaOn(node) == null);
  }

  private static List<String> nodes(Shard shard) {
    return shard.replicas().stream().map(ReplicaRef::nodeId).sorted().toList();
  }

  private int groupSize(Shard shard) {
    return map.shardsOf(shard.groupNumber()).size();
  }

  private Stream<Shard> inOtherGroups(Shard shard) {
    return resting().filter(other -> other.groupNumber() != shard.groupNumber());
  }

  private Stream<Shard> resting() {
    return map.shards().stream().filter(this::rests);
  }

  private boolean rests(Shard shard) {
    return map.atRest(shard.shardId());
  }

  private <T> Optional<T> any(Stream<T> choices) {
    List<T> all = choices.toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }
}
