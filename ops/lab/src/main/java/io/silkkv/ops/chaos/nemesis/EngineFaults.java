package io.silkkv.ops.chaos.nemesis;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.EngineOptionStatus;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Engines that fall behind on one node, while its disk is sound. */
final class EngineFaults {
  /** Writes are refused from 13 files on level 0, and no compaction is due before 17. */
  private static final Map<String, String> LAZY =
      Map.of("l0-compaction-trigger", "17", "l0-stop-writes", "18");

  private static final int FILES = 16;
  private static final Duration LONGEST = Duration.ofSeconds(30);
  private static final Duration LOOK = Duration.ofMillis(100);

  private EngineFaults() {}

  /** A leader's level 0 is filled until it refuses writes, which its followers would take. */
  static void refusingLeader(Scene scene) throws IOException, InterruptedException {
    String victim = scene.leader();
    scene.with(
        List.of(victim),
        () -> {
          try {
            refuse(scene, victim);
          } catch (StatusRuntimeException | OpsException e) {
            // Another nemesis may starve the machine.
            scene.note(victim + " did not answer (" + e.getMessage() + ")");
          }
        });
  }

  private static void refuse(Scene scene, String victim) throws InterruptedException {
    AdminClient admin = scene.crew().patientAdmin();
    String address = scene.cluster().adminAddress(victim);
    Map<String, String> before =
        admin.changeEngineOptions(address, Map.of()).stream()
            .filter(option -> LAZY.containsKey(option.getName()))
            .collect(Collectors.toMap(EngineOptionStatus::getName, EngineOptionStatus::getValue));
    try {
      var unused = admin.changeEngineOptions(address, LAZY);
      scene.note("the compactions of " + victim + " fall behind");
      long end = scene.now() + LONGEST.toNanos();
      NodeStatus status = admin.status(address);
      while (leads(status) && scene.now() - end < 0) {
        if (mostFiles(status) < FILES) {
          admin.flush(address);
        }
        Scene.sleep(LOOK.toNanos());
        status = admin.status(address);
      }
      // It is right to stay if the other replicas have fared no better.
      scene.note(leads(status) ? "it kept a lead" : "it gave up its leads");
      scene.hold(1_000, 5_000);
    } finally {
      var unused = admin.changeEngineOptions(address, before);
    }
  }

  private static boolean leads(NodeStatus node) {
    return node.getGroupsList().stream().anyMatch(group -> group.getRole().equals("LEADER"));
  }

  /** On level 0 of any shard that it leads. */
  private static int mostFiles(NodeStatus node) {
    return node.getReplicasList().stream()
        .filter(replica -> replica.getRole().equals("LEADER"))
        .flatMap(replica -> replica.getLevelsList().stream())
        .filter(level -> level.getLevel() == 0)
        .mapToInt(LevelStatus::getFiles)
        .max()
        .orElse(0);
  }
}
