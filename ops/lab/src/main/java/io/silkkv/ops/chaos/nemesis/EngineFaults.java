package io.silkkv.ops.chaos.nemesis;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.EngineOptionStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/** Engines that fall behind on one node, while its disk is sound. */
final class EngineFaults {
  /** Each write is flushed, each flush is compacted into tiny files, and writes wait for both. */
  private static final Map<String, String> SLOW =
      Map.ofEntries(
          Map.entry("memtable-bytes", "1KiB"),
          Map.entry("max-waiting-memtables", "1"),
          Map.entry("l0-compaction-trigger", "1"),
          Map.entry("l0-stop-writes", "2"),
          Map.entry("block-bytes", "1KiB"),
          Map.entry("target-file-bytes", "1KiB"));

  /** Outside of the keys that the workers use. */
  private static final String PREFIX = "~refusing/";

  // Of one write, whose compaction makes a file for each key.
  private static final int KEYS = 400;
  private static final int VALUE_BYTES = 1_200;

  private static final Duration LONGEST = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private EngineFaults() {}

  /** A leader gets options with which it refuses writes that its followers would take. */
  static void refusingLeader(Scene scene) throws IOException, InterruptedException {
    String victim = leader(scene).orElseGet(scene::leader);
    scene.with(
        List.of(victim),
        () -> {
          try (KvClient client = scene.cluster().clientBuilder().build()) {
            slowDown(scene, victim, client);
            client.deletePrefix(PREFIX);
          } catch (StatusRuntimeException | OpsException | KvException e) {
            // Other nemeses may strike meanwhile.
            scene.note("cut short (" + e.getMessage() + ")");
          }
        });
  }

  /** Of the shard that takes this fault's writes. */
  private static Optional<String> leader(Scene scene) {
    Supervisor supervisor = scene.supervisor();
    return supervisor
        .map()
        .flatMap(map -> supervisor.leader(map.find(ByteString.copyFromUtf8(PREFIX)).shardId()));
  }

  private static void slowDown(Scene scene, String victim, KvClient client)
      throws InterruptedException {
    AdminClient admin = scene.supervisor().patientAdmin();
    String address = scene.cluster().adminAddress(victim);
    Map<String, String> before =
        admin.changeEngineOptions(address, Map.of()).stream()
            .filter(option -> SLOW.containsKey(option.getName()))
            .collect(Collectors.toMap(EngineOptionStatus::getName, EngineOptionStatus::getValue));
    Random random = new Random(scene.random().nextLong());
    try {
      var _ = admin.changeEngineOptions(address, SLOW);
      scene.note("the compactions of " + victim + " fall behind");
      long end = scene.now() + LONGEST.toNanos();
      boolean leads = true;
      while (leads && scene.now() - end < 0) {
        write(client, random);
        Scene.sleep(PAUSE.toNanos());
        leads = leader(scene).orElse(victim).equals(victim);
      }
      // It is right to stay if the other replicas have fared no better.
      scene.note(leads ? "it stayed leader" : "it gave up leadership");
    } finally {
      var _ = admin.changeEngineOptions(address, before);
    }
  }

  private static void write(KvClient client, Random random) {
    KvBatch batch = KvBatch.create();
    for (int key = 0; key < KEYS; key++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      batch.put((PREFIX + key).getBytes(StandardCharsets.UTF_8), value);
    }
    try {
      var _ = client.write(batch);
    } catch (KvException.Overloaded | KvException.DeadlineExceeded expected) {
      // That is the fault.
    }
  }
}
