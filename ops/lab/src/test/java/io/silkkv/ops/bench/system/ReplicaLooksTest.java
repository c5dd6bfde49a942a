package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Hold;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.system.ReplicaLooks.Replica;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaLooksTest {
  /** Debt and traffic grow with what is applied. */
  private static Replica at(long term, long applied) {
    return new Replica(
        term,
        applied,
        2 * applied,
        0,
        0,
        new ReplicaLooks.Trees(new BacklogTrend.Point(applied, 60, 0, 0), 40),
        Map.of("log", applied, "l0", 7L),
        Map.of());
  }

  private final ReplicaLooks looks =
      new ReplicaLooks(
          List.of(
              Map.of("n1", at(3, 100)),
              Map.of("n1", at(3, 110), "n2", at(2, 50)),
              Map.of("n1", at(5, 120), "n2", at(5, 90))));

  @Test
  void aNodeThatDidNotAnswerLeavesAGap() {
    ReplicaLooks more = looks.then(new ReplicaLooks(List.of(Map.of(), Map.of("n1", at(5, 130)))));

    assertThat(more.backlog(2, 3).debt())
        .isEqualTo(
            Map.of("n1", List.of(220.0, 240.0, 260.0), "n2", List.of(100.0, 180.0, Double.NaN)));
  }

  @Test
  void trafficIsTheMeanOfTheNodesThatAnsweredTwice() {
    assertThat(looks.traffic()).isEqualTo(Map.of("log", List.of(10.0, 25.0)));
  }

  @Test
  void everyTermIsAChangeOfLeader() {
    assertThat(looks.leaderChanges()).isEqualTo(2);
    assertThat(ReplicaLooks.NONE.leaderChanges()).isNaN();
  }

  @Test
  void aFollowerHasCaughtUpWhenItIsAtMostASecondBehind() {
    ReplicaLooks later =
        new ReplicaLooks(List.of(Map.of(), Map.of("n1", at(5, 130), "n2", at(5, 120))));

    assertThat(looks.secondsToCatchUp("n2")).isNaN();
    assertThat(looks.then(later).secondsToCatchUp("n2")).isEqualTo(3);
  }

  @Test
  void theLagIsTheWidestGapOfAnySecond() {
    assertThat(looks.followerLag()).isEqualTo(60);
    assertThat(ReplicaLooks.NONE.followerLag()).isNaN();
  }

  @Test
  void aFollowerThatStaysAtItsCheckpointHasNotCaughtUp() {
    ReplicaLooks fetching =
        new ReplicaLooks(
            Stream.of(100, 200, 300, 400)
                .map(leader -> Map.of("n1", at(5, leader), "n2", at(5, 100)))
                .toList());

    assertThat(fetching.secondsToCatchUp("n2")).isNaN();
  }

  @Test
  void treesAreComparedWithTheirMergedSize() {
    assertThat(looks.treeFigures().get(Metric.TREE_HIGHEST)).isEqualTo(2.2);
    assertThat(looks.treeFigures().get(Metric.TREE_MEAN)).isBetween(1.939, 1.941);
  }

  @Test
  void aPeerIsBelievedButNodesThatAreSilentAreNot() {
    assertThat(ReplicaLooks.NONE.trend().hold()).isEqualTo(Hold.HELD);
    assertThat(new ReplicaLooks(List.of(Map.of())).trend().hold()).isEqualTo(Hold.UNPROVEN);
  }
}
