package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.MachineFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventfulResultTest {
  private final List<Sample> samples = new ArrayList<>();
  private final EventfulResult result =
      new EventfulResult("silkkv bench", MachineFacts.read(null), List.of(), samples);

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
    assertThat(result.document().text(200).lines().map(line -> line.replaceAll(" +", " ")))
        .contains(
            "split silkkv 1.00s 40 10 (6.0-40) 2.5 100 apply 0 0",
            "kill etcd 1.00s 800 800 100 8,000 - 3 0")
        .hasSize(5);
    assertThat(result.document().html("a run"))
        .contains("\"total\":5", "<b>split</b>", "<td>apply</td>");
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
    assertThat(result.document().text(200).replaceAll(" +", " "))
        .contains("INVALID calm silkkv - - - - - - 2 1", "INVALID calm: late");
    assertThat(result.document().html("a run")).contains("<b>calm</b>");
    add("silkkv", "calm", 2, 4, "", 0);
    assertThat(result.document().text(200).replaceAll(" +", " ")).contains("- 4.0 1.0 40 - 2 1");
  }

  @Test
  void aFaultIsShownBeforeItAndWhileItLasts() {
    List<Double> p99 =
        Stream.of(4, 5, 6, 900, 800, 700, 30, 20, 7, 8, 9, 10, 50, 600, 600)
            .map(millis -> millis * 1e3)
            .toList();
    samples.add(new Sample("silkkv", "slow-disk", 1, 0, 10.1, 800, 950, "", 0, List.of(), p99));
    assertThat(result.document().text(200).lines().map(line -> line.replaceAll(" +", " ")))
        .contains("the leader's disk is slow SilkKV 5.0 950 30 9.0 50 0")
        .hasSize(2);
    assertThat(result.document().html("a run")).contains("<td>9.0</td>");
  }
}
