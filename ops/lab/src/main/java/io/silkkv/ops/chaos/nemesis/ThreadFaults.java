package io.silkkv.ops.chaos.nemesis;

import com.google.common.io.Closer;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.stall.ThreadStalls;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Stalls single threads while the other threads of their nodes go through an election. A thread
 * then acts on what it has seen in an earlier term.
 */
final class ThreadFaults {
  /** For the requests in flight to arrive. */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private ThreadFaults() {}

  static void stall(Scene scene) throws IOException, InterruptedException {
    List<String> claimed =
        Stream.concat(NetworkFaults.NETWORK.stream(), scene.nodes().stream()).toList();
    scene.with(claimed, () -> stallClaimed(scene));
  }

  private static void stallClaimed(Scene scene) throws IOException, InterruptedException {
    ChaosCluster cluster = scene.cluster();
    Network network = cluster.network().orElseThrow();
    ThreadStalls threads = cluster.stalls().orElseThrow();
    scene.revive(scene.nodes());
    for (String node : scene.nodes()) {
      threads.attach(cluster.pid(node));
    }
    String leader = scene.leader();
    List<String> others = scene.shuffled().stream().filter(node -> !node.equals(leader)).toList();
    List<String> victims = others.subList(0, scene.random().nextInt(4) == 0 ? others.size() : 1);
    Map<String, ThreadStalls.Stall> stalls = new LinkedHashMap<>();
    try (Closer release = Closer.create()) {
      stalls.put(
          leader, release.register(threads.stall(cluster.pid(leader), scene.random().nextLong())));
      // So all logs end alike, and the leader's next entry reaches only the victims.
      cluster.pause(leader);
      try {
        Scene.sleep(SETTLE_NANOS);
        for (String node : victims) {
          stalls.put(
              node, release.register(threads.stall(cluster.pid(node), scene.random().nextLong())));
        }
        NetworkFaults.cutBoth(
            scene, List.of(leader), others.subList(victims.size(), others.size()));
      } finally {
        cluster.resume(leader);
      }
      Scene.sleep(SETTLE_NANOS);
      NetworkFaults.cutBoth(scene, List.of(leader), victims);
      scene.note(leader + " cut off");
      scene.hold(4_000, 6_000);
      if (scene.random().nextBoolean()) {
        scene.note("back before the threads go on");
        network.heal();
        scene.hold(1_000, 3_000);
      }
      stalls.forEach(
          (node, stall) -> stall.place().ifPresent(place -> scene.note(node + ": " + place)));
    } finally {
      network.heal();
    }
  }
}
