package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Moved;
import io.silkkv.raftsm.command.CommandResult.Written;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.RandomCommands;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Range conditions on a real engine. */
class RangeConditionTest {
  private static final Slice A = Slice.utf8("a");
  private static final Slice Z = Slice.utf8("z");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final EngineResources resources =
      EngineResources.create(new MemFileSystem(), 64 << 20, 8 << 20, System::nanoTime, 1);
  private final StorageEngine engine =
      Stores.lsm(resources).open(Path.of("/data/engine"), new Deaf());
  private final ShardState state = ShardState.decode(new byte[0], SessionOptions.DEFAULT);
  private final CommandApplier applier =
      new CommandApplier(engine, state, ApplyMemory.ofThisProcess().intents().newShard());
  private long index;

  @AfterEach
  void close() {
    applier.close();
    engine.close();
    resources.close();
  }

  @Test
  void theyMeanWhatTheModelSaysWhateverIsFlushedAndWhateverSharesTheirEntry() {
    Random random = new Random(seeded.seed());
    CommandModel model = new CommandModel();
    Set<Class<?>> outcomes = new HashSet<>();
    for (int step = 0; step < Rounds.of(2_000); step++) {
      List<Command> commands = new ArrayList<>();
      for (int i = random.nextInt(8); i >= 0; i--) {
        Command command = RandomCommands.timed(random, step);
        commands.add(random.nextBoolean() ? command : command.when(ranges(random)));
      }
      ShardEntry entry = Entries.decode(Entries.encode(step, 0, commands));

      List<CommandResult> results = applier.apply(entry, 1, index++);

      assertThat(results).as("step %d", step).isEqualTo(model.apply(entry));
      IntStream.range(0, results.size())
          .filter(i -> commands.get(i).readsRanges())
          .forEach(i -> outcomes.add(results.get(i).getClass()));
      if (random.nextInt(40) == 0) {
        flush();
      }
    }
    assertThat(outcomes).contains(Applied.class, ConditionFailed.class);
  }

  private List<Condition> ranges(Random random) {
    List<Condition> conditions = new ArrayList<>();
    for (int i = random.nextInt(random.nextBoolean() ? 2 : 8); i >= 0; i--) {
      Slice start = random.nextInt(8) == 0 ? Slice.EMPTY : RandomCommands.key(random);
      Slice end = RandomCommands.key(random);
      long sequence =
          Math.max(
              0,
              engine.applied().sequence()
                  + (random.nextInt(40) == 0 ? 1 : -random.nextInt(1 << random.nextInt(5))));
      conditions.add(
          new NoneNewer(
              start, start.compareTo(end) < 0 ? end : KeyInterval.BEHIND_ALL_KEYS, sequence));
    }
    return conditions;
  }

  @Test
  void theLeaderLogsAnOldConditionAsARecentOneOrAsFailed() {
    apply(Command.of(new WriteBatch().put(A, A)));
    Command old = when(new NoneNewer(A, Z, 1));
    WriteBatch cameAndWent = new WriteBatch();
    for (int i = 0; i < RangePrecheck.RECENT_WRITES / 2; i++) {
      cameAndWent.put(Slice.utf8("job" + i), A).delete(Slice.utf8("job" + i));
    }
    apply(Command.of(cameAndWent));
    assertThat(RangePrecheck.isNeeded(old, engine)).isFalse();
    apply(Command.of(new WriteBatch().put(Z, Z)));
    assertThat(RangePrecheck.isNeeded(old, engine)).isTrue();

    Command held = RangePrecheck.of(old, engine);
    assertThat(RangePrecheck.isNeeded(held, engine)).isFalse();
    assertThat(apply(held)).isInstanceOf(Applied.class);

    apply(Command.of(new WriteBatch().put(Slice.utf8("b"), A)));
    Command failed = RangePrecheck.of(old, engine);
    assertThat(RangePrecheck.isNeeded(failed, engine)).isFalse();
    assertThat(List.of(apply(held), apply(failed))).containsOnly(new ConditionFailed(0, 0));

    flush();
    assertThat(RangePrecheck.isNeeded(held, engine)).as("a file has newer keys").isTrue();
  }

  @Test
  void overlappingConditionsSearchEachKeyOnceInWhateverOrderTheyCome() {
    List<Condition> conditions = new ArrayList<>();
    for (int i = 1; i <= 1000; i++) {
      conditions.add(new NoneNewer(number(5000 - i), number(5000 + i), 1000 - i));
    }
    List<KeyInterval> searched = new ArrayList<>();
    RangeChecks checks =
        new RangeChecks((start, end, sequence) -> {
          searched.add(new KeyInterval(start, end));
          return null;
        });

    assertThat(checks.firstFailed(conditions, range -> false)).isEqualTo(1000);
    assertThat(searched).containsExactly(new KeyInterval(number(4000), number(6000)));
  }

  private static Slice number(int number) {
    return Slice.utf8(Integer.toString(number));
  }

  @Test
  void oneThatEndsBeyondTheShardIsMoved() {
    Slice at = Slice.utf8("m");
    var _ = applier.apply(new ShardEntry(0, 0, new Split(9, at, Z)), 1, index++);

    assertThat(apply(when(new NoneNewer(A, at, 0)))).isInstanceOf(Applied.class);
    assertThat(apply(when(new NoneNewer(A, KeyInterval.next(at), 0)))).isEqualTo(new Moved());
  }

  @Test
  void aTouchThatMissesLeavesAGapInTheReportedVersions() {
    Command write =
        Command.updating(
                new SessionStamp(new UUID(1, 1), 1, 1),
                List.of(),
                List.of(Update.increment(A, 7, 0), new Update.Touch(Z, 9), new Update.Touch(A, 9)))
            .reportingTouches();

    Written first = (Written) apply(write);

    assertThat(first.counters()).containsExactly(7L);
    assertThat(first.versions().toArray(3)).containsExactly(1, 0, 2);
    assertThat(apply(write)).isEqualTo(first);
  }

  private static Command when(Condition condition) {
    return new Command(null, List.of(condition), new WriteBatch());
  }

  @CanIgnoreReturnValue
  private CommandResult apply(Command command) {
    return applier.apply(Entries.decode(Entries.encode(0, 0, List.of(command))), 1, index++).get(0);
  }

  private void flush() {
    var _ = engine.rotate(state.encode()).join();
  }

  private static final class Deaf implements EngineListener {
    @Override
    public void flushWanted() {}

    @Override
    public void flushed(LogPosition position) {}

    @Override
    public void failed(EngineException cause) {}
  }
}
