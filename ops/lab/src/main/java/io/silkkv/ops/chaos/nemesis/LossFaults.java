package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.base.LiveFiles;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.ReplicaRef;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node loses files while it is the only one of a running majority that had the newest writes. If
 * it voted, that majority would elect a leader without them. Nothing is put back: the node has to
 * get it all from the others.
 */
final class LossFaults {
  private static final List<List<String>> PARTS =
      List.of(List.of("raft"), List.of("shards"), List.of("raft", "shards"));

  private static final int MAX_SINGLE_PARTS = 3;
  private static final Duration MOVES_LIMIT = Duration.ofSeconds(20);
  private static final Duration POLL = Duration.ofMillis(200);

  private LossFaults() {}

  /** Done to the data directory of a stopped node. */
  private interface Loss {
    void strike(Path data) throws IOException;
  }

  /** Directories, the open segments of all logs, or some engines or shard sets are deleted. */
  static void lost(Scene scene) throws IOException, InterruptedException {
    scene.with(scene.nodes(), () -> lose(scene, scene.victim(), data -> delete(scene, data)));
  }

  private static void delete(Scene scene, Path data) throws IOException {
    if (scene.random().nextInt(4) == 0) {
      scene.note("its open segments deleted");
      for (Path file : LiveFiles.sizes(data.resolve("raft")).keySet()) {
        if (file.getFileName().toString().startsWith("log_inprogress")) {
          Files.delete(file);
        }
      }
      return;
    }
    for (String part : parts(scene, data)) {
      scene.note(part + " deleted");
      LocalCluster.deleteTree(data.resolve(part));
    }
  }

  /** Directories, or some engines or shard sets, come back from an older copy. */
  static void old(Scene scene) throws IOException, InterruptedException {
    scene.with(scene.nodes(), () -> restore(scene, scene.victim()));
  }

  private static void restore(Scene scene, String victim) throws IOException, InterruptedException {
    // Not on the node's own disk, which may be small.
    Path backup = Files.createTempDirectory("silkkv-old-files");
    try {
      scene.cluster().kill(victim);
      List<String> parts = parts(scene, scene.cluster().data(victim).orElseThrow());
      for (String part : parts) {
        copy(scene.cluster().data(victim).orElseThrow().resolve(part), backup.resolve(part));
      }
      scene.revive(List.of(victim));
      lose(
          scene,
          victim,
          data -> {
            for (String part : parts) {
              scene.note(part + " restored from an older copy");
              LocalCluster.deleteTree(data.resolve(part));
              copy(backup.resolve(part), data.resolve(part));
            }
          });
    } finally {
      LocalCluster.deleteTree(backup);
    }
  }

  /** Paths within the data directory of a stopped node. A node without replicas may have none. */
  private static List<String> parts(Scene scene, Path data) throws IOException {
    if (scene.random().nextBoolean()) {
      return PARTS.get(scene.random().nextInt(PARTS.size())).stream()
          .filter(part -> Files.exists(data.resolve(part)))
          .toList();
    }
    String name = scene.random().nextBoolean() ? "engine" : "roster";
    List<String> all;
    try (Stream<Path> found = Files.find(data, 3, (path, attributes) -> path.endsWith(name))) {
      all = new ArrayList<>(found.map(path -> data.relativize(path).toString()).sorted().toList());
    }
    Collections.shuffle(all, scene.random());
    return all.subList(0, Math.min(all.size(), MAX_SINGLE_PARTS));
  }

  private static void lose(Scene scene, String victim, Loss loss)
      throws IOException, InterruptedException {
    List<String> behind =
        scene.shuffled().stream()
            .filter(node -> !node.equals(victim))
            .limit(scene.minority())
            .toList();
    if (!becomesRedundant(scene)) {
      scene.note("passed over: a shard may have fewer than three voters");
      return;
    }
    try {
      for (String node : behind) {
        scene.cluster().kill(node);
      }
      scene.hold(4_000, 7_000);
      if (scene.random().nextBoolean()) {
        DataFaults.flush(scene, victim);
      }
      for (String node : scene.nodes()) {
        if (scene.cluster().isAlive(node)) {
          scene.cluster().kill(node);
        }
      }
      scene.note(behind + " fell behind, all killed; " + victim + " starts with them");
      loss.strike(scene.cluster().data(victim).orElseThrow());
      scene.supervisor().begin(victim);
      for (String node : behind) {
        scene.supervisor().begin(node);
      }
      scene.hold(10_000, 15_000);
    } finally {
      scene.revive(scene.nodes());
    }
  }

  /** Under the planner, some move is under way most of the time. */
  static boolean becomesRedundant(Scene scene) throws InterruptedException {
    long end = scene.now() + MOVES_LIMIT.toNanos();
    while (!isRedundant(scene)) {
      if (scene.now() - end > 0) {
        return false;
      }
      Scene.sleep(POLL.toNanos());
    }
    return true;
  }

  /** With fewer voters the others elect nobody, and a person has to decide. */
  private static boolean isRedundant(Scene scene) {
    try {
      return scene.supervisor().admin().map().shards().all().stream()
          .allMatch(shard ->
              shard.replicas().stream()
                      .filter(replica -> replica.role() == ReplicaRef.Role.VOTER)
                      .count()
                  >= 3);
    } catch (OpsException nobodyAnswers) {
      return false;
    }
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Path copy = to.resolve(from.relativize(path));
        Files.copy(path, copy, StandardCopyOption.COPY_ATTRIBUTES);
        // What was durable must outlive the next power cut too.
        try (FileChannel written = FileChannel.open(copy)) {
          written.force(true);
        }
      }
    }
  }
}
