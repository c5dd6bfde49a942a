package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.router.VersionFloor;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LossTermsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

  @Test
  void termsAndTheirFloorsStayAsLogsHaveThem() {
    assertThat(LossTerms.after(7, NOW, false)).isEqualTo(1_800_000_000_000_000L);
    assertThat(LossTerms.after(7, NOW, true)).isEqualTo(1_800_000_000_500_000L);
    assertThat(VersionFloor.above(7, NOW)).isEqualTo(1_817_592_186_044_416L);
    assertThat(VersionFloor.above(1L << 52, NOW)).isEqualTo((1L << 52) + (1L << 32));
  }

  @Test
  void onlyTheFirstTermOfALossLeapsAndNoneThatAnOlderReleaseHasApplied() {
    long old = LossTerms.after(7, NOW, false);
    long next = LossTerms.after(old, NOW, true);

    assertThat(LossTerms.leapBetween(7, old + 1)).isEmpty();
    assertThat(LossTerms.leapBetween(old + 1, next + 1)).contains(NOW.plusSeconds(1));
    assertThat(LossTerms.leapBetween(next + 1, next + 2)).isEmpty();
  }

  @Test
  void versionsLeapThroughASplitThatIsPreparedAndTwiceInARow() throws IOException {
    try (History history = new History(new MemFileSystem())) {
      history.prepareSplit(10, () -> {});
      history.acceptLoss(2);
      history.put(5, 15, 25);
      history.acceptLoss(2);
      history.split(10);
      history.put(5, 15, 25);
      history.verify(history.leader);
    }
  }

  @Test
  void aShardThatComesAfterTheLossLeapsOnce() throws IOException {
    try (History history = new History(new MemFileSystem())) {
      history.acceptLoss(3);
      history.handOver(25);
      long leapt = sequence(history.leader, 4);
      history.handOver(25);
      history.handOver(25);

      assertThat(leapt).isGreaterThan(VersionFloor.at(Instant.EPOCH));
      assertThat(sequence(history.leader, 4)).isEqualTo(leapt);
    }
  }

  @Test
  void aGroupThatHasLostAllIsFoundedAgainAboveItsOldVersions() throws IOException {
    var found = new LogEntry.Change(0, 0, 1, new ShardSetChange.Found(List.of(2L, 4L)));
    Map<Long, List<LogEntry>> logs = Map.of(2L, List.of(SimulatedNode.AFTER_LOSS, found));
    try (SimulatedNode node = new SimulatedNode(new MemFileSystem(), logs)) {
      node.applyNext(2);
      node.applyNext(2);

      assertThat(List.of(2L, 4L))
          .allMatch(shard -> node.group(2).serves(shard))
          .allMatch(shard -> sequence(node, shard) > VersionFloor.at(Instant.EPOCH));
    }
  }

  private static long sequence(SimulatedNode node, long shardId) {
    return node.stores.find(shardId).applied().sequence();
  }
}
