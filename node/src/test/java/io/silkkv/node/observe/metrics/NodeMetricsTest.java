package io.silkkv.node.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.platform.latency.Stage;
import java.io.StringWriter;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
  private final FakeReplicas replicas = new FakeReplicas();

  @Test
  void aScrapeTakesOneSnapshotForAllItsStatistics() {
    AtomicLong snapshots = new AtomicLong();
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      MetricFamilies<Long> all = metrics.of(snapshots::incrementAndGet);
      all.counter("expired_keys", now -> now);
      all.with("path", "a\\\"b").gauge("views_open", now -> now);

      assertThat(text(metrics.scrape(Set.of())).lines())
          .contains("silkkv_expired_keys_total 1.0", "silkkv_views_open{path=\"a\\\\\\\"b\"} 1.0");
      assertThat(text(metrics.scrape(Set.of()))).contains("silkkv_expired_keys_total 2.0");
    }
  }

  @Test
  void aHistogramHasCumulativeBucketsAndNoSeriesWithoutTimes() {
    LatencyHistogram times = new LatencyHistogram();
    times.record(50_000);
    times.record(2_000_000_000);
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      MetricFamilies<LatencyHistogram.Counts> all = metrics.of(times::counts);
      all.with("stage", Stage.LOG_SYNC).histogram("call_wait_seconds", now -> now);
      all.with("stage", Stage.LOCK).histogram("call_wait_seconds", now -> null);

      assertThat(text(metrics.scrape(Set.of("silkkv_call_wait_seconds"))))
          .contains(
              "# TYPE silkkv_call_wait_seconds histogram\n",
              "silkkv_call_wait_seconds_bucket{stage=\"log_sync\",le=\"1.0E-4\"} 1\n",
              "silkkv_call_wait_seconds_bucket{stage=\"log_sync\",le=\"1.5\"} 1\n",
              "silkkv_call_wait_seconds_bucket{stage=\"log_sync\",le=\"+Inf\"} 2\n",
              "silkkv_call_wait_seconds_count{stage=\"log_sync\"} 2\n",
              "silkkv_call_wait_seconds_sum{stage=\"log_sync\"} 2.00005\n")
          .doesNotContain("lock");
    }
  }

  @Test
  void theVersionIsALabel() {
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      assertThat(text(metrics.scrape(Set.of("silkkv_build_info"))))
          .contains(
              "silkkv_build_info{", "version=\"" + ReleaseVersion.RUNNING.release() + "\"} 1");
    }
  }

  @Test
  void onlyWhatIsNamedIsShown() {
    try (NodeMetrics metrics = new NodeMetrics(replicas)) {
      MetricFamilies<Integer> all = metrics.of(() -> 1);
      all.counter("expired_keys", now -> 1);
      all.gauge("views_open", now -> 2);
      all.gauge("disk_full", now -> 3);

      assertThat(
              text(metrics.scrape(Set.of("silkkv_expired_keys_total", "silkkv_views_open")))
                  .lines())
          .filteredOn(line -> !line.startsWith("#"))
          .containsExactlyInAnyOrder("silkkv_expired_keys_total 1.0", "silkkv_views_open 2.0");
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
}
