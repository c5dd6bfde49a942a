package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A shard that has applied no key with a TTL so far. */
class TimekeeperTest {
  private boolean ready;

  private final Timekeeper.Log log =
      new Timekeeper.Log() {
        @Override
        public Set<String> voters() {
          return Set.of("n1");
        }

        @Override
        public boolean leaderReady() {
          return ready;
        }

        @Override
        public boolean hasMajority() {
          return ready;
        }

        @Override
        public CompletableFuture<?> propose(Command stamp) {
          throw new AssertionError("no stamp is needed");
        }
      };
  private final Timekeeper time =
      new Timekeeper(
          new RunningClock(() -> 0, new SplittableRandom(1)),
          log,
          new Timekeeper.Environment(null, () -> 0),
          () -> false);

  @Test
  void aConditionWaitsUntilANewLeaderHasAppliedEarlierTerms() {
    Command condition =
        new Command(null, List.of(new Condition.Present(Slice.utf8("k"))), new WriteBatch());
    assertThat(time.timed(condition)).isNull();

    ready = true;
    assertThat(time.timed(condition)).isSameAs(condition);
  }

  @Test
  void aPlainWriteDoesNotWaitForThat() {
    Command put = Command.of(new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v")));

    assertThat(time.timed(put)).isSameAs(put);
  }
}
