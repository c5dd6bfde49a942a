package io.silkkv.node.serve.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.raftsm.queue.Cancellable;
import io.silkkv.raftsm.queue.WaitEstimator;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import org.junit.jupiter.api.Test;

/** The race between a write's deadline and its log entry. */
class WithdrawalTest {
  private static final long DEADLINE = 1_000;

  private final InFlight inFlight = new InFlight(1, 1 << 20);
  private final Account account = new Account(new MemoryPool("memory", 1 << 20), () -> {});

  private final Cancellable stream = new Cancellable(null);

  private final class Write extends PendingCall {
    ErrorDetail error = ErrorDetail.getDefaultInstance();

    Write(WriteRequest write, long socketNanos) {
      super(
          StreamCall.newBuilder().setWrite(write).build(),
          account,
          stream,
          0,
          DEADLINE,
          socketNanos);
    }

    @Override
    protected void deliver(StreamReply.Builder reply) {
      error = reply.getError();
    }
  }

  private Write queued() {
    Write write = new Write(Requests.write("k", "v"), 0);
    assertThat(inFlight.admit(write)).isTrue();
    write.awaitsEntry();
    return write;
  }

  @Test
  void aWriteThatExpiresInTheQueueIsNeverApplied() {
    Write write = queued();

    inFlight.expire(DEADLINE);

    assertThat(write.error.getApplied()).isEqualTo(Applied.NEVER);
    assertThat(write.shedFor()).isEqualTo(Shed.EXPIRED);
    assertThat(write.claim()).isFalse();
  }

  @Test
  void aWriteThatExpiresInTheLogMayBeApplied() {
    Write write = queued();
    assertThat(write.claim()).isTrue();

    inFlight.expire(DEADLINE);

    assertThat(write.error.getReason()).isEqualTo(Reason.DEADLINE_EXCEEDED);
    assertThat(write.error.getApplied()).isEqualTo(Applied.MAYBE);
  }

  @Test
  void aWriteInTheLogIsAwaitedForAsLongAsItsCallerMayWait() {
    Write write = new Write(Requests.write("k", "v"), DEADLINE / 2);
    assertThat(inFlight.admit(write)).isTrue();
    write.awaitsEntry();
    assertThat(write.claim()).isTrue();

    inFlight.expire(DEADLINE - 1);
    assertThat(write.isAnswered()).isFalse();
    inFlight.expire(DEADLINE);
    assertThat(write.error.getReason()).isEqualTo(Reason.DEADLINE_EXCEEDED);
  }

  @Test
  void aWriteWhoseStreamHasClosedIsNotLogged() {
    Write write = queued();

    stream.cancel();

    assertThat(write.claim()).isFalse();
    assertThat(write.shedIfOver(0)).isTrue();
    assertThat(write.shedFor()).isEqualTo(Shed.CLOSED);
  }

  @Test
  void aPartIsCancelledWithItsParentButNotAnsweredWithIt() {
    Write parent = queued();
    PendingCall kept = queuedPartOf(parent);
    PendingCall dropped = queuedPartOf(parent);

    parent.fail(CallErrors.abandoned());
    assertThat(kept.claim()).isTrue();
    parent.cancel();
    assertThat(dropped.claim()).isFalse();
  }

  private static PendingCall queuedPartOf(PendingCall parent) {
    assertThat(parent.hold()).isTrue();
    PendingCall part =
        new PendingCall(parent.call(), parent) {
          @Override
          protected void deliver(StreamReply.Builder reply) {}
        };
    part.awaitsEntry();
    return part;
  }

  @Test
  void aWriteThatIsAnsweredInTheQueueIsNotLogged() {
    Write write = queued();

    write.fail(CallErrors.abandoned());

    assertThat(write.claim()).isFalse();
  }

  @Test
  void timeInTheSocketCountsOnlyInAStandingQueue() {
    Write late = new Write(Requests.write("k", "v"), DEADLINE);

    assertThat(late.hasTime(0, null)).isTrue();
    assertThat(late.hasTime(0, new WaitEstimator.Forecast(0, 0))).isFalse();
  }

  @Test
  void aRenewalPassesAFullNodeAndALongSocketAsASenderOfItsOwn() {
    Write flood = queued();
    Write renewal =
        new Write(
            WriteRequest.newBuilder()
                .addConditions(Condition.newBuilder().setValueEquals(Requests.bytes("holder")))
                .addMutations(Mutation.newBuilder().setTouch(Mutation.Touch.getDefaultInstance()))
                .build(),
            DEADLINE);

    assertThat(inFlight.admit(new Write(Requests.write("k", "v"), 0))).isFalse();
    assertThat(inFlight.admit(renewal)).isTrue();
    assertThat(renewal.hasTime(0, new WaitEstimator.Forecast(DEADLINE, 0))).isTrue();
    assertThat(renewal.sender()).isNotSameAs(flood.sender());
  }
}
