package io.silkkv.ops.chaos.check;

import io.silkkv.v1.GroupStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds shards of which no node has an intact copy, and groups whose replicas can elect nobody.
 * Their clients only see timeouts, which break no promise by themselves. For one thread.
 */
public final class LostShards {
  /** A shard that is new in its group is not held until it is built and flushed. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Far longer than any partition lasts. */
  private static final Duration LEADERLESS = Duration.ofSeconds(90);

  /** When each group was first seen without a leader, by number. */
  private final Map<Long, Long> leaderlessSince = new TreeMap<>();

  /** When each shard was first seen without a copy, by id. */
  private final Map<Long, Long> since = new TreeMap<>();

  /**
   * Takes the next sample.
   *
   * @param groups of all nodes; none when a node does not answer, because it may have a copy
   */
  public List<Finding> look(List<GroupStatus> groups, long nanos) {
    String noCopy = "no node has had a whole copy of shard ";
    return Stream.concat(
            lasting(noCopy, lacking(groups), since, TIMEOUT, nanos),
            lasting(
                "no node has led group ", leaderless(groups), leaderlessSince, LEADERLESS, nanos))
        .toList();
  }

  private static Set<Long> lacking(List<GroupStatus> groups) {
    Set<Long> lacking = new HashSet<>();
    groups.stream()
        .filter(GroupStatus::getFounded)
        .forEach(group -> lacking.addAll(group.getShardsList()));
    groups.forEach(group -> group.getHeldList().forEach(lacking::remove));
    return lacking;
  }

  /** A replica that is left over from a removal has no leader either, but no majority with it. */
  private static Set<Long> leaderless(List<GroupStatus> groups) {
    Map<Long, List<GroupStatus>> byNumber =
        groups.stream().collect(Collectors.groupingBy(GroupStatus::getNumber));
    byNumber
        .values()
        .removeIf(all ->
            all.stream()
                .anyMatch(one -> one.getLeaderReady() || 2 * all.size() <= one.getVotersCount()));
    return byNumber.keySet();
  }

  private static Stream<Finding> lasting(
      String what, Set<Long> now, Map<Long, Long> since, Duration timeout, long nanos) {
    since.keySet().retainAll(now);
    now.forEach(id -> since.putIfAbsent(id, nanos));
    String howLong = " for " + timeout.toSeconds() + " s, though all nodes run";
    return since.entrySet().stream()
        .filter(first -> nanos - first.getValue() >= timeout.toNanos())
        .map(first -> Finding.of("lost shards", what + first.getKey() + howLong));
  }
}
