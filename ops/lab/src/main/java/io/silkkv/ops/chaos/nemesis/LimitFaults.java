package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.chaos.cluster.NodeLimits;
import java.io.IOException;
import java.util.List;

/** A node gets less of the machine than it needs. */
final class LimitFaults {
  private LimitFaults() {}

  private static NodeLimits limits(Scene scene) {
    return scene.cluster().limits().orElseThrow();
  }

  private static void limited(Scene scene, String victim, Scene.Harm harm)
      throws IOException, InterruptedException {
    scene.with(
        List.of(victim),
        () -> {
          try {
            harm.run();
            scene.hold(4_000, 12_000);
          } finally {
            limits(scene).lift(victim);
            // Its memory may not have been enough.
            scene.revive(List.of(victim));
          }
        });
  }

  static void cpu(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    int percent = 3 + scene.random().nextInt(15);
    limited(
        scene,
        victim,
        () -> {
          scene.note(victim + " has " + percent + " % of a processor");
          limits(scene).cpu(victim, percent / 100.0);
        });
  }

  static void disk(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    int kib = 16 << scene.random().nextInt(5);
    limited(
        scene,
        victim,
        () -> {
          scene.note("the disk of " + victim + " does " + kib + " KiB/s");
          limits(scene).disk(victim, kib * 1024L);
        });
  }

  /** Killed and started again with hardly more memory than the least that a node starts with. */
  static void memory(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    int mib = 512 + scene.random().nextInt(200);
    limited(
        scene,
        victim,
        () -> {
          scene.note(victim + " starts again with " + mib + " MiB of memory");
          scene.cluster().kill(victim);
          limits(scene).memory(victim, (long) mib << 20);
          scene.supervisor().begin(victim);
        });
  }
}
