package io.silkkv.node.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.ratis.metrics.RaftMetrics.Kind;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftMetersTest {
  private final List<Sample> samples = new ArrayList<>();
  private final MetricFamilies<?> meters = RaftMeters.of(() -> samples);

  @Test
  void theStatisticsOfTheLibraryAreShownWhileTheirGroupExists() {
    samples.add(new Sample("log_worker", "n1@group-00000000000A", "syncTime", Kind.TIMER_COUNT, 4));
    samples.add(
        new Sample("log_worker", "n1@group-00000000000A", "syncTime", Kind.TIMER_NANOS, 2e9));
    samples.add(new Sample("server", "n1", "somethingOfNoGroup", Kind.GAUGE, 7));
    assertThat(NodeMetricsTest.text(meters.scrape(Set.of())))
        .contains("silkkv_raft_log_sync_seconds_count{shard=\"10\"} 4")
        .contains("silkkv_raft_log_sync_seconds_sum{shard=\"10\"} 2.0")
        .contains("silkkv_raft_elections_total{shard=\"10\"} 0.0")
        .doesNotContain("somethingOfNoGroup");
    samples.clear();
    assertThat(NodeMetricsTest.text(meters.scrape(Set.of()))).isEmpty();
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
    assertThat(NodeMetricsTest.text(meters.scrape(Set.of())))
        .contains("silkkv_raft_log_" + meter + "_seconds_sum{shard=\"10\"} 2.0");
  }
}
