package io.silkkv.raftsm.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.apply.ApplyMemory;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.transaction.PinnedShard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Prepares of feature level 6 that touch large values, on the real engine. */
class TouchMemoryTest {
  private static final Slice VALUE = Slice.utf8("x".repeat(1 << 20));
  private static final CommandResult YES = new CommandResult.Prepared(Map.of());

  private final MemFileSystem files = new MemFileSystem();
  private final EngineResources resources =
      EngineResources.create(files, 64L << 20, 1L << 20, System::nanoTime, 1);
  private final ApplyMemory ample = new ApplyMemory(1L << 30);

  @AfterEach
  void close() {
    resources.close();
  }

  @Test
  void touchedValuesCountForTheVoteButTakeNoHeap() {
    try (ReplicaStore store = open(1, ample)) {
      assertThat(touch(store, 5))
          .containsExactly(YES, YES, YES, YES, new CommandResult.TooManyIntents());
      assertThat(ample.intents().usedBytes()).isBetween(1L, 4000L);

      assertThat(apply(store, commit(3))).isInstanceOf(CommandResult.Ended.class);
      assertThat(store.engine().get(key(3))).isEqualTo(new VersionedValue(VALUE, 6, 900));
    }
    assertThat(ample.intents().usedBytes()).isZero();
  }

  @Test
  void storedIntentsLackTheValuesAndStillCommitThem() {
    try (ReplicaStore store = open(1, ample)) {
      assertThat(touch(store, 3)).containsOnly(YES);
      store.flushes().flush().join();
      assertThat(store.engine().attachment().length).isLessThan(2000);
    }
    try (ReplicaStore store = open(1, ample)) {
      assertThat(apply(store, commit(2))).isInstanceOf(CommandResult.Ended.class);
      assertThat(store.engine().get(key(2)).value()).isEqualTo(VALUE);
    }
  }

  @Test
  void aBackupFindsATouchedValueWhoseOldTtlHasEnded() {
    try (ReplicaStore store = open(1, ample)) {
      assertThat(touch(store, 2)).containsOnly(YES);
      PinnedShard pinned = store.pin();
      try (ReadView view = pinned.view()) {
        assertThat(view.get(key(2))).isNull();
        assertThat(pinned.intents().get(1).mutations(view::stored))
            .containsExactly(new WriteBatch.Put(key(2), VALUE, 900));
      }
    }
  }

  /** Puts keys, prepares a touch of each, and lets their old TTLs end. Returns the votes. */
  private static List<CommandResult> touch(ReplicaStore store, int keys) {
    List<CommandResult> votes = new ArrayList<>();
    for (int i = 1; i <= keys; i++) {
      var _ = apply(store, write(new Update.PutFor(key(i), VALUE, 50)));
      var step =
          new Prepare(
              new TransactionAttempt(1, i, 0),
              List.of(new PartSpan(key(i), key(i))),
              0,
              0,
              List.of(),
              Prepare.Mode.CAPPED);
      votes.add(apply(store, write(new Update.Touch(key(i), 900)).as(step)));
    }
    var _ = apply(store, write().at(new TimeStamp(1, 0, 100)));
    return votes;
  }

  private static Command commit(int number) {
    return write().as(new Commit(new TransactionAttempt(1, number, 0), key(number), List.of()));
  }

  private static Command write(Update... updates) {
    return Command.updating(null, List.of(), List.of(updates));
  }

  private static Slice key(int number) {
    return Slice.utf8("k" + number);
  }

  private static CommandResult apply(ReplicaStore store, Command command) {
    return store
        .steps()
        .apply(new ShardEntry(0, 0, List.of(command)), Stores.step(1, store.applied().index() + 1))
        .get(0);
  }

  private ReplicaStore open(long shardId, ApplyMemory memory) {
    StoreSetup usual = Stores.setup(files, Stores.lsm(resources));
    var store =
        new ReplicaStore(
            shardId,
            new StoreSetup(
                files,
                usual.shardsDirectory(),
                usual.opener(),
                usual.merger(),
                usual.sessions(),
                usual.fatal(),
                usual.platform(),
                usual.histories(),
                memory));
    store.open(true);
    return store;
  }
}
