package io.silkkv.node.net.request;

import static io.silkkv.node.net.request.RequestClass.DISK_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_WRITE;
import static io.silkkv.node.net.request.RequestClass.SHORT_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.net.request.QueuedRequest.Next;
import io.silkkv.raftsm.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The queues with their real threads. */
class RequestQueuesTest {
  private static final int LIMIT_SECONDS = 60;

  private final RequestQueues queues =
      new RequestQueues(options(1, 1_000), Platform.system(System::nanoTime));

  @AfterEach
  void stop() {
    queues.close();
  }

  @Test
  void everythingIsExecutedOnceByManySenders() throws Exception {
    int senders = 4;
    int each = 500;
    RequestClass[] kinds = {LONG_WRITE, LONG_READ, DISK_READ};
    AtomicInteger[] runs = new AtomicInteger[senders * each];
    CountDownLatch done = new CountDownLatch(runs.length);
    RequestQueues large = new RequestQueues(options(3, 100_000), Platform.system(System::nanoTime));
    List<Thread> threads = new ArrayList<>();
    for (int sender = 0; sender < senders; sender++) {
      int first = sender * each;
      Thread thread =
          new Thread(() -> {
            for (int i = first; i < first + each; i++) {
              AtomicInteger count = new AtomicInteger();
              runs[i] = count;
              large.submit(
                  request(() -> {
                    count.incrementAndGet();
                    done.countDown();
                    return Next.DONE;
                  }),
                  kinds[i % 3]);
            }
          });
      threads.add(thread);
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(done.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(runs).allMatch(count -> count.get() == 1);
    large.close();
    List<RequestStatistics> statistics = large.statistics();
    assertThat(statistics).allMatch(kind -> kind.waiting() == 0 && kind.waitingBytes() == 0);
    assertThat(statistics.stream().mapToLong(kind -> kind.waits().count()).sum())
        .isEqualTo(runs.length);
  }

  @Test
  void theTurnsOfAScanAndOtherReadsAlternate() throws Exception {
    ConcurrentLinkedQueue<String> order = new ConcurrentLinkedQueue<>();
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch gate = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1);
    AtomicInteger turns = new AtomicInteger();
    queues.submit(
        request(() -> {
          started.countDown();
          await(gate);
          order.add("scan");
          if (turns.incrementAndGet() < 3) {
            return Next.LATER;
          }
          done.countDown();
          return Next.DONE;
        }),
        DISK_READ);
    await(started);
    for (String name : List.of("a", "b")) {
      queues.submit(
          request(() -> {
            order.add(name);
            return Next.DONE;
          }),
          DISK_READ);
    }
    gate.countDown();

    assertThat(done.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(order).containsExactly("scan", "a", "b", "scan", "scan");
  }

  @Test
  void aLongReadIsNotKeptBackByScans() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    for (int i = 0; i < 10; i++) {
      queues.submit(
          request(() -> {
            await(gate);
            return Next.DONE;
          }),
          DISK_READ);
    }
    CountDownLatch answered = new CountDownLatch(1);
    queues.submit(
        request(() -> {
          answered.countDown();
          return Next.DONE;
        }),
        LONG_READ);

    assertThat(answered.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    gate.countDown();
  }

  @Test
  void whoFindsNoPlaceIsToldWhichBoundIsMet() throws Exception {
    RequestQueues small = new RequestQueues(options(1, 2), Platform.system(System::nanoTime));
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch gate = new CountDownLatch(1);
    small.submit(
        request(() -> {
          started.countDown();
          await(gate);
          return Next.DONE;
        }),
        DISK_READ);
    await(started);
    List<TestRequest> waiting = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      TestRequest request = request(() -> Next.DONE);
      waiting.add(request);
      small.submit(request, DISK_READ);
    }

    assertThat(waiting.get(2).refusal).contains("class DISK_READ").contains("2 requests");
    assertThat(waiting.get(1).refusal).isNull();
    gate.countDown();
    small.close();
  }

  @Test
  void aRequestThatBreaksDoesNotTakeItsWorkerAlong() throws Exception {
    queues.submit(
        request(() -> {
          throw new IllegalStateException("of the test");
        }),
        LONG_WRITE);
    CountDownLatch next = new CountDownLatch(1);
    queues.submit(
        request(() -> {
          next.countDown();
          return Next.DONE;
        }),
        LONG_WRITE);
    assertThat(next.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void closingEndsWhatWaitsAndWhatComes() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    queues.submit(
        request(() -> {
          started.countDown();
          await(new CountDownLatch(1));
          return Next.DONE;
        }),
        DISK_READ);
    await(started);
    TestRequest waiting = request(() -> Next.DONE);
    queues.submit(waiting, DISK_READ);

    queues.close();

    assertThat(waiting.stopped).isTrue();
    TestRequest late = request(() -> Next.DONE);
    queues.submit(late, DISK_READ);
    assertThat(late.stopped).isTrue();
  }

  @Test
  void shortReadsAreCountedThoughTheyWaitNowhere() {
    queues.servedShortRead();
    queues.servedShortRead();
    assertThat(statistics(SHORT_READ).served()).isEqualTo(2);
  }

  private RequestStatistics statistics(RequestClass kind) {
    return queues.statistics().stream()
        .filter(statistics -> statistics.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  private static TestRequest request(Supplier<Next> work) {
    return new TestRequest("r", System.nanoTime(), 1, work);
  }

  /** An interrupt ends the wait: the queues are being closed. */
  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static RequestOptions options(int diskWorkers, int requests) {
    return new RequestOptions(
        true, 100, 1, 1, diskWorkers, requests, 1 << 20, 100, Duration.ofMillis(1));
  }

  @Test
  void halfOfTheIdleWorkersShareTheReadsOfOneRequest() {
    try (var six = new RequestQueues(options(6, 1_000), Platform.system(System::nanoTime))) {
      Phaser fourAtOnce = new Phaser(4);
      List<Thread> readers = new CopyOnWriteArrayList<>();

      six.readTogether(
          Collections.nCopies(
              12,
              () -> {
                fourAtOnce.arriveAndAwaitAdvance();
                readers.add(Thread.currentThread());
              }));

      assertThat(readers).hasSize(12);
      assertThat(Set.copyOf(readers)).hasSize(4);
    }
  }

  @Test
  void aFailedReadEndsThoseAfterIt() {
    AtomicInteger made = new AtomicInteger();
    Runnable failing =
        () -> {
          throw new IllegalStateException("read " + made.incrementAndGet());
        };

    assertThatThrownBy(() -> queues.readTogether(List.of(failing, failing))).hasMessage("read 1");
    assertThat(made).hasValue(1);
  }
}
