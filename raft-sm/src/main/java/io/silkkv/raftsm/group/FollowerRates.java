package io.silkkv.raftsm.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How the write rates of the followers' engines count. The slowest one sets a shard's rate, because
 * equal nodes differ a little, and each is behind at times. But a minority lowers it to no less
 * than half of what a majority allows. So while a majority has no limit, a slow node slows nobody.
 */
final class FollowerRates {
  private FollowerRates() {}

  /**
   * The limited rates by shard, as in all arguments.
   *
   * @param followers the voters that answer. One that does not has no limit
   */
  static Map<Long, Long> allowed(
      Map<Long, Long> leader, List<Map<Long, Long>> followers, int voters) {
    Map<Long, Long> slowest = new HashMap<>();
    followers.forEach(rates -> rates.forEach((id, rate) -> slowest.merge(id, rate, Math::min)));
    Map<Long, Long> allowed = new HashMap<>();
    slowest.forEach((shardId, lowest) ->
        Stream.concat(Stream.of(leader), followers.stream())
            .flatMap(rates -> Stream.ofNullable(rates.get(shardId)))
            .sorted()
            .skip((voters - 1) / 2)
            .findFirst()
            .ifPresent(ofMajority -> allowed.put(shardId, Math.max(lowest, ofMajority / 2))));
    return allowed;
  }
}
