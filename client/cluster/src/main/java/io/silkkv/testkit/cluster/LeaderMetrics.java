package io.silkkv.testkit.cluster;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the leaders of shards in the nodes' metrics. */
final class LeaderMetrics {
  static final String ROUTE = "/metrics?name%5B%5D=silkkv_replica_role";

  private static final Pattern LEADERSHIP =
      Pattern.compile("silkkv_replica_role\\{role=\"leader\",shard=\"(\\d+)\"} 1");
  private static final String META_SHARD = "1";

  private LeaderMetrics() {}

  /**
   * The node that leads the most data shards. Empty if none leads any, and while a deposed leader
   * still claims one.
   */
  static Optional<String> ofMostShards(Map<String, String> metricsByNode) {
    Map<String, String> leaderByShard = new TreeMap<>();
    for (Map.Entry<String, String> node : metricsByNode.entrySet()) {
      Matcher leads = LEADERSHIP.matcher(node.getValue());
      while (leads.find()) {
        if (leaderByShard.put(leads.group(1), node.getKey()) != null) {
          return Optional.empty();
        }
      }
    }
    leaderByShard.remove(META_SHARD);
    return leaderByShard.values().stream()
        .distinct()
        .max(Comparator.comparingInt(node -> Collections.frequency(leaderByShard.values(), node)));
  }
}
