package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventfulResultTest {
  private final List<EventSample> samples = new ArrayList<>();
  private final EventfulResult result =
      new EventfulResult("silkkv bench", MachineFacts.read(0), List.of(), samples);

  private void add(String system, String event, int round, double p99, long failed) {
    samples.add(
        new EventSample(
            system,
            event,
            1,
            round - 1,
            1,
            p99,
            10 * p99,
            failed,
            List.of(),
            Collections.nCopies(round, p99)));
  }

  @Test
  void anEventHasItsFirstTimeApartFromItsMedianAndThePlotADotForEachSystemThatMetIt() {
    add("silkkv", "calm", 1, 4, 0);
    add("etcd", "calm", 1, 8, 0);
    add("silkkv", "split", 1, 40, 0);
    add("silkkv", "split", 2, 6, 0);
    add("silkkv", "split", 3, 10, 0);
    add("etcd", "restart", 1, 800, 3);
    assertThat(result.document().markdown())
        .contains(
            "| split | 40 | 10 (6.0–40) | 400 | 0 | – | – | – | – |",
            "| rolling restart | – | – | – | – | 800 | 800 | 8,000 | 3 |");
    assertThat(result.document().plots().get(0).svg().split("<circle", -1)).hasSize(1 + 4);
  }

  @Test
  void onlyFailuresOfSilkKvFailTheRun() {
    add("etcd", "restart", 1, 800, 3);
    assertThat(result.isFlawless()).isTrue();
    add("silkkv", "restart", 1, 800, 1);
    assertThat(result.isFlawless()).isFalse();
  }

  @Test
  void anInvalidSampleGivesItsFailedCallsButNoLatency() {
    samples.add(
        new EventSample("silkkv", "calm", 1, 0, 1, 900, 900, 2, List.of("late"), List.of(900.0)));
    assertThat(result.document().markdown()).contains("| no event | † | † | † | 2 |");
    add("silkkv", "calm", 2, 4, 0);
    assertThat(result.document().markdown()).contains("| no event | † | 4.0 | 40 | 2 |");
  }

  @Test
  void aFaultIsShownBeforeItAndWhileItLasts() {
    List<Double> p99 =
        Stream.of(4, 5, 6, 900, 800, 700, 30, 20, 7, 8, 9, 10, 50, 600, 600)
            .map(millis -> millis * 1e3)
            .toList();
    samples.add(new EventSample("silkkv", "slow-disk", 1, 0, 10.1, 800, 950, 0, List.of(), p99));
    assertThat(result.document().text(200).lines().map(line -> line.replaceAll(" +", " ")))
        .contains("the leader's disk is slow SilkKV 5.0 950 30 9.0 50 0")
        .hasSize(2);
  }
}
