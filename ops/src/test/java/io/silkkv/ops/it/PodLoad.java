package io.silkkv.ops.it;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs in a pod of {@link KubernetesIT}: puts keys until the key {@code stop} exists, and then
 * reads them all back. A call that fails or a key that is lost ends it with an exception.
 */
public final class PodLoad {
  private PodLoad() {}

  public static void main(String[] arguments) throws InterruptedException {
    try (KvClient client =
        KvClient.builder()
            .endpoint("silkkv.silkkv.svc:7400")
            .tls(Path.of("/secret/ca.crt"))
            .tokenFile(Path.of("/secret/root.token"))
            .deadline(Duration.ofSeconds(30))
            .build()) {
      int written = 0;
      long slowest = 0;
      while (client.get("stop").isEmpty()) {
        long began = System.nanoTime();
        var _ = client.put(key(written++), "kept");
        slowest = Math.max(slowest, System.nanoTime() - began);
        Thread.sleep(50);
      }
      for (int number = 0; number < written; number++) {
        Optional<KvEntry> entry = client.get(key(number));
        if (entry.isEmpty()) {
          throw new IllegalStateException(key(number) + " is lost");
        }
      }
      System.out.printf(
          "all %d puts are kept; the slowest took %d ms%n", written, slowest / 1_000_000);
    }
  }

  /** Spread over all shards. */
  private static String key(int number) {
    return Character.toString('0' + number % 75) + number;
  }
}
