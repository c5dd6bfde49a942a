package io.silkkv.ops.chaos.nemesis;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.LiveFiles;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Damages files of one stopped node, lets it run with them for a while, and mends them. The other
 * nodes are intact, so nothing may be lost and no wrong value may be seen; that the node refuses to
 * start, or answers that its data is damaged, is right.
 */
final class DataFaults {
  private static final String TABLE_SUFFIX = ".sst";
  private static final String CLOSED_LOG = "log_\\d+-\\d+";
  private static final int RUN_MILLIS = 10_000;

  private DataFaults() {}

  /** A damaged file and what it held. */
  private record Damage(Path file, ByteBuffer before) {}

  /** One bit of a table file. */
  static void table(Scene scene) throws IOException, InterruptedException {
    damage(scene, "shards", name -> name.endsWith(TABLE_SUFFIX));
  }

  /** One bit of a log file that is full, and so was synced long ago. */
  static void log(Scene scene) throws IOException, InterruptedException {
    damage(scene, "raft", name -> name.matches(CLOSED_LOG));
  }

  private static void damage(Scene scene, String part, Predicate<String> isMeant)
      throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          Path data = scene.cluster().data(victim).orElseThrow();
          if (files(data.resolve(part), isMeant).isEmpty()) {
            flush(scene, victim);
          }
          scene.cluster().kill(victim);
          List<Path> files = files(data.resolve(part), isMeant);
          if (files.isEmpty()) {
            scene.note(victim + " killed; it has no file to damage yet");
            scene.revive(List.of(victim));
            return;
          }
          Path file = files.get(scene.random().nextInt(files.size()));
          Damage damage = flip(scene, file);
          scene.note(victim + ": a bit flipped in " + data.relativize(file));
          try {
            scene.supervisor().begin(victim);
            scene.hold(RUN_MILLIS / 2, RUN_MILLIS);
            scene.note(isReady(scene, victim) ? "it ran with it" : "it did not run with it");
          } finally {
            if (scene.cluster().isAlive(victim)) {
              scene.cluster().kill(victim);
            }
            // Where the node has put the file aside, its copy comes from the others.
            if (Files.exists(damage.file())) {
              Files.write(damage.file(), damage.before().array());
            }
            scene.revive(List.of(victim));
          }
        });
  }

  /** A young node has no table yet. */
  static void flush(Scene scene, String node) {
    try {
      scene.supervisor().admin().flush(scene.cluster().adminAddress(node));
    } catch (StatusRuntimeException e) {
      scene.note(node + " did not flush");
    }
  }

  private static List<Path> files(Path root, Predicate<String> isMeant) throws IOException {
    return LiveFiles.sizes(root).entrySet().stream()
        .filter(file -> file.getValue() > 0)
        .map(file -> file.getKey())
        // A start removes these links, so the table behind one could not be mended.
        .filter(file -> !file.startsWith(root.resolve("backups")))
        .filter(file -> isMeant.test(file.getFileName().toString()))
        .toList();
  }

  private static Damage flip(Scene scene, Path file) throws IOException {
    byte[] before = Files.readAllBytes(file);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      int offset = scene.random().nextInt(Math.max(1, before.length));
      byte wrong = (byte) (before[offset] ^ 1 << scene.random().nextInt(8));
      int _ = channel.write(ByteBuffer.wrap(new byte[] {wrong}), offset);
      return new Damage(file, ByteBuffer.wrap(before));
    }
  }

  private static boolean isReady(Scene scene, String node)
      throws IOException, InterruptedException {
    try {
      scene.cluster().awaitReady(node, Duration.ZERO);
      return true;
    } catch (OpsException e) {
      // It has ended, or it has not come so far.
      return false;
    }
  }
}
