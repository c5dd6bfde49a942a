package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One or two nodes start without their volumes and ask to join, as pods do whose claims were not
 * bound. Then they start on the volumes again, which are intact. Each ends with the data directory
 * that the cluster counts as the member; the other one is thrown away. For one thread.
 */
final class ReturningVolumes {
  private static final Duration JOIN_LIMIT = Duration.ofSeconds(40);
  private static final Duration DECISION_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Scene scene;

  /** Not on a node's own disk, which may be small. */
  private final Path shelf;

  private ReturningVolumes(Scene scene, Path shelf) {
    this.scene = scene;
    this.shelf = shelf;
  }

  static void strike(Scene scene) throws IOException, InterruptedException {
    List<String> victims = scene.shuffled().subList(0, 1 + scene.random().nextInt(2));
    scene.with(
        scene.nodes(),
        () -> {
          if (!LossFaults.becomesRedundant(scene)) {
            scene.note("passed over: a shard may have fewer than three voters");
            return;
          }
          Path shelf = Files.createTempDirectory("silkkv-volumes");
          try {
            new ReturningVolumes(scene, shelf).goAndReturn(victims);
          } finally {
            LocalCluster.deleteTree(shelf);
            scene.revive(scene.nodes());
          }
        });
  }

  private void goAndReturn(List<String> victims) throws IOException, InterruptedException {
    for (String victim : victims) {
      scene.cluster().kill(victim);
    }
    scene.note(victims + " ask to join without their volumes, which then come back");
    for (String victim : victims) {
      move(data(victim), shelved("old", victim));
      scene.supervisor().join(victim);
    }
    try {
      awaitJoins(victims);
      scene.hold(0, 10_000);
    } finally {
      for (String victim : victims) {
        swap(victim, "new", "old");
      }
    }
    keepMembers(victims);
  }

  /** The cluster may refuse one, or have no majority to decide. */
  private void awaitJoins(List<String> victims) throws IOException, InterruptedException {
    long end = scene.now() + JOIN_LIMIT.toNanos();
    for (String victim : victims) {
      while (!isMember(victim, data(victim)) && scene.now() - end < 0) {
        Scene.sleep(POLL.toNanos());
      }
    }
  }

  /** A join that one node has appended may be committed only now, with the returned votes. */
  private void keepMembers(List<String> victims) throws IOException, InterruptedException {
    List<String> open = new ArrayList<>(victims);
    long end = scene.now() + DECISION_LIMIT.toNanos();
    while (!open.isEmpty() && scene.now() - end < 0) {
      for (String victim : List.copyOf(open)) {
        if (isReplaced(victim)) {
          scene.note(victim + " was taken for a new node");
          swap(victim, "old", "new");
          open.remove(victim);
        } else if (isReady(victim) && !isReplaced(victim)) {
          scene.note(victim + " is itself again");
          open.remove(victim);
        }
      }
      Scene.sleep(POLL.toNanos());
    }
  }

  private boolean isReplaced(String node) throws IOException {
    return isMember(node, shelved("new", node));
  }

  private boolean isMember(String node, Path directory) throws IOException {
    Path identity = directory.resolve("IDENTITY");
    List<String> lines = Files.exists(identity) ? Files.readAllLines(identity) : List.of();
    return scene
        .supervisor()
        .map()
        .map(map -> map.findNode(node))
        .filter(member -> lines.contains("peer " + member.peerId()))
        .isPresent();
  }

  private boolean isReady(String node) throws IOException, InterruptedException {
    try {
      scene.cluster().awaitReady(node, POLL);
      return true;
    } catch (OpsException notYet) {
      return false;
    }
  }

  /** Starts a node again on another data directory. */
  private void swap(String node, String out, String in) throws IOException, InterruptedException {
    scene.cluster().kill(node);
    move(data(node), shelved(out, node));
    move(shelved(in, node), data(node));
    scene.supervisor().begin(node);
  }

  private Path data(String node) {
    return scene.cluster().data(node).orElseThrow();
  }

  private Path shelved(String which, String node) {
    return shelf.resolve(which + "-" + node);
  }

  /** The contents, because a data directory may be a mount point. */
  private static void move(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    List<Path> parts;
    try (Stream<Path> listed = Files.list(from)) {
      parts = listed.filter(part -> !part.endsWith("lost+found")).toList();
    }
    for (Path part : parts) {
      LossFaults.copy(part, to.resolve(part.getFileName()));
      LocalCluster.deleteTree(part);
    }
  }
}
