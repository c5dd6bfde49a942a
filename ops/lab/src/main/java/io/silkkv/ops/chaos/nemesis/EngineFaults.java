package io.silkkv.ops.chaos.nemesis;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.EngineOptionStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Engines that fall behind on one node, while its disk is sound. */
final class EngineFaults {
  /** Each write is flushed, each flush is compacted into tiny files, and writes wait for both. */
  private static final Map<String, String> SLOW =
      Map.of(
          "memtable-bytes",
          "1KiB",
          "max-waiting-memtables",
          "1",
          "l0-compaction-trigger",
          "1",
          "l0-stop-writes",
          "2",
          "block-bytes",
          "64",
          "target-file-bytes",
          "1KiB",
          "manifest-roll-bytes",
          "1KiB");

  private static final Duration LONGEST = Duration.ofSeconds(30);
  private static final Duration LOOK = Duration.ofMillis(250);

  private EngineFaults() {}

  /** A leader gets options with which it refuses writes that its followers would take. */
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
            .filter(option -> SLOW.containsKey(option.getName()))
            .collect(Collectors.toMap(EngineOptionStatus::getName, EngineOptionStatus::getValue));
    try {
      var unused = admin.changeEngineOptions(address, SLOW);
      scene.note("the compactions of " + victim + " fall behind");
      long end = scene.now() + LONGEST.toNanos();
      while (leads(admin, address) && scene.now() - end < 0) {
        Scene.sleep(LOOK.toNanos());
      }
      // It is right to stay if the other replicas have fared no better.
      scene.note(leads(admin, address) ? "it kept a lead" : "it gave up its leads");
      scene.hold(1_000, 5_000);
    } finally {
      var unused = admin.changeEngineOptions(address, before);
    }
  }

  private static boolean leads(AdminClient admin, String address) {
    return admin.groups(address).stream().anyMatch(group -> group.getRole().equals("LEADER"));
  }
}
