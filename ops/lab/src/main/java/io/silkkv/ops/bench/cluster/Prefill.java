package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkReplicas;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.device.SystemTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** How a cluster gets its data, before any limit holds. */
public enum Prefill {
  NONE,
  /** Every key is put once. */
  PUT,
  /** Then SilkKV compacts all data into a shape that no timing has formed, and restarts. */
  SETTLED,
  /**
   * Every key is put, and a third of them once more, while compaction runs. So the data has old
   * versions and several runs, as in a node that has been in use. Then SilkKV restarts.
   */
  AGED;

  private static final String JAVA_OPTIONS = "SILKKV_JAVA_OPTS";
  private static final int AGED_PART = 3;

  /** Of the largest values, as many as every client takes. */
  private static final int PUTS_IN_FLIGHT = 32;

  /** RheaKV loses its leader when twice as many bytes wait for a connection. */
  private static final int BYTES_IN_FLIGHT = 256 << 10;

  /** For what the servers take during the rounds: page cache, memtables and native memory. */
  private static final long WARM_BYTES = 2L << 30;

  /** What SilkKV's nodes start with. */
  List<String> settings(NodeSettings nodes) {
    return this == SETTLED ? nodes.filling() : this == AGED ? nodes.unlimited() : nodes.measured();
  }

  /** Before the system starts. */
  void prepare(Testbed testbed, ClusterSystem system) {
    if (system instanceof SilkSystem silk && this == SETTLED) {
      // These JVMs end with the pre-fill, before the optimizing compiler has paid for itself.
      String own = testbed.bench().console().environment().getOrDefault(JAVA_OPTIONS, "");
      silk.setEnvironment(Map.of(JAVA_OPTIONS, own + " -XX:TieredStopAtLevel=1"));
    }
  }

  /** Puts every key once. */
  public static void put(BenchCluster cluster) throws IOException, InterruptedException {
    cluster.put(cluster.load().keys(), PUTS_IN_FLIGHT);
  }

  void run(BenchCluster cluster, NodeSettings nodes) throws IOException, InterruptedException {
    ClusterLoad load = cluster.load();
    if (this == PUT) {
      put(cluster);
    } else if (this != NONE) {
      int inFlight = (int) Math.max(1, BYTES_IN_FLIGHT / Math.max(1024, load.putBytes()));
      cluster.put(load.keys(), inFlight);
      if (this == AGED) {
        cluster.put(load.keys() / AGED_PART, inFlight);
      }
      settle(cluster, nodes);
      // Or only the later systems would find the memory that the one before them has freed.
      cluster
          .testbed()
          .warmMemory(Math.min(WARM_BYTES, 2 * ClusterSystem.MEMBERS * load.dataBytes()));
    }
  }

  /**
   * A peer flushes and compacts what it wants to, and nothing is left waiting in the page cache.
   */
  private void settle(BenchCluster cluster, NodeSettings nodes)
      throws IOException, InterruptedException {
    if (cluster.system() instanceof SilkSystem silk) {
      // The first calls after the restart are to show cold nodes, not a cold generator.
      cluster.drive("warming the generator", 1, Drive.steady(ClusterOp.GET, 1000, 4));
      try (SilkReplicas replicas = silk.replicas()) {
        if (this == SETTLED) {
          replicas.compactAll();
        } else {
          replicas.awaitNoBacklog();
        }
      }
      silk.setEnvironment(nodes.variables());
      // A node's scheduler is chosen at its start, and would have held the pre-fill to the limit.
      silk.restartAll(nodes.measured());
    } else {
      Quiescence.await(cluster.system());
      for (Path directory : cluster.system().dataDirectories()) {
        SystemTools.run(List.of("sync", "--file-system", directory.toString()));
      }
    }
    cluster.drive("finding the leader", 1, Drive.closed(ClusterOp.GET, 1, 1));
  }
}
