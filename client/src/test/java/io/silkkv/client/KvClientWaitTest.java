package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.silkkv.v1.WatchCursor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How callers wait, and what a client does while nobody calls. */
class KvClientWaitTest {
  private final FakeCluster cluster = new FakeCluster(1);
  private final AtomicLong nanos = new AtomicLong();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aLoopOfAsynchronousPutsWaitsForRoom() {
    try (KvClient client =
        cluster.client(
            cluster.withUsualTimeouts().maxInFlightCalls(4).waitForRoom(true), nanos::get)) {
      List<CompletableFuture<Long>> puts =
          IntStream.range(0, 1000).mapToObj(i -> client.async().put("k" + i, "v")).toList();

      assertThat(puts.stream().map(CompletableFuture::join)).doesNotHaveDuplicates().hasSize(1000);
    }
  }

  @Test
  void aCallThatIsNotAdmittedFailsItsFutureAndIsNotApplied() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    try (KvClient client =
        cluster.client(
            cluster.withUsualTimeouts().maxInFlightCalls(1).waitForRoom(true), nanos::get)) {
      var held = client.async().get("held");

      var put = client.async().withDeadline(Duration.ofMillis(20)).put("a", "1");

      assertThatThrownBy(put::join)
          .cause()
          .hasMessageContaining("was not admitted")
          .isInstanceOfSatisfying(
              KvException.DeadlineExceeded.class, e -> assertThat(e.maybeApplied()).isFalse());
      assertThat(held).isNotDone();
    }
  }

  /** A virtual thread that parks outside every monitor frees its carrier. */
  @Test
  void aReaderOfAWatchParksOutsideItsMonitor() throws InterruptedException {
    var watch =
        new KvWatch(
            new WatchToken(WatchCursor.getDefaultInstance()), new IdleSource(), Runnable::run);
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    Thread reader = new Thread(() -> ended.complete(catchThrowable(watch::next)));
    reader.start();
    Awaitility.await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);

    assertThat(LockSupport.getBlocker(reader)).isNotNull();
    watch.close();
    reader.join();
    assertThat(ended.join()).isInstanceOf(KvException.Closed.class);
  }

  @Test
  void anInterruptReachesAReaderThatLagsAndCostsItNoEvent() {
    var token = new WatchToken(WatchCursor.getDefaultInstance());
    var event = new WatchEvent(List.of(), token, true);
    try (var watch = new KvWatch(token, new IdleSource(), Runnable::run)) {
      watch.add(event, 1);

      Thread.currentThread().interrupt();
      Throwable thrown = catchThrowable(watch::next);
      Optional<WatchEvent> withoutWaiting = watch.poll(Duration.ZERO);

      assertThat(Thread.interrupted()).isTrue();
      assertThat(thrown).isInstanceOf(KvException.Interrupted.class);
      assertThat(withoutWaiting).contains(event);
    }
  }

  @Test
  void anIdleClientGoesOnReadingTheMap() {
    try (KvClient client = cluster.client(nanos::get)) {
      client.put("a", "1");
      long before = cluster.node("n1").mapRequests();

      nanos.addAndGet(Duration.ofSeconds(5).toNanos());

      Awaitility.await().forever().until(() -> cluster.node("n1").mapRequests() > before);
    }
  }

  @Test
  void aClosedClientKeepsNoThreadForCallbacks() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    KvClient client = cluster.client(nanos::get);
    var ranOn = client.async().get("a").handle((found, failure) -> Thread.currentThread());

    client.close();

    Awaitility.await().until(ranOn::isDone);
    var endedOrIdle = Set.of(Thread.State.TERMINATED, Thread.State.TIMED_WAITING);
    assertThat(Awaitility.await().until(ranOn.join()::getState, endedOrIdle::contains))
        .isEqualTo(Thread.State.TERMINATED);
  }

  private static final class IdleSource implements KvWatch.Source {
    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public void grantCredit() {}

    @Override
    public void cancel() {}
  }
}
