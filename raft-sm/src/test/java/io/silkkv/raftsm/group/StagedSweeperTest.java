package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StagedTables;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.raftsm.shard.TestTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class StagedSweeperTest {
  private List<StagedSweeper.Progress> groups;

  @Test
  void leasesStandStillWhileAnEntryMayNameATable() throws IOException {
    var setup =
        new StoreSetup(
            new MemFileSystem(), Path.of("/shards"), null, null, SessionOptions.DEFAULT, null);
    StagedTables staged = new ShardStores(setup).staged();
    TestTable table = TestTable.of(1, "v", "a");
    table.stage(staged);
    staged.discard(table.id(), table.summary());
    StagedSweeper sweeper = new StagedSweeper(staged, () -> groups, Runnable::run);

    aMinute(sweeper);
    groups = List.of(new StagedSweeper.Progress(2, false, 5, 5));
    aMinute(sweeper);
    groups = List.of(new StagedSweeper.Progress(2, true, 5, 6));
    aMinute(sweeper);
    assertThat(staged.isEmpty()).isFalse();

    groups = List.of(new StagedSweeper.Progress(2, true, 6, 6));
    aMinute(sweeper);
    assertThat(staged.isEmpty()).isTrue();
  }

  private static void aMinute(StagedSweeper sweeper) {
    for (int tick = 0; tick < 600; tick++) {
      sweeper.tick();
    }
  }
}
