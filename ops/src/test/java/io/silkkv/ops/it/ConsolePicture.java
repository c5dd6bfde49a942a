package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.LocalCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes the README's picture of the console: three local nodes, warmed up and then under a steady
 * load. Its name keeps it out of the build, because it needs an idle machine for three minutes.
 *
 * <pre>
 * mvn -Dquick -Dno-release -pl ops -am -Dtest=NONE -Dit.test=ConsolePicture \
 *   -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false verify
 * pngquant --nofs -f -o docs/operate/console.png ops/target/console/readme.png
 * </pre>
 */
class ConsolePicture {
  private static final int CALLS_PER_SECOND = 3_000;
  private static final int CALLS_PER_PUT = 4;
  private static final int SHARDS = 8;
  private static final int USERS = 80_000;

  /** The load rises for this long, while the JIT compilers need the CPUs. */
  private static final double RAMP_SECONDS = 55;

  private static final double SECONDS = 135;

  private final Random random = new Random(1);
  private final AtomicLong failures = new AtomicLong();

  @Test
  void take(@TempDir Path dir) throws Exception {
    List<String> splitAt =
        IntStream.range(1, SHARDS).mapToObj(shard -> user(shard * USERS / SHARDS)).toList();
    ClusterRequest request =
        new ClusterRequest(3, TestPorts.inARow(30), null, splitAt, UUID::randomUUID);
    try (Browser browser = new Browser();
        LocalCluster cluster =
            LocalCluster.open(dir, request, TestCluster.launcher(), System::nanoTime);
        KvClient client = KvClient.builder().endpoints(cluster.spec().endpoints()).build()) {
      // Tests run their nodes without the optimizing compiler.
      cluster.nodes().forEach(node -> node.setEnvironment(Map.of("SILKKV_JAVA_OPTS", "")));
      List<String> settings = List.of("cluster.keep-together=2:/");
      cluster.shareDisk(settings);
      cluster.start(settings, TestCluster.START_LIMIT);
      browser.resize(1280, 630);
      browser.prefer("light");
      browser.open("http://" + cluster.spec().httpAddress("n1") + "/");
      browser.awaitText("#summary", "Healthy", SHARDS + " shards");
      load(client);
      browser.photograph("readme");
      assertThat(failures).hasValue(0);
    }
  }

  private void load(KvClient client) {
    long start = System.nanoTime();
    int calls = 0;
    for (double due = 0; due < SECONDS; calls++) {
      LockSupport.parkNanos(start + (long) (due * 1e9) - System.nanoTime());
      int puts = calls / CALLS_PER_PUT;
      CompletableFuture<?> call =
          calls % CALLS_PER_PUT == 0
              ? client.async().put(key(puts), value())
              : client.async().get(key(random.nextInt(puts + 1)));
      var _ = call.whenComplete((result, failure) -> failures.addAndGet(failure == null ? 0 : 1));
      due += 1 / (CALLS_PER_SECOND * Math.min(1, 0.05 + due / RAMP_SECONDS));
    }
  }

  /** The key of the nth put. A prime stride spreads the puts over all shards. */
  private static byte[] key(int nth) {
    return (user((int) (nth * 7_919L % USERS)) + "cart").getBytes(StandardCharsets.UTF_8);
  }

  private static String user(int number) {
    return "user/" + (100_000 + number) + "/";
  }

  private byte[] value() {
    byte[] value = new byte[1024];
    random.nextBytes(value);
    return value;
  }
}
