package io.silkkv.node.observe.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.platform.disk.ReadTimes;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.HealthStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three judges over modelled volumes, in virtual time. Only the leader has clients that read. */
class ReadHealthTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** A cgroup hands out its requests once in this time. */
  private static final long SLICE = 100 * MILLI;

  @RegisterExtension final Seeded seeded = new Seeded();

  private record Step(long time, Runnable task) {}

  private final PriorityQueue<Step> steps =
      new PriorityQueue<>(Comparator.comparingLong(Step::time));
  private final Node a = new Node("a");
  private final Node b = new Node("b");
  private final Node c = new Node("c");
  private final List<Node> nodes = List.of(a, b, c);
  private final Set<String> everMarked = new TreeSet<>();
  private RandomGenerator random;
  private long now;
  private Node leader = a;
  private int readsPerSecond = 20;
  private int workers = 8;

  private final class Node {
    final String id;
    final SlowNodeDetector judge;
    final ReadTimes times = new ReadTimes();
    DelayReport report = DelayReport.getDefaultInstance();

    boolean loaded;

    // The fault: a share of the reads takes longer, and none waits for another.
    int slowMillis;
    double slowShare = 1;
    boolean slowsDiskProbe;

    // The limit: requests wait for each other.
    int iops = 100_000;
    boolean inSlices;
    long freeAt;

    int reading;
    int waiting;
    long diskProbeNanos;

    Node(String id) {
      this.id = id;
      this.judge = new SlowNodeDetector(id, 20);
    }

    long request(boolean mayBeSlow) {
      long begins = Math.max(freeAt, inSlices ? now / SLICE * SLICE : now);
      freeAt = begins + SECOND / iops;
      long queue = Math.max(0, (inSlices ? begins / SLICE * SLICE : freeAt) - now);
      boolean slow = mayBeSlow && random.nextDouble() < slowShare;
      return queue + random.nextLong(MILLI / 2, MILLI) + (slow ? slowMillis * MILLI : 0);
    }

    void read(LongConsumer then) {
      int depth = times.begins();
      long nanos = request(true);
      after(nanos, () -> then.accept(times.ends(depth, 4_096, nanos)));
    }

    void work() {
      while (waiting > 0 && reading < workers) {
        waiting--;
        reading++;
        read(nanos -> {
          reading--;
          work();
        });
      }
    }

    void probe() {
      long nanos = 2 * MILLI + request(slowsDiskProbe);
      after(
          nanos,
          () -> {
            diskProbeNanos = nanos;
            times.diskProbed(nanos);
            read(took -> {
              times.tableProbed(took);
              after(SECOND - random.nextLong(SECOND / 10), this::probe);
            });
          });
    }

    void round() {
      nodes.forEach(other -> judge.heard(other.id, other.report, 1));
      ReadTimes.Statistics reads = times.take(SlowNodeDetector.PERIOD.toNanos());
      var load = new HealthSample.Load(loaded, false, false, false, 0, 1);
      var sample =
          new HealthSample(
              0, 0, 0, 2, HealthSampler.millis(diskProbeNanos), false, reads, load, "", Map.of());
      report = judge.judge(now, sample);

      if (isMarked()) {
        everMarked.add(id);
        if (equals(leader)) {
          leader = nodes.stream().filter(other -> !other.isMarked()).findFirst().orElseThrow();
          waiting = 0;
        }
      }
      after(SlowNodeDetector.PERIOD.toNanos(), this::round);
    }

    boolean isMarked() {
      return !report.getHealth().getSlow().isEmpty();
    }
  }

  @BeforeEach
  void threeWarmNodes() {
    random = seeded.random();
    for (Node node : nodes) {
      node.judge.compareWith(nodes.stream().filter(n -> !n.equals(node)).map(n -> n.id).toList());
      after(random.nextLong(SECOND), node::round);
      after(random.nextLong(SECOND), node::probe);
    }
    call();
    run(15);
  }

  private void call() {
    leader.waiting = Math.min(leader.waiting + 1, 200);
    leader.work();
    after((long) (random.nextDouble(0.5, 1.5) * SECOND / readsPerSecond), this::call);
  }

  private void after(long nanos, Runnable task) {
    steps.add(new Step(now + nanos, task));
  }

  private void run(double seconds) {
    long end = now + (long) (seconds * SECOND);
    while (steps.element().time() <= end) {
      Step next = steps.remove();
      now = next.time();
      next.task().run();
    }
    now = end;
  }

  private void offer(int perSecond, int threads) {
    readsPerSecond = perSecond;
    workers = threads;
    run(5);
  }

  @ParameterizedTest
  @CsvSource({
    "40, 8, 300, false, false",
    "5, 8, 300, false, false",
    "100, 8, 40, false, false",
    "100, 8, 40, true, false",
    "3000, 64, 300, false, false",
    "3000, 64, 300, true, false",
    "40, 8, 300, false, true",
    "40, 8, 20000, false, false"
  })
  void aLeaderThatReadsSlowlyYieldsUntilItIsHealthy(
      int perSecond, int threads, int millis, boolean wholeDisk, boolean loaded) {
    offer(perSecond, threads);
    a.slowMillis = millis;
    a.slowsDiskProbe = wholeDisk;
    a.loaded = loaded;
    run(12);
    assertThat(a.report.getHealth().getSlow()).isEqualTo("disk");

    for (int second = 0; second < 60; second++) {
      run(1);
      assertThat(a.isMarked()).as("without clients").isTrue();
    }

    a.slowMillis = 0;
    run(50 + millis / 1e3);
    assertThat(a.report.getHealth()).isEqualTo(HealthStatus.getDefaultInstance());
    assertThat(everMarked).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"200, 0.05", "3000, 0.2"})
  void quickReadsDoNotHideSlowOnes(int perSecond, double share) {
    offer(perSecond, 16);
    a.slowMillis = 300;
    a.slowShare = share;
    run(20);

    assertThat(everMarked).containsExactly("a");
    assertThat(a.report.getHealth().getDetail()).startsWith("reads of SST files take");
  }

  @ParameterizedTest
  @CsvSource({
    "150, false, 8, false",
    "100, false, 64, false",
    "3000, false, 128, false",
    "100, true, 8, false",
    "200, true, 8, false",
    "200, true, 64, false",
    "200, true, 24, true",
    "30, false, 8, true"
  })
  void aLeaderWhoseClientsUseUpItsVolumeKeepsTheLeadership(
      int iops, boolean inSlices, int threads, boolean knownLimit) {
    for (Node node : nodes) {
      node.iops = iops;
      node.inSlices = inSlices;
    }
    for (int peak = 0; peak < 3; peak++) {
      a.loaded = knownLimit;
      offer(2 * iops, threads);
      run(30);
      offer(5, threads);
      run(10);
      a.loaded = false;
      run(20);
    }

    assertThat(everMarked).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 300, 3_000})
  void nothingMovesWhenAllNodesBecomeSlow(int millis) {
    nodes.forEach(node -> node.slowMillis = millis);
    run(60);
    nodes.forEach(node -> node.slowMillis = 0);
    run(30);

    assertThat(everMarked).isEmpty();
  }

  @Test
  void hiccupsAndRareSlowReadsMarkNobody() {
    for (int i = 0; i < 10; i++) {
      Node node = nodes.get(i % 3);
      node.slowMillis = 900;
      run(0.5);
      node.slowMillis = 0;
      run(20);
    }
    offer(3_000, 16);
    a.slowMillis = 100;
    a.slowShare = 0.002;
    run(30);

    assertThat(everMarked).isEmpty();
  }

  @Test
  void aFollowerThatReadsNothingIsMarkedByItsProbes() {
    b.slowMillis = 300;
    run(15);

    assertThat(everMarked).containsExactly("b");
  }
}
