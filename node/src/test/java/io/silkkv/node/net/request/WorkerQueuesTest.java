package io.silkkv.node.net.request;

import static io.silkkv.node.net.request.RequestClass.DISK_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_WRITE;
import static io.silkkv.node.net.request.RequestClass.SHORT_READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.queue.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The queues in virtual time, with workers that the test plays. */
class WorkerQueuesTest {
  private static final int LONG_WRITER = 0;
  private static final int LONG_READER = 1;
  private static final int FIRST_DISK_READER = 2;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final WorkerQueues board = new WorkerQueues(options(true, 1, 8, 1_000), 0);

  @Test
  void aReadThatIsQueuedAgainKeepsThePlaceOfItsArrival() {
    assertThat(add("scan", DISK_READ, 100)).isEqualTo(FIRST_DISK_READER);
    assertThat(add("late", DISK_READ, 300)).isEqualTo(FIRST_DISK_READER);
    assertThat(add("early miss", DISK_READ, 200)).isEqualTo(FIRST_DISK_READER);

    assertThat(takeAll(FIRST_DISK_READER)).containsExactly("scan", "early miss", "late");
  }

  @Test
  void theNextPageOfAScanWaitsBehindAllThatIsThere() {
    TestRequest scan = TestRequest.of("scan", 100);
    board.add(scan, DISK_READ, 100);
    board.take(FIRST_DISK_READER, 100);
    add("a", DISK_READ, 200);
    add("b", DISK_READ, 300);
    board.finish(FIRST_DISK_READER);
    board.add(scan, DISK_READ, 400);
    add("c", DISK_READ, 500);

    assertThat(takeAll(FIRST_DISK_READER)).containsExactly("a", "b", "scan", "c");
    assertThat(board.statistics(DISK_READ, 500).requeued()).isEqualTo(1);
  }

  @Test
  void connectionsTakeTurns() {
    for (int i = 1; i <= 4; i++) {
      add("greedy" + i, DISK_READ, i);
    }
    TestRequest light = TestRequest.of("light", 5);
    light.connection = "another";
    board.add(light, DISK_READ, 5);

    assertThat(takeAll(FIRST_DISK_READER))
        .containsExactly("greedy1", "light", "greedy2", "greedy3", "greedy4");
  }

  @Test
  void aWorkerThatIsBusyHasAQueueThatIsNotEmpty() {
    add("running", LONG_READ, 1);
    board.take(LONG_READER, 1);
    assertThat(board.length(LONG_READER)).isEqualTo(1);

    assertThat(add("second", LONG_READ, 2)).as("stolen").isEqualTo(FIRST_DISK_READER);
    assertThat(add("third", LONG_READ, 3)).as("nothing left to steal").isEqualTo(LONG_READER);
    assertThat(board.statistics(LONG_READ, 3).stolen()).isEqualTo(1);
  }

  @Test
  void aScanNeverTakesTheWorkerOfLongReads() {
    add("scan1", DISK_READ, 1);
    assertThat(add("scan2", DISK_READ, 2)).isEqualTo(FIRST_DISK_READER);
    assertThat(add("scan3", DISK_READ, 3)).isEqualTo(FIRST_DISK_READER);
  }

  @Test
  void fullQueuesRefuseByNumberAndByBytes() {
    for (int i = 0; i < 8; i++) {
      assertThat(add("r" + i, DISK_READ, i)).isEqualTo(FIRST_DISK_READER);
    }
    assertThat(add("one too many", DISK_READ, 9)).isEqualTo(-1);
    assertThat(add("of another class", LONG_WRITE, 9)).isEqualTo(LONG_WRITER);
    TestRequest half = new TestRequest("half", 10, 600, () -> QueuedRequest.Next.DONE);
    assertThat(board.add(half, LONG_READ, 10)).isEqualTo(LONG_READER);
    TestRequest more = new TestRequest("more", 11, 600, () -> QueuedRequest.Next.DONE);
    assertThat(board.add(more, LONG_READ, 11)).isEqualTo(-1);
    assertThat(board.statistics(LONG_READ, 11).refused()).isEqualTo(1);
    assertThat(board.statistics(LONG_READ, 11).waitingBytes()).isEqualTo(600);
    assertThat(board.statistics(DISK_READ, 11).refused()).isEqualTo(1);
  }

  @Test
  void oneRequestLargerThanTheQueueFindsAPlaceAlone() {
    TestRequest huge = new TestRequest("huge", 1, 5_000, () -> QueuedRequest.Next.DONE);
    assertThat(board.add(huge, LONG_READ, 1)).isEqualTo(LONG_READER);
  }

