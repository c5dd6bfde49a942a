package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.chaos.cluster.Clocks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Faults that need signals only. */
final class ProcessFaults {
  private ProcessFaults() {}

  static void kill(Scene scene) throws IOException, InterruptedException {
    killWhile(scene, () -> scene.hold(200, 5_000));
  }

  /** Longer than the pace allows other faults. */
  static void outage(Scene scene) throws IOException, InterruptedException {
    killWhile(scene, () -> Scene.sleep(TimeUnit.SECONDS.toNanos(20 + scene.random().nextInt(11))));
  }

  private static void killWhile(Scene scene, Scene.Harm wait)
      throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          scene.note(victim + " killed");
          scene.cluster().kill(victim);
          try {
            wait.run();
          } finally {
            scene.revive(List.of(victim));
          }
        });
  }

  static void killAll(Scene scene) throws IOException, InterruptedException {
    List<String> all = scene.shuffled();
    scene.with(
        all,
        () -> {
          scene.note("all killed, in the order " + all);
          try {
            for (String node : all) {
              scene.cluster().kill(node);
            }
            scene.hold(0, 1_000);
          } finally {
            scene.revive(all);
          }
        });
  }

  static void stop(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          scene.note(victim + " stopped");
          scene.supervisor().stop(victim);
          try {
            scene.hold(200, 5_000);
          } finally {
            scene.revive(List.of(victim));
          }
        });
  }

  static void rollingRestart(Scene scene) throws IOException, InterruptedException {
    scene.note("one after the other");
    for (String node : scene.shuffled()) {
      scene.with(
          List.of(node),
          () -> {
            scene.note(node);
            try {
              scene.supervisor().stop(node);
            } finally {
              scene.revive(List.of(node));
            }
          });
    }
  }

  static void pause(Scene scene) throws IOException, InterruptedException {
    // Once in five a majority stands still.
    int count = scene.random().nextInt(5) == 0 ? scene.minority() + 1 : 1;
    String first = scene.victim();
    List<String> victims = new ArrayList<>(List.of(first));
    scene.shuffled().stream()
        .filter(node -> !node.equals(first))
        .limit(count - 1L)
        .forEach(victims::add);
    scene.with(
        victims,
        () -> {
          scene.note(victims + " frozen");
          try {
            for (String victim : victims) {
              scene.cluster().pause(victim);
            }
            scene.hold(300, 8_000);
          } finally {
            for (String victim : victims) {
              scene.cluster().resume(victim);
            }
          }
        });
  }

  /** Runs a node for a fifth of the time only, by freezing it over and over. */
  static void starve(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          long millis = scene.random().nextBoolean() ? 20 : 100;
          scene.note(victim + " runs for " + millis + " ms of every " + 5 * millis);
          long end = scene.until(3_000, 12_000);
          while (scene.now() - end < 0) {
            scene.cluster().pause(victim);
            try {
              Scene.sleep(TimeUnit.MILLISECONDS.toNanos(4 * millis));
            } finally {
              scene.cluster().resume(victim);
            }
            Scene.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
          }
        });
  }

  /** The clock of a node is wrong by seconds up to a day, jumps once more, and is set right. */
  static void clock(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    Clocks clocks = scene.cluster().clocks().orElseThrow();
    scene.with(
        List.of(victim),
        () -> {
          try {
            for (int jump = 0; jump < 2; jump++) {
              Duration offset = offset(scene);
              scene.note(victim + " believes it is " + offset + " later");
              clocks.set(victim, offset);
              scene.hold(2_000, 5_000);
            }
          } finally {
            clocks.set(victim, Duration.ZERO);
          }
        });
  }

  /** Each order of magnitude as often as the others, in both directions. */
  private static Duration offset(Scene scene) {
    double day = Duration.ofDays(1).toSeconds();
    double seconds = Math.exp(scene.random().nextDouble() * Math.log(day));
    return Duration.ofSeconds((long) (scene.random().nextBoolean() ? seconds : -seconds));
  }
}
