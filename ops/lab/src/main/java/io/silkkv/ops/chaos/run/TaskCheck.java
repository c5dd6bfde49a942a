package io.silkkv.ops.chaos.run;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds periodic tasks that kept failing. A node survives them, and clients may notice nothing for
 * weeks: until a log has not been purged, or a replica not removed.
 */
final class TaskCheck {
  static final String KEEPS_FAILING = "a periodic task keeps failing";
  private static final int MAX_LINES = 5;

  private TaskCheck() {}

  /**
   * @param disksFailed whether a nemesis has kept nodes from writing, which excuses I/O errors
   */
  static List<Finding> of(ChaosCluster cluster, boolean disksFailed)
      throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    for (String node : cluster.nodes()) {
      judge(node, cluster.logged(node, KEEPS_FAILING), disksFailed).ifPresent(findings::add);
    }
    return findings;
  }

  static Optional<Finding> judge(String node, List<String> lines, boolean disksFailed) {
    List<String> unexcused =
        lines.stream()
            .filter(line -> !disksFailed || !line.contains("IOException"))
            .limit(MAX_LINES)
            .toList();
    return unexcused.isEmpty()
        ? Optional.empty()
        : Optional.of(new Finding("nodes", "on " + node + " " + KEEPS_FAILING, unexcused));
  }
}