  @Test
  void waitsCountFromTheArrival() {
    add("a", DISK_READ, 1_000);
    add("b", DISK_READ, 2_000);
    board.take(FIRST_DISK_READER, 5_000);
    board.finish(FIRST_DISK_READER);
    board.take(FIRST_DISK_READER, 6_000);

    RequestStatistics statistics = board.statistics(DISK_READ, 6_000);
    assertThat(statistics.waits()).isEqualTo(new Waits(2, 8_000, 4_000));
    assertThat(statistics.running()).isEqualTo(1);
    assertThat(statistics.served()).isEqualTo(1);
  }

  @Test
  void withoutSeparationAScanStandsInFrontOfAShortRead() {
    WorkerQueues one = new WorkerQueues(options(false, 1, 100, 1_000), 0);
    for (int i = 0; i < one.workers(); i++) {
      one.add(TestRequest.of("scan", i), DISK_READ, i);
      one.take(i, i);
    }
    int queue = one.add(TestRequest.of("second scan", 10), DISK_READ, 10);
    for (int i = 0; i < one.workers() - 1; i++) {
      one.add(TestRequest.of("another scan", 11), DISK_READ, 11);
    }
    assertThat(one.add(TestRequest.of("short", 20), SHORT_READ, 20)).isEqualTo(queue);
    assertThat(Objects.requireNonNull(one.take(queue, 30))).hasToString("second scan");
  }

  /**
   * Random load on random workers, in virtual time: the three invariants of Algorithm 2, and no
   * request waits longer than what was in its queue before it, however much comes later.
   */
  @Test
  void noQueueHoldsMoreThanOneForeignRequestWhichIsCheaperAndNobodyStarves() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < 50; round++) {
      simulate(random, options(true, 1 + random.nextInt(3), 64, 1_000_000));
    }
  }

  private static void simulate(RandomGenerator random, RequestOptions options) {
    WorkerQueues queues = new WorkerQueues(options, 0);
    List<RequestClass> kinds = List.of(LONG_WRITE, LONG_READ, DISK_READ);
    Map<Integer, List<TestRequest>> waiting = new HashMap<>();
    Map<Integer, TestRequest> running = new HashMap<>();
    Map<TestRequest, Integer> ahead = new HashMap<>();
    for (long now = 1; now <= 2_000; now++) {
      int worker = random.nextInt(queues.workers());
      if (random.nextInt(100) < 55) {
        RequestClass kind = kinds.get(random.nextInt(kinds.size()));
        TestRequest request = TestRequest.of(kind + "@" + now, now);
        int queue = queues.add(request, kind, now);
        if (queue >= 0) {
          ahead.put(request, queues.length(queue) - 1);
          waiting.computeIfAbsent(queue, _ -> new ArrayList<>()).add(request);
        }
      } else {
        if (running.remove(worker) != null) {
          queues.finish(worker);
          waiting
              .getOrDefault(worker, List.of())
              .forEach(each -> ahead.merge(each, -1, Integer::sum));
        }
        TestRequest next = (TestRequest) queues.take(worker, now);
        if (next != null) {
          running.put(worker, next);
          waiting.get(worker).remove(next);
          assertThat(ahead.get(next)).as("requests before %s are done", next).isZero();
        }
      }
      for (int queue = 0; queue < queues.workers(); queue++) {
        List<TestRequest> all = new ArrayList<>(waiting.getOrDefault(queue, List.of()));
        if (running.containsKey(queue)) {
          all.add(0, running.get(queue));
        }
        RequestClass own = queues.affinity(queue);
        List<TestRequest> foreign = all.stream().filter(each -> each.kind != own).toList();
        assertThat(foreign)
            .as("foreign requests of a queue for %s: %s", own, all)
            .hasSizeLessThan(2);
        assertThat(foreign).allMatch(each -> Objects.requireNonNull(each.kind).cheaperThan(own));
        if (!foreign.isEmpty()) {
          assertThat(all.get(0)).as("it was there first").isEqualTo(foreign.get(0));
        }
      }
    }
  }

  private int add(String name, RequestClass kind, long arrival) {
    return board.add(TestRequest.of(name, arrival), kind, arrival);
  }

  private List<String> takeAll(int worker) {
    List<String> names = new ArrayList<>();
    for (QueuedRequest next = board.take(worker, 1_000);
        next != null;
        next = board.take(worker, 1_000)) {
      names.add(next.toString());
      board.finish(worker);
    }
    return names;
  }

  private static RequestOptions options(
      boolean separation, int diskWorkers, int requests, long bytes) {
    return new RequestOptions(
        separation, 100, 1, 1, diskWorkers, requests, bytes, 100, Duration.ofMillis(1));
  }
}
