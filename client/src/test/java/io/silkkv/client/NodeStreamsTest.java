package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Limits;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class NodeStreamsTest {
  @Test
  void aLargeCallTakesTheFirstConnectionWhenTheSecondIsRefused() throws Exception {
    // The clock stands, so the refused connection is never tried again.
    try (FakeCluster cluster = new FakeCluster(1);
        KvClient client = cluster.client(() -> 0)) {
      client.put("small", "v");
      AtomicBoolean refused = new AtomicBoolean();
      cluster.script((node, call) -> {
        if (!refused.getAndSet(true)) {
          throw new IllegalStateException("too many connections");
        }
        return null;
      });

      client.async().put(new byte[] {1}, new byte[Limits.ALONE_BYTES]).get();

      assertThat(cluster.leaderOf("small").opened()).isEqualTo(2);
    }
  }
}
