package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Fault;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.Stores;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpdateResolverTest {
  private static final Slice KEY = Slice.utf8("key");

  private final ReplicaStore store =
      Stores.open((directory, listener) -> new FakeEngine(new FakeEngine.Disk(), listener));

  private List<CommandResult> apply(Slice value, Command... commands) {
    Command put = Command.of(new WriteBatch().put(KEY, value));
    var _ = store.steps().apply(new ShardEntry(0, 0, List.of(put)), Stores.step(1, 0));
    return store.steps().apply(new ShardEntry(0, 0, List.of(commands)), Stores.step(1, 1));
  }

  private static Command touches(int count) {
    return Command.updating(null, List.of(), Collections.nCopies(count, new Update.Touch(KEY, 1)));
  }

  @Test
  void aSmallEntryOfTouchesWritesABoundedAmount() {
    assertThat(apply(Slice.wrap(new byte[2 << 20]), touches(1), touches(10_000), touches(1)))
        .containsExactly(
            new CommandResult.Applied(2),
            new CommandResult.Rejected(2, Fault.TOO_LARGE),
            new CommandResult.Deferred());
    assertThat(store.applied().sequence()).isEqualTo(2);
  }

  @Test
  void conditionsAndIncrementsFetchOneLargeValueAtMost() {
    List<Slice> fetched = new ArrayList<>();
    var engine =
        new FakeEngine(new FakeEngine.Disk(), null) {
          @Override
          public KeyMetadata metadata(Slice key) {

            return new KeyMetadata(1, 0, 2 << 20);
          }

          @Override
          public VersionedValue stored(Slice key) {
            fetched.add(key);
            return new VersionedValue(Slice.wrap(new byte[2 << 20]), 1);
          }
        };
    List<Command> commands =
        List.of(
            Command.updating(null, List.of(), List.of(Update.increment(KEY, 1, 0))),
            Command.updating(
                null, List.of(new Condition.ValueEquals(Slice.utf8("other"), KEY)), List.of()),
            Command.updating(
                null,
                List.of(new Condition.Present(KEY)),
                List.of(new Update.Expire(KEY), new Update.Replace(KEY, KEY))));
    var applier =
        new CommandApplier(
            engine,
            ShardState.decode(new byte[0], SessionOptions.DEFAULT),
            ApplyMemory.ofThisProcess().intents().newShard());

    assertThat(applier.apply(new ShardEntry(0, 0, commands), 1, 1))
        .containsExactly(
            new CommandResult.Rejected(0, Fault.NOT_A_NUMBER),
            new CommandResult.ConditionFailed(0, 1),
            new CommandResult.Applied(1));
    assertThat(fetched).containsExactly(KEY);
    assertThat(applier.touchesValues(new ShardEntry(0, 0, List.of(touches(1))))).isTrue();
  }

  @Test
  void smallTouchesWaitForNoOtherGroup() {
    var applier =
        new CommandApplier(
            new FakeEngine(new FakeEngine.Disk(), null),
            ShardState.decode(new byte[0], SessionOptions.DEFAULT),
            ApplyMemory.ofThisProcess().intents().newShard());
    var _ =
        applier.apply(
            new ShardEntry(0, 0, List.of(Command.of(new WriteBatch().put(KEY, KEY)))), 1, 1);

    assertThat(applier.touchesValues(new ShardEntry(0, 0, List.of(touches(100))))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " 1", "+1", "01", "-0", "1.0", "\u0661", "9223372036854775808"})
  void onlyPlainDecimalTextIsANumber(String text) {
    Command add = Command.updating(null, List.of(), List.of(Update.increment(KEY, 1, 0)));
    assertThat(apply(Slice.utf8(text), add))
        .containsExactly(new CommandResult.Rejected(0, Fault.NOT_A_NUMBER));
    assertThat(store.applied().sequence()).isEqualTo(1);
  }
}
