package io.silkkv.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.silkkv.node.shard.FakeReplicas;
import io.silkkv.node.shard.FakeShard;
import io.silkkv.node.version.Version;
import java.io.StringWriter;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
  private final FakeReplicas replicas = new FakeReplicas();

  @Test
  void countersGoOnAfterACollectionOfTheHeap() {
    AtomicLong figure = new AtomicLong(1);
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      metrics.counter("some.counter", "Counts", () -> figure.get());
      metrics.gauge("some.gauge", "Shows", () -> figure.get());
      assertThat(text(metrics.scrape(Set.of())))
          .contains("some_counter_total 1.0", "some_gauge 1.0");
      collect();
      figure.set(2);
      assertThat(text(metrics.scrape(Set.of())))
          .contains("some_counter_total 2.0", "some_gauge 2.0");
    }
  }

  @Test
  void theVersionIsALabel() {
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      assertThat(text(metrics.scrape(Set.of("silkkv_build_info"))))
          .contains("silkkv_build_info{", "version=\"" + Version.RUNNING.release() + "\"} 1");
    }
  }

  @Test
  void onlyWhatIsNamedIsShown() {
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      metrics.counter("some.counter", "Counts", () -> 1);
      metrics.gauge("some.gauge", "Shows", () -> 2);
      metrics.gauge("other.gauge", "Shows", () -> 3);
      assertThat(text(metrics.scrape(Set.of("some_counter_total", "some_gauge"))).lines())
          .filteredOn(line -> !line.startsWith("#"))
          .containsExactlyInAnyOrder("some_counter_total 1.0", "some_gauge 2.0");
    }
  }

  @Test
  void shardsShareTheRoleOfTheirGroupAndItsLogIsCountedOnce() {
    FakeShard first = new FakeShard(2);
    first.leader = "n1";
    first.lacking.add(3L);
    replicas.add(first.on("n1")).add(new FakeShard(3, first).on("n1"));
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      assertThat(text(metrics.scrape(Set.of())).lines())
          .doesNotHaveDuplicates()
          .contains(
              "silkkv_replica_role{role=\"leader\",shard=\"3\"} 1.0",
              "silkkv_replica_group{shard=\"3\"} 2.0",
              "silkkv_engine_level_bytes{level=\"0\",shard=\"3\"} 100.0",
              "silkkv_engine_reads_total{shard=\"3\",source=\"l0\"} 0.0",
              "silkkv_group_role{group=\"2\",role=\"leader\"} 1.0",
              "silkkv_group_shards{group=\"2\"} 2.0",
              "silkkv_group_shards_lacking{group=\"2\"} 1.0");
      assertThat(text(metrics.scrape(Set.of("silkkv_replica_proposed_entries_total"))).lines())
          .filteredOn(line -> !line.startsWith("# HELP"))
          .containsExactly(
              "# TYPE silkkv_replica_proposed_entries_total counter",
              "silkkv_replica_proposed_entries_total{shard=\"2\"} 0.0");
    }
  }

  @Test
  void theSeriesOfAShardGoWithIt() {
    replicas.add(new FakeShard(777).on("n1"));
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      assertThat(text(metrics.scrape(Set.of()))).contains("\"777\"");
      replicas.remove(777);
      assertThat(text(metrics.scrape(Set.of()))).doesNotContain("\"777\"");
    }
  }

  static String text(Scrape scrape) {
    StringWriter out = new StringWriter();
    assertThatNoException().isThrownBy(() -> scrape.writeTo(out));
    return out.toString();
  }

  /** Returns when what nobody holds is gone. */
  private static void collect() {
    WeakReference<Object> garbage = new WeakReference<>(new Object());
    Awaitility.await()
        .until(
            () -> {
              System.gc();
              return garbage.get() == null;
            });
  }
}
