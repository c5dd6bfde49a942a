package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client's clock moves only with the bytes that reach it, by a second for 250,000. */
class KvClientSlowLinkTest {
  private static final long NANOS_PER_BYTE = 4_000;
  private static final String LARGE = "x".repeat(1_000_000);

  private final AtomicLong now = new AtomicLong();
  private final FakeCluster cluster = new FakeCluster(1);
  private ThinLink link;
  private KvClient client;

  @BeforeEach
  void start() throws IOException {
    link = new ThinLink(cluster.node("n1").address());
    client =
        cluster.client(
            KvClient.builder().endpoint(link.address()).deadline(Duration.ofSeconds(30)), now::get);
    cluster.put("large", LARGE);
    client.get("absent");
  }

  @AfterEach
  void stop() throws IOException {
    link.pace(bytes -> {});
    client.close();
    link.close();
    cluster.close();
  }

  private void carry(int bytes) throws InterruptedException {
    now.addAndGet(bytes * NANOS_PER_BYTE);
    // Lets the client look at its calls between the pieces.
    Thread.sleep(5);
  }

  @Test
  void aLargeReplyAndThoseBehindItMayTakeLongerThanAnAttempt() {
    link.pace(this::carry);

    var large = client.async().get("large");
    var small = client.async().get("absent");

    assertThat(large.join().orElseThrow().valueText()).isEqualTo(LARGE);
    assertThat(small.join()).isEmpty();
    assertThat(cluster.calls()).isEqualTo(3);
  }

  @Test
  void aNodeThatFallsSilentWithinAReplyIsGivenUpAfterAnAttempt() throws Exception {
    AtomicLong passed = new AtomicLong();
    CountDownLatch stalled = new CountDownLatch(1);
    link.pace(bytes -> {
      if (passed.addAndGet(bytes) > 100_000) {
        link.pace(none -> {});
        stalled.countDown();
        new CountDownLatch(1).await();
      }
      carry(bytes);
    });
    var large = client.async().get("large");
    stalled.await();

    long silentSince = now.get();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          // Bytes that the client reads late count as later ones.
          now.addAndGet(TimeUnit.MILLISECONDS.toNanos(now.get() - silentSince < 3e9 ? 200 : 0));
          return large.isDone();
        });

    assertThat(large.join().orElseThrow().valueText()).isEqualTo(LARGE);
    assertThat(cluster.node("n1").opened()).isEqualTo(2);
  }
}
