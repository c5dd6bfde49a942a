package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.RandomCommands;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.Stores;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommandApplierTest {
  private static final Slice KEY = Slice.utf8("key");
  private static final Slice OTHER = Slice.utf8("other");
  private static final Slice ONE = Slice.utf8("one");
  private static final Slice TWO = Slice.utf8("two");

  private final Replica replica = new Replica(new FakeEngine.Disk());

  @Test
  void eachMutationHasTheNextSequenceAndTheLastOneIsTheVersion() {
    assertThat(replica.apply(put(KEY, ONE))).containsExactly(new Applied(1));
    assertThat(
            replica.apply(
                Command.of(new WriteBatch().put(OTHER, ONE).delete(KEY).put(KEY, TWO)),
                Command.of(new WriteBatch()),
                put(OTHER, TWO)))
        .containsExactly(new Applied(4), new Applied(4), new Applied(5));
    assertThat(replica.engine.get(KEY)).isEqualTo(new VersionedValue(TWO, 4));
    assertThat(replica.engine.get(OTHER)).isEqualTo(new VersionedValue(TWO, 5));
    assertThat(replica.engine.applied().sequence()).isEqualTo(5);
  }

  @Test
  void conditionsSeeRangesThatEarlierCommandsOfTheSameEntryDeleted() {
    Slice end = Slice.utf8("zzz");
    replica.apply(Command.of(new WriteBatch().put(KEY, ONE).put(OTHER, ONE)));
    assertThat(
            replica.apply(
                Command.of(new WriteBatch().deleteRange(Slice.EMPTY, end).put(OTHER, TWO)),
                when(new Condition.Absent(KEY), KEY, TWO),
                when(new Condition.ValueEquals(OTHER, TWO), OTHER, ONE),
                Command.of(new WriteBatch().deleteRange(Slice.EMPTY, end)),
                when(new Condition.Present(KEY), KEY, ONE)))
        .containsExactly(
            new Applied(4),
            new Applied(5),
            new Applied(6),
            new Applied(7),
            new ConditionFailed(0, 0));
  }

  /** What it would find depends on how far its own compactions are: that must decide nothing. */
  @Test
  void replicaWithoutVersionsShowsNoneAndTakesNoCommandThatComparesThem() {
    replica.engine.keepsVersions = false;
    assertThat(
            replica.apply(
                put(KEY, ONE),
                when(new Condition.Absent(KEY), KEY, TWO),
                when(new Condition.ValueEquals(KEY, ONE), KEY, TWO)))
        .containsExactly(new Applied(1), new ConditionFailed(0, 0), new Applied(2));
    assertThatThrownBy(() -> replica.apply(when(new Condition.VersionEquals(KEY, 2), KEY, ONE)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("engine.key-versions");
  }

  @Test
  void conditionsSeeEarlierCommandsOfTheSameEntry() {
    assertThat(
            replica.apply(
                when(new Condition.Absent(KEY), KEY, ONE),
                when(new Condition.Absent(KEY), KEY, TWO),
                when(new Condition.VersionEquals(KEY, 1), KEY, TWO),
                when(new Condition.ValueEquals(KEY, TWO), OTHER, TWO),
                Command.of(new WriteBatch().delete(KEY)),
                when(new Condition.Present(KEY), KEY, ONE),
                when(new Condition.Absent(KEY), KEY, ONE)))
        .containsExactly(
            new Applied(1),
            new ConditionFailed(0, 1),
            new Applied(2),
            new Applied(3),
            new Applied(4),
            new ConditionFailed(0, 0),
            new Applied(5));
  }

  @Test
  void theFirstConditionThatFailsIsNamedAndNothingIsApplied() {
    replica.apply(put(KEY, ONE));
    Command command =
        new Command(
            null,
            List.of(
                new Condition.Present(KEY),
                new Condition.ValueEquals(KEY, TWO),
                new Condition.Absent(KEY)),
            new WriteBatch().put(OTHER, ONE));

    assertThat(replica.apply(command)).containsExactly(new ConditionFailed(1, 1));

    assertThat(replica.engine.get(OTHER)).isNull();
    assertThat(replica.engine.applied().sequence()).isEqualTo(1);
  }

  @Test
  void aDuplicateInTheSameEntryIsAppliedOnce() {
    Command command =
        new Command(
            new SessionStamp(new UUID(3, 4), 1, 1),
            List.of(new Condition.Absent(KEY)),
            new WriteBatch().put(KEY, ONE));
    assertThat(replica.apply(command, command)).containsExactly(new Applied(1), new Applied(1));
    assertThat(replica.apply(command)).containsExactly(new Applied(1));
    assertThat(replica.engine.applied().sequence()).isEqualTo(1);
  }

  @Test
  void aDuplicateBehindTheCloseIsNotApplied() {
    UUID client = new UUID(3, 4);
    Command write =
        new Command(new SessionStamp(client, 1, 1), List.of(), new WriteBatch().put(KEY, ONE));
    replica.apply(write, Command.closing(new SessionClose(client, false)), put(KEY, TWO));
    assertThat(replica.store.sessionCount()).isZero();
    assertThat(replica.apply(write)).containsExactly(new CommandResult.SessionExpired());
    assertThat(replica.engine.get(KEY)).isEqualTo(new VersionedValue(TWO, 2));
  }

  @Test
  void manyConditionsOnLargeValuesReadEachOnce() {
    Slice large = Slice.wrap(new byte[2 << 20]);
    replica.apply(put(KEY, large), put(OTHER, large));
    List<Condition> conditions = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      conditions.add(new Condition.Present(KEY));
      conditions.add(new Condition.VersionEquals(OTHER, 2));
    }
    assertThat(
            replica.apply(
                new Command(null, conditions, new WriteBatch().put(ONE, ONE)),
                when(new Condition.ValueEquals(KEY, ONE), KEY, TWO),
                when(new Condition.Absent(OTHER), KEY, TWO)))
        .containsExactly(new Applied(3), new ConditionFailed(0, 1), new ConditionFailed(0, 2));
    assertThat(replica.reads).isEqualTo(2);
  }

  @Test
  void conditionsAmongOverlappingRangesEqualTheModel() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    CommandModel model = new CommandModel();
    for (int step = 0; step < 300; step++) {
      List<Command> commands = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        int number = 10 + random.nextInt(30);
        Slice key = Slice.utf8("k" + number);
        Slice end = Slice.utf8("k" + (number + 1 + random.nextInt(8)));
        commands.add(
            switch (random.nextInt(8)) {
              case 0 -> Command.of(new WriteBatch().deleteRange(key, end));
              case 1, 2 -> when(new Condition.ValueEquals(key, ONE), key, TWO);
              default -> when(new Condition.Absent(key), key, ONE);
            });
      }
      ShardEntry entry = new ShardEntry(1_000, 0, commands);
      assertThat(replica.apply(entry)).as("seed %d", seed).isEqualTo(model.apply(entry));
    }
  }

  @Test
  void raftsOwnEntriesOnlyMoveThePosition() {
    replica.apply(put(KEY, ONE));
    replica.store.steps().skip(Stores.step(1, replica.nextIndex++));
    assertThat(replica.engine.applied().sequence()).isEqualTo(1);
    assertThat(replica.engine.applied().index()).isEqualTo(1);
    assertThat(replica.apply(put(KEY, TWO))).containsExactly(new Applied(2));
  }

  @Test
  void replicasThatFlushAndRestartAtDifferentPointsAreEqualAndEqualTheModel() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    CommandModel model = new CommandModel();
    List<ShardEntry> log = new ArrayList<>();
    Replica steady = new Replica(new FakeEngine.Disk());
    Replica restless = new Replica(new FakeEngine.Disk());
    for (int step = 0; step < 2_000; step++) {
      List<Command> commands = RandomCommands.some(random, random.nextInt(6));
      ShardEntry entry = Entries.decode(Entries.encode(1_000 + step, 0, commands));
      log.add(entry);

      List<CommandResult> expected = model.apply(entry);
      assertThat(steady.apply(entry)).as("seed %d step %d", seed, step).isEqualTo(expected);
      assertThat(restless.apply(entry)).as("seed %d step %d", seed, step).isEqualTo(expected);

      if (random.nextInt(7) == 0) {
        restless.engine.flushAtOnce = random.nextBoolean();
        CompletableFuture<LogPosition> _ = restless.store.flushes().flush();
      }
      if (random.nextInt(20) == 0) {
        // What was not flushed is gone and comes back from the log.
        restless = new Replica(restless.disk.copy());
        for (int index = (int) restless.nextIndex; index < log.size(); index++) {
          restless.apply(log.get(index));
        }
      }
      if (step % 50 == 0) {
        assertThat(restless.engine.data()).as("seed %d", seed).isEqualTo(steady.engine.data());
        assertThat(restless.engine.data()).as("seed %d", seed).isEqualTo(model.data());
        assertThat(flushedTable(restless)).as("seed %d", seed).isEqualTo(flushedTable(steady));
      }
    }
  }

  private static byte[] flushedTable(Replica replica) {
    CompletableFuture<LogPosition> _ = replica.store.flushes().flush();
    replica.engine.finishFlushes();
    return replica.engine.attachment();
  }

  private static Command put(Slice key, Slice value) {
    return Command.of(new WriteBatch().put(key, value));
  }

  private static Command when(Condition condition, Slice key, Slice value) {
    return new Command(null, List.of(condition), new WriteBatch().put(key, value));
  }

  /** A store over a fake engine that takes entries with rising indices. */
  private static final class Replica {
    private final FakeEngine.Disk disk;
    private final ReplicaStore store;
    private FakeEngine engine;
    private long nextIndex;
    private int reads;

    Replica(FakeEngine.Disk disk) {
      this.disk = disk;
      this.store =
          Stores.open((directory, listener) -> {
            engine =
                new FakeEngine(disk, listener) {
                  @Override
                  public VersionedValue get(Slice key) {
                    reads++;
                    return super.get(key);
                  }
                };
            return engine;
          });
      this.nextIndex = disk.flushed().index() + 1;
    }

    List<CommandResult> apply(Command... commands) {
      return apply(new ShardEntry(1_000, 0, List.of(commands)));
    }

    List<CommandResult> apply(ShardEntry entry) {
      return store.steps().apply(entry, Stores.step(1, nextIndex++));
    }
  }
}
