package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.device.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Brings a system from its pre-fill to a state that no timing has shaped, before its disk is
 * limited.
 */
final class Prefill {
  private static final String JAVA_OPTIONS = "SILKKV_JAVA_OPTS";

  private Prefill() {}

  /** Before the start of a system with {@link PeakSettings#filling}. */
  static void prepare(Site site, ClusterSystem system) {
    if (system instanceof SilkSystem silk) {
      // These JVMs end with the pre-fill, before the optimizing compiler has paid for itself.
      String own = site.bench().console().environment().getOrDefault(JAVA_OPTIONS, "");
      silk.setEnvironment(Map.of(JAVA_OPTIONS, own + " -XX:TieredStopAtLevel=1"));
    }
  }

  /**
   * SilkKV compacts all data and restarts. A peer flushes and compacts what it wants to, and
   * nothing is left waiting in the page cache.
   *
   * @param settings of SilkKV's nodes from now on, as are the variables
   */
  static void settle(Contestant contestant, List<String> settings, Map<String, String> variables)
      throws IOException, InterruptedException {
    ClusterSystem system = contestant.system();
    if (system instanceof SilkSystem silk) {
      try (SilkReplicas replicas = silk.replicas()) {
        replicas.compactAll();
      }
      silk.setEnvironment(variables);
      // A node's scheduler is chosen at its start, and would have held the pre-fill to the limit.
      silk.restartAll(settings);
    } else {
      Aftermath.await(system);
      for (Path directory : system.dataDirectories()) {
        Commands.run(List.of("sync", "--file-system", directory.toString()));
      }
    }
    contestant.drive("finding the leader", 1, Drive.closed(ClusterLoad.ClusterOp.GET, 1, 1));
  }
}
