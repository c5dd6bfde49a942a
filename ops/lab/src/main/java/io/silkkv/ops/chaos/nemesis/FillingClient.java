package io.silkkv.ops.chaos.nemesis;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A client that writes until a disk is full. Unlike a foreign file, its data has to be flushed and
 * compacted in the free space that is left. The nodes must stay up, take a delete, and then take
 * puts again though nobody has freed space for them. For one thread.
 */
final class FillingClient {
  /** Outside of the keys that the workers use. */
  private static final String PREFIX = "~filling/";

  /** What a file leaves of the disk, so that a strike takes seconds: the reserve, and a little. */
  private static final int PARTS_OF_DISK_LEFT = 8;

  private static final int VALUE_BYTES = 128 << 10;
  private static final Duration FILL_LIMIT = Duration.ofSeconds(60);
  private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Scene scene;
  private final KvClient client;
  private final Random random;
  private long stored;

  private FillingClient(Scene scene, KvClient client) {
    this.scene = scene;
    this.client = client;
    this.random = new Random(scene.random().nextLong());
  }

  /** One node has little free space, or once in two all have: then no replica can move away. */
  static void strike(Scene scene) throws IOException, InterruptedException {
    List<String> victims = scene.random().nextBoolean() ? scene.nodes() : List.of(scene.victim());
    scene.with(
        victims,
        () -> {
          try (KvClient client = scene.cluster().clientBuilder().build()) {
            for (String victim : victims) {
              shrink(ballast(scene, victim));
            }
            new FillingClient(scene, client).fillAndEmpty(victims);
          } finally {
            for (String victim : victims) {
              Files.deleteIfExists(ballast(scene, victim));
            }
            scene.revive(victims);
          }
        });
  }

  private static Path ballast(Scene scene, String node) {
    return scene.cluster().data(node).orElseThrow().resolve("chaos-ballast");
  }

  private static void shrink(Path ballast) throws IOException, InterruptedException {
    FileStore disk = Files.getFileStore(ballast.getParent());
    long _ = DiskFaults.allocateAllBut(ballast, disk.getTotalSpace() / PARTS_OF_DISK_LEFT);
  }

  private void fillAndEmpty(List<String> victims) throws IOException, InterruptedException {
    boolean refused = fill();
    scene.note(
        ((stored * VALUE_BYTES) >> 20)
            + " MiB written to the small disks of "
            + victims
            + (refused ? ", then puts were refused" : ", and no put was refused"));
    scene.hold(2_000, 6_000);
    if (!eventually(this::deleteAll)) {
      scene.supervisor().finding("the full disks of " + victims + " take no delete");
    } else if (!eventually(this::put)) {
      scene.supervisor().finding("the disks of " + victims + " stay full after a delete");
    }
    boolean _ = eventually(this::deleteAll);
    for (String victim : victims) {
      if (!scene.cluster().isAlive(victim)) {
        String words = scene.cluster().lastWords(victim);
        scene.supervisor().finding(victim + " ended when clients filled its disk\n" + words);
      }
    }
  }

  /** Whether a disk became full. The planner may be quicker, or the keys on other nodes. */
  private boolean fill() throws InterruptedException {
    long end = scene.now() + FILL_LIMIT.toNanos();
    while (scene.now() - end < 0) {
      try {
        put();
      } catch (KvException e) {
        if (e.reason() == ErrorReason.DISK_FULL) {
          return true;
        }
        Scene.sleep(POLL.toNanos());
      }
    }
    return false;
  }

  private void put() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    client.put(utf8(PREFIX + Long.toHexString(random.nextLong())), value);
    stored++;
  }

  private void deleteAll() {
    client.deleteRange(utf8(PREFIX), utf8(PREFIX + "g"));
  }

  private boolean eventually(Runnable call) throws InterruptedException {
    long end = scene.now() + RECOVERY_LIMIT.toNanos();
    while (scene.now() - end < 0) {
      try {
        call.run();
        return true;
      } catch (KvException notYet) {
        Scene.sleep(POLL.toNanos());
      }
    }
    return false;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
