package io.silkkv.ops.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.GroupStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostShardsTest {
  private final LostShards check = new LostShards();

  private static GroupStatus holding(long shard) {
    return GroupStatus.newBuilder()
        .setFounded(true)
        .addShards(2)
        .addShards(3)
        .addHeld(shard)
        .build();
  }

  private List<Finding> look(int second, GroupStatus... groups) {
    return check.look(List.of(groups), Duration.ofSeconds(second).toNanos());
  }

  @Test
  void aGroupIsLostWhenAMajorityRunsAndElectsNobodyForLong() {
    GroupStatus candidate =
        GroupStatus.newBuilder().setNumber(1).addAllVoters(List.of("n1", "n2", "n3")).build();
    GroupStatus leader = candidate.toBuilder().setLeaderReady(true).build();
    assertThat(look(0, candidate)).isEmpty();
    assertThat(look(100, candidate)).as("a leftover").isEmpty();
    assertThat(look(110, candidate, candidate)).isEmpty();
    assertThat(look(200, candidate, leader)).isEmpty();
    assertThat(look(210, candidate, candidate)).isEmpty();
    assertThat(look(300, candidate, candidate)).singleElement().asString().contains("group 1");
  }

  @Test
  void oneCopyOfEachShardIsEnough() {
    assertThat(look(0, holding(2), holding(3))).isEmpty();
    assertThat(look(60, holding(2), holding(3))).isEmpty();
  }

  @Test
  void aShardIsLostAfterHalfAMinuteInWhichAllAnswerAndNoneHoldsIt() {
    assertThat(look(0, holding(2), holding(2))).isEmpty();
    assertThat(look(20)).isEmpty();
    assertThat(look(40, holding(2), holding(2))).isEmpty();
    assertThat(look(70, holding(2), holding(2))).singleElement().asString().contains("shard 3");
  }
}
