package io.silkkv.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.silkkv.raftsm.metrics.RaftMetrics.Kind;
import io.silkkv.raftsm.metrics.RaftMetrics.Sample;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftMetersTest {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final List<Sample> samples = new ArrayList<>();
  private final RaftMeters meters = new RaftMeters(registry, () -> samples);

  @Test
  void theFiguresOfTheLibraryAreShownByShard() {
    samples.add(new Sample("log_worker", "n1@group-00000000000A", "syncTime", Kind.TIMER_COUNT, 4));
    samples.add(
        new Sample("log_worker", "n1@group-00000000000A", "syncTime", Kind.TIMER_NANOS, 2e9));
    samples.add(new Sample("server", "n1", "somethingOfNoGroup", Kind.GAUGE, 7));
    meters.refresh();
    assertThat(registry.scrape())
        .contains("silkkv_raft_log_sync_seconds_count{shard=\"10\"} 4")
        .contains("silkkv_raft_log_sync_seconds_sum{shard=\"10\"} 2.0")
        .contains("silkkv_raft_elections_total{shard=\"10\"} 0.0")
        .doesNotContain("somethingOfNoGroup");
    samples.clear();
    meters.refresh();
    assertThat(registry.scrape()).contains("silkkv_raft_log_sync_seconds_sum{shard=\"10\"} 0.0");
  }

  @ParameterizedTest
  @CsvSource({
    "enqueuedTime, queueing",
    "queueingDelay, queue_full",
    "startlogsegmentExecutionTime, segment_open",
    "finalizelogsegmentExecutionTime, segment_close"
  })
  void eachWaitOfTheLogHasItsTimer(String figure, String meter) {
    samples.add(new Sample("log_worker", "n1@group-00000000000A", figure, Kind.TIMER_NANOS, 2e9));
    meters.refresh();
    assertThat(registry.scrape())
        .contains("silkkv_raft_log_" + meter + "_seconds_sum{shard=\"10\"} 2.0");
  }
}
