package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogTrendTest {
  private static final long LAST = 100_000_000;
  private static final int SEEDS = 100;

  /**
   * The seconds of a node under peaks. Its shards begin at random phases, and merges end a random
   * time late.
   *
   * @param share of the last level that a shard collects for a merge
   * @param kept the share of the flushed bytes that is never merged
   */
  private static List<BacklogTrend.Point> node(
      long seed, int shards, double share, double kept, int cycles) {
    Random random = new Random(seed);
    double due = share * LAST / shards;
    double[] runs = random.doubles(shards, 0, due).toArray();
    int cycleSeconds = 20 + random.nextInt(40);
    List<BacklogTrend.Point> points = new ArrayList<>();
    double flushed = 0;
    long rewritten = 0;
    for (int second = 0; rewritten < (cycles + 1) * LAST; second++) {
      double flush = due / cycleSeconds * (second % 10 < 6 ? 1.6 : 0.1);
      for (int shard = 0; shard < shards; shard++) {
        flushed += flush;
        runs[shard] += flush * (1 - kept);
        if (runs[shard] >= due && random.nextInt(5) > 0) {
          runs[shard] -= due;
          rewritten += LAST / shards;
        }
      }
      long unmerged = (long) (Arrays.stream(runs).sum() + kept * flushed);
      points.add(
          new BacklogTrend.Point(
              unmerged, LAST + random.nextInt(1_000_000), (long) flushed, rewritten));
    }
    return points;
  }

  @ParameterizedTest
  @CsvSource({"1, 0.1", "1, 0.4", "4, 0.4", "50, 0.4"})
  void theVerdictDependsNeitherOnTheShapeNorOnThePhase(int shards, double share) {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertThat(BacklogTrend.of(node(seed, shards, share, 0, 4)).verdict())
          .as("seed %d", seed)
          .isEqualTo(RateVerdict.HELD);
      assertThat(BacklogTrend.of(node(seed, shards, share, 0.2, 4)).verdict())
          .as("seed %d", seed)
          .isEqualTo(RateVerdict.RISING);
      assertThat(BacklogTrend.of(node(seed, shards, share, 0, 1)).verdict())
          .as("seed %d", seed)
          .isEqualTo(RateVerdict.UNPROVEN);
    }
  }

  @Test
  void theRisingEdgeOfAToothIsNoTrend() {
    for (int seed = 0; seed < SEEDS; seed++) {
      List<BacklogTrend.Point> points = node(seed, 1, 0.4, 0, 5);
      for (int end = 0; end < points.size(); end += 5) {
        assertThat(BacklogTrend.of(points.subList(0, end)).verdict())
            .as("seed %d", seed)
            .isNotEqualTo(RateVerdict.RISING);
      }
    }
  }

  @Test
  void aBacklogMayMoveToAHigherLevel() {
    List<BacklogTrend.Point> points =
        node(1, 1, 0.4, 0, 6).stream()
            .map(at ->
                new BacklogTrend.Point(
                    at.unmerged() + Math.min(at.flushed(), LAST),
                    at.last(),
                    at.flushed(),
                    at.rewritten()))
            .toList();

    assertThat(BacklogTrend.of(points).verdict()).isEqualTo(RateVerdict.HELD);
  }

  @Test
  void oneNodeThatFallsBehindOrNeverMergesDecides() {
    BacklogTrend level = new BacklogTrend(5, 0);

    assertThat(level.worse(new BacklogTrend(3, 25)).verdict()).isEqualTo(RateVerdict.RISING);
    assertThat(
            level
                .worse(
                    BacklogTrend.of(
                        List.of(
                            new BacklogTrend.Point(0, 9, 0, 0),
                            new BacklogTrend.Point(8, 9, 8, 0))))
                .verdict())
        .isEqualTo(RateVerdict.UNPROVEN);
  }
}
