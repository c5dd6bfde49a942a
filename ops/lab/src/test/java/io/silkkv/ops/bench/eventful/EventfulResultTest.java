package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventfulResultTest {
  private final List<Sample> samples = new ArrayList<>();
  private final EventfulResult result =
      new EventfulResult("silkkv bench", MachineFacts.read(null), Set.of(), samples);

  private void add(String system, String event, int round, double p99, String stage, long failed) {
    samples.add(
        new Sample(
            system,
            event,
            1,
            round - 1,
            1,
            p99,
            10 * p99,
            stage,
            failed,
            List.of(),
            Collections.nCopies(round, p99)));
  }

  @Test
  void aRowHasTheMedianRoundBesideItsOwnSystemsCalm() {
    add("silkkv", "calm", 1, 4, "", 0);
    add("etcd", "calm", 1, 8, "", 0);
    add("silkkv", "split", 1, 40, "gc", 0);
    add("silkkv", "split", 2, 6, "queue", 0);
    add("silkkv", "split", 3, 10, "apply", 0);
    add("etcd", "kill", 1, 800, "", 3);
    assertThat(result.text().lines().map(line -> line.replaceAll(" +", " ")))
        .contains(
            "split silkkv 1.00 40.0ms 10.0ms 6.00ms-40.0ms 2.50 100ms apply 0 0",
            "kill etcd 1.00 800ms 800ms 800ms-800ms 100.00 8.00s - 3 0")
        .hasSize(5);
    assertThat(result.page()).contains("\"total\":5", "<b>split</b>", "<td>apply</td>");
  }

  @Test
  void onlyFailuresOfSilkKvFailTheRun() {
    add("etcd", "kill", 1, 800, "", 3);
    assertThat(result.isFlawless()).isTrue();
    add("silkkv", "kill", 1, 800, "", 1);
    assertThat(result.isFlawless()).isFalse();
  }

  @Test
  void anInvalidSampleGivesItsFailedCallsButNoLatency() {
    samples.add(
        new Sample("silkkv", "calm", 1, 0, 1, 900, 900, "gc", 2, List.of("late"), List.of(900.0)));
    assertThat(result.text().replaceAll(" +", " ")).contains("calm silkkv - - - - - - - 2 1");
    assertThat(result.page()).contains("<b>calm</b>");
    add("silkkv", "calm", 2, 4, "", 0);
    assertThat(result.text().replaceAll(" +", " "))
        .contains("- 4.00ms 4.00ms-4.00ms 1.00 40.0ms - 2 1");
  }

  @Test
  void aFaultIsShownBeforeItAndWhileItLasts() {
    List<Double> p99 =
        Stream.of(4, 5, 6, 900, 800, 700, 30, 20, 7, 8, 9, 10, 50, 600, 600)
            .map(millis -> millis * 1e3)
            .toList();
    samples.add(new Sample("silkkv", "slow-disk", 1, 0, 10.1, 800, 950, "", 0, List.of(), p99));
    assertThat(result.text().lines().map(line -> line.replaceAll(" +", " ")))
        .contains("slow-disk silkkv 5.00ms 950ms 30.0ms 9.00ms 50.0ms 0 0")
        .hasSize(2);
    assertThat(result.page()).contains("<td>9.00ms</td>");
  }
}
