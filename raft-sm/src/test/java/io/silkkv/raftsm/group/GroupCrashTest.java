package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.testkit.CrashRecorder;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.Members;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import io.silkkv.raftsm.shard.StagedTables;
import io.silkkv.raftsm.shard.TestTable;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node loses its power at every file operation, and has nothing but its own logs afterwards. */
class GroupCrashTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "found",
        "split",
        "prepared split",
        "merge",
        "prepared merge",
        "handover",
        "loss",
        "ingest"
      })
  void everyStepLeavesOneOwnerNoOrphanAndRetriesExactlyOnce(String operation) throws IOException {
    CrashRecorder recorder = new CrashRecorder(new MemFileSystem(), seeded, 1);
    History history = new History(recorder.files());
    try (history) {
      history.put(3, 15, 25);
      TestTable table = operation.equals("ingest") ? history.stage(2) : null;
      if (!operation.equals("found")) {
        var _ = recorder.take();
      }
      switch (operation) {
        case "split" -> history.split(10);
        case "merge" -> history.merge(25);
        case "prepared split" -> {
          history.prepareSplit(10, () -> history.put(2, 12));
          history.put(5, 13);
          history.split(10);
          history.leader.stores.find(2).flushes().flush().join();
        }
        case "prepared merge" -> {
          history.prepareMerge(25);
          history.put(5, 27);
          history.merge(25);
        }
        case "handover" -> history.handOver(3);
        case "loss" -> history.acceptLoss(2);
        case "ingest" -> {
          history.ingest(2, table, true);
          history.leader.settle();
          history.put(6);
          history.repeatIngests(true);
        }
        default -> {}
      }
      history.leader.tick();
      history.put(4, 15, 26);
      history.leader.settle();
    }
    List<MemFileSystem> crashes = recorder.take();
    assertThat(crashes).hasSizeGreaterThan(20);
    int stride = Rounds.stride();
    for (int i = seeded.random().nextInt(stride); i < crashes.size(); i += stride) {
      try (SimulatedNode node = new SimulatedNode(crashes.get(i), history.logs)) {
        node.looksAhead = seeded.random().nextBoolean();
        node.catchUp(seeded.random());
        history.verify(node);
      }
    }
  }

  @RepeatedTest(10)
  void aFollowerThatCrashesAndAppliesItsGroupsInAnyOrderEndsEqual() throws IOException {
    RandomGenerator random = seeded.random();
    try (History history = new History(new MemFileSystem())) {
      MemFileSystem disk = new MemFileSystem();
      for (int crashes = 0; crashes < 4; crashes++) {
        int staged = history.tables.size();
        history.goOn(random, 25);
        try (SimulatedNode node = new SimulatedNode(disk, history.logs)) {
          node.looksAhead = true;
          for (TestTable table : history.tables.subList(staged, history.tables.size())) {
            table.stage(node.stores.staged());
          }
          node.catchUp(random);
          disk = disk.crashClone(random);
        }
      }
      try (SimulatedNode node = new SimulatedNode(disk, history.logs)) {
        node.catchUp(random);
        history.verify(node);
      }
    }
  }

  @RepeatedTest(10)
  void aFollowerThatFetchesOneGroupAndReplaysTheOtherEndsEqual() throws Exception {
    RandomGenerator random = seeded.random();
    try (History history = new History(new MemFileSystem());
        SimulatedNode node = new SimulatedNode(new MemFileSystem(), history.logs)) {
      node.peer = history.leader;
      node.looksAhead = true;
      history.goOn(random, 30);
      for (TestTable table : history.tables) {
        if (random.nextBoolean()) {
          table.stage(node.stores.staged());
        }
      }
      node.catchUp(random);
      history.goOn(random, 40);
      new GroupFetch(node.group(2), node, source -> random.nextBoolean())
          .run("leader", 0, true, () -> true);
      history.goOn(random, 10);
      node.catchUp(random);

      repair(node);
      history.verify(node);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "split", "merge"})
  void survivorsThatLackDifferentTablesRepairEachOther(String between) throws IOException {
    try (History history = new History(new MemFileSystem());
        SimulatedNode one = new SimulatedNode(new MemFileSystem(), history.logs);
        SimulatedNode other = new SimulatedNode(new MemFileSystem(), history.logs)) {
      one.peer = other;
      other.peer = one;
      for (int i = 0; i < 6; i++) {
        int first = i == 1 ? 25 : 10 + i;
        TestTable table = history.stage(first);
        table.stage((i % 2 == 0 ? one : other).stores.staged());
        history.ingest(first, table, false);
        if (i == 3 && between.equals("split")) {
          history.split(12);
        } else if (i == 3 && between.equals("merge")) {
          history.merge(25);
        }
      }
      for (int round = 0; round < 8; round++) {
        for (SimulatedNode node : List.of(one, other)) {
          node.catchUp(seeded.random());
          repair(node);
        }
      }
      for (SimulatedNode node : List.of(one, other)) {
        history.verify(node);
      }
    }
  }

  @Test
  void aShardWaitsAloneForALateTableWhichOutlastsItsLeaseOnceItIsNamed() throws IOException {
    try (History history = new History(new MemFileSystem());
        SimulatedNode node = new SimulatedNode(new MemFileSystem(), history.logs)) {
      StagedTables staged = node.stores.staged();
      TestTable late = history.stage(2);
      TestTable next = history.stage(3);
      history.ingest(2, late, true);
      history.ingest(3, next, false);
      history.put(4, 25);
      next.stage(staged);
      node.catchUp(seeded.random());
      assertThat(node.group(2).serves(2)).isFalse();
      assertThat(node.group(2).serves(4)).isTrue();

      node.hoursPass();
      late.stage(staged);
      node.tick();
      node.settle();
      assertThat(staged.isEmpty()).isTrue();
      history.verify(node);
    }
  }

  @Test
  void aRefusedIngestNeedsNoFileAndMayComeAgain() throws IOException {
    try (History history = new History(new MemFileSystem());
        SimulatedNode node = new SimulatedNode(new MemFileSystem(), history.logs)) {
      TestTable table = history.stage(2);
      assertThat(history.propose(2, table.ingest(), false))
          .isInstanceOf(CommandResult.ConditionFailed.class);
      history.split(18);
      assertThat(history.propose(2, table.ingest(), true)).isEqualTo(new CommandResult.Moved());
      node.catchUp(seeded.random());
      history.verify(node);

      history.leader.settle();
      history.merge(18);
      history.ingest(2, table, false);
      history.verify(history.leader);
    }
  }

  @Test
  void aTableThatIsGivenUpClearsNothingAndStillRaisesTheVersions() throws IOException {
    try (History history = new History(new MemFileSystem());
        SimulatedNode node = new SimulatedNode(new MemFileSystem(), history.logs)) {
      history.ingest(0, history.stage(0), true);
      node.group(2).stores().giveUpTables(Long.MAX_VALUE);
      node.catchUp(seeded.random());

      assertThat(node.group(2).stores().tablesGivenUp()).isEqualTo(1);
      assertThat(node.stores.find(2).applied()).isEqualTo(history.leader.stores.find(2).applied());
      assertThat(node.stores.find(2).engine().get(Slice.utf8("k101"))).isNotNull();
    }
  }

  private static void repair(SimulatedNode node) {
    for (long group : SimulatedNode.GROUPS) {
      var member = new Members(List.of("leader"));
      GroupRepair repair =
          new GroupRepair(
              node.group(group),
              member,
              new ApplyLag(member),
              node,
              node::failed,
              () -> true,
              Runnable::run);
      for (int tick = 0; tick < 40; tick++) {
        repair.tick();
      }
    }
  }
}
