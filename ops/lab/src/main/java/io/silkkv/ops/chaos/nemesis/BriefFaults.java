package io.silkkv.ops.chaos.nemesis;

import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Faults that end about when the other voters give up on a leader, so that its return races with
 * their election. The pace of a run does not change their lengths.
 */
final class BriefFaults {
  /** In milliseconds. */
  private record Range(int from, int to) {}

  /**
   * The limit of a silence is 200 ms in a calm cluster. A silence that ends by itself raises it
   * towards a second, which is also when leases and promises end. So a strike takes these in turn.
   */
  private static final List<Range> LENGTHS =
      List.of(new Range(150, 350), new Range(450, 1_050), new Range(800, 1_300));

  private static final Range BETWEEN = new Range(100, 700);

  private BriefFaults() {}

  static void pauses(Scene scene) throws IOException, InterruptedException {
    for (Range length : LENGTHS) {
      String leader = scene.leader();
      int millis = draw(scene, length);
      scene.with(
          List.of(leader),
          () -> {
            scene.note(leader + " frozen for " + millis + " ms");
            scene.cluster().pause(leader);
            try {
              sleep(millis);
            } finally {
              scene.cluster().resume(leader);
            }
          });
      sleep(draw(scene, BETWEEN));
    }
  }

  static void cuts(Scene scene) throws IOException, InterruptedException {
    Network network = scene.cluster().network().orElseThrow();
    for (Range length : LENGTHS) {
      String leader = scene.leader();
      List<String> others = new ArrayList<>(scene.shuffled());
      others.remove(leader);
      // Mostly enough of them to elect another.
      int count = others.size() - (scene.random().nextInt(3) == 0 ? 1 : 0);
      List<String> some = others.subList(0, count);
      Direction direction = Direction.values()[scene.random().nextInt(Direction.values().length)];
      int millis = draw(scene, length);
      scene.with(
          NetworkFaults.NETWORK,
          () -> {
            scene.note(leader + direction.words + some + " for " + millis + " ms");
            try {
              for (String other : some) {
                if (direction != Direction.IN) {
                  network.cut(leader, other);
                }
                if (direction != Direction.OUT) {
                  network.cut(other, leader);
                }
              }
              sleep(millis);
            } finally {
              network.heal();
            }
          });
      sleep(draw(scene, BETWEEN));
    }
  }

  /** What is cut, as the leader sees it. */
  private enum Direction {
    OUT(" is not heard by "),
    IN(" does not hear "),
    BOTH(" is cut off from ");

    private final String words;

    Direction(String words) {
      this.words = words;
    }
  }

  private static int draw(Scene scene, Range range) {
    return scene.random().nextInt(range.from(), range.to() + 1);
  }

  private static void sleep(int millis) throws InterruptedException {
    Scene.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
