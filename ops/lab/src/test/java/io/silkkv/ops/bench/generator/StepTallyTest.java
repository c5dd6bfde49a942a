package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.data.OpKind;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class StepTallyTest {
  /** The seconds 5 and 11 are counted. */
  private final StepTally tally =
      new StepTally(List.of(new Phase(6, 40), new Phase(6, 2)), LoadProgress.Listener.none());

  private void call(OpKind kind, double due, double end, Throwable error) {
    tally.sent(kind, (long) (due * 1e9), (long) (due * 1e9));
    tally.ended(kind, (long) (due * 1e9), (long) (end * 1e9), error);
  }

  @Test
  void theFirstDeadlineOfAStepIsNotCounted() {
    call(OpKind.PUT, 1, 4.9, null);
    call(OpKind.PUT, 5.9, 10.9, new TimeoutException());

    assertThat(tally.steps())
        .containsExactly(
            new StepTally.Step(40, 1, 0, 0, 0, 0), new StepTally.Step(2, 0, 0, 0, 0, 0));
  }

  @Test
  void aBacklogThatIsAnsweredAfterItsStepIsNoGoodputOfThatStep() {
    call(OpKind.PUT, 1, 5.5, null);
    call(OpKind.PUT, 5.1, 7, null);
    call(OpKind.PUT, 5.2, 8, null);

    assertThat(tally.steps().get(0)).isEqualTo(new StepTally.Step(40, 2, 1, 0, 0, 2));
  }

  @Test
  void aCallThatNeverEndsFailsAtItsDeadline() {
    tally.sent(OpKind.PUT, 500_000_000, 500_000_000);

    assertThat(tally.steps().get(0)).isEqualTo(new StepTally.Step(40, 0, 0, 1, 1, 0));
  }

  @Test
  void aLateSuccessFailsAndOnlyAFailedWriteHasAnUnknownOutcome() {
    call(OpKind.PUT, 6.1, 14, null);
    call(OpKind.GET, 11, 11.3, new TimeoutException());
    call(OpKind.PUT, 11.5, 11.6, new TimeoutException());

    assertThat(tally.steps().get(1)).isEqualTo(new StepTally.Step(2, 2, 0, 3, 1, 0));
  }
}
