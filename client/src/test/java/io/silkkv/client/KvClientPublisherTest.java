package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KvClientPublisherTest {
  private final FakeCluster cluster = new FakeCluster(3, "k150");
  private final KvClient client = cluster.client(() -> 0);
  private final Recorder recorder = new Recorder();

  private static final class Recorder implements Flow.Subscriber<KvEntry> {
    final BlockingQueue<Object> signals = new LinkedBlockingQueue<>();
    Flow.Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
    }

    @Override
    public void onNext(KvEntry entry) {
      signals.add(entry.keyText());
    }

    @Override
    public void onError(Throwable failure) {
      signals.add(failure);
    }

    @Override
    public void onComplete() {
      signals.add("end");
    }
  }

  @BeforeEach
  void fill() {
    for (int i = 100; i < 200; i++) {
      cluster.put("k" + i, "v");
    }
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void entriesFollowDemandAcrossPagesAndShards() throws InterruptedException {
    client.async().scan(ScanOptions.prefix("k")).subscribe(recorder);

    for (int i = 100; i < 200; i++) {
      assertThat(recorder.signals).isEmpty();
      assertThat(cluster.calls()).isLessThanOrEqualTo((i - 100) / 10 + 2);
      recorder.subscription.request(1);
      assertThat(recorder.signals.take()).isEqualTo("k" + i);
    }
    assertThat(recorder.signals.take()).isEqualTo("end");
  }

  @Test
  void unboundedDemandDoesNotOverflow() throws InterruptedException {
    client.async().scan(ScanOptions.all().reversed().limit(2)).subscribe(recorder);
    recorder.subscription.request(Long.MAX_VALUE);
    recorder.subscription.request(Long.MAX_VALUE);

    assertThat(recorder.signals.take()).isEqualTo("k199");
    assertThat(recorder.signals.take()).isEqualTo("k198");
    assertThat(recorder.signals.take()).isEqualTo("end");
  }

  @Test
  void aFailedPageIsSignalled() throws InterruptedException {
    cluster.script(
        (node, call) -> FakeCluster.error(KvErrors.badField(Reason.INVALID_ARGUMENT, "end", "no")));
    client.async().scan(ScanOptions.all()).subscribe(recorder);

    assertThat(recorder.signals.take()).isInstanceOf(KvException.InvalidRequest.class);
  }

  @Test
  void soIsDemandBelowOne() throws InterruptedException {
    client.async().scan(ScanOptions.all()).subscribe(recorder);
    recorder.subscription.request(0);

    assertThat(recorder.signals.take()).isInstanceOf(IllegalArgumentException.class);
  }
}
