package io.silkkv.node.serve.rpc.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The clock stands still unless a test moves it, and timers never fire by themselves. */
class ParkedCallsTest {
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final ErrorDetail REFUSAL = CallErrors.noLeader(2);

  private final Queue<Runnable> due = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final ScheduledThreadPoolExecutor loop =
      new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
          ScheduledFuture<?> never = super.schedule(() -> {}, 1, TimeUnit.DAYS);
          (delay == 0 ? due : timers).add(task);
          return never;
        }
      };
  private final InFlight inFlight = new InFlight(100, 1 << 20);
  private final List<PendingCall> routed = new ArrayList<>();
  private final List<ErrorDetail> errors = new ArrayList<>();
  private long now;
  private final ParkedCalls retries = new ParkedCalls(inFlight, loop, () -> now, routed::add);

  @AfterEach
  void stop() {
    loop.shutdownNow();
  }

  @Test
  void aChangeRoutesAllParkedCallsInOrderWithoutATimer() {
    List<PendingCall> calls = List.of(call(5_000), call(5_000), call(5_000));
    calls.forEach(call -> retries.retry(call, Stage.LEADER, REFUSAL));
    run(due);
    assertThat(routed).isEmpty();
    assertThat(timers).hasSize(1);

    retries.wake();
    run(due);

    assertThat(routed).isEqualTo(calls);
  }

  @Test
  void aChangeJustBeforeTheRefusalCountsOnce() {
    PendingCall call = call(5_000);
    now += MILLI;
    retries.wake();

    for (int refusals = 0; refusals < 2; refusals++) {
      retries.retry(call, Stage.LEADER, REFUSAL);
      run(due);
      assertThat(routed).containsExactly(call);
    }
  }

  @Test
  void withoutAChangeACallIsTriedUntilItsWaitBudgetEnds() {
    PendingCall call = call(5_000);
    for (; !call.isAnswered(); now += 100 * MILLI) {
      retries.retry(call, Stage.LEADER, REFUSAL);
      run(timers);
    }

    assertThat(routed).hasSize(6);
    assertThat(errors).containsExactly(REFUSAL);
    assertThat(inFlight.count()).isZero();
  }

  @Test
  void theRefusalComesBeforeTheDeadline() {
    retries.retry(call(25), Stage.LEADER, REFUSAL);

    assertThat(errors).containsExactly(REFUSAL);
  }

  @Test
  void aReadThatAwaitsACommitIsTriedUpToItsDeadline() {
    PendingCall call = call(5);
    retries.retryUntilDeadline(call, Stage.OTHER, REFUSAL);
    now += 4 * MILLI;
    retries.wake();
    run(due);
    assertThat(routed).containsExactly(call);

    retries.retryUntilDeadline(call, Stage.OTHER, REFUSAL);
    assertThat(errors).isEmpty();
    inFlight.expire(now + MILLI);

    assertThat(errors).extracting(ErrorDetail::getReason).containsExactly(Reason.DEADLINE_EXCEEDED);
  }

  @Test
  void aNodeThatStopsKeepsNoCall() {
    retries.retry(call(5_000), Stage.LEADER, REFUSAL);
    loop.shutdownNow();

    retries.wake();

    assertThat(errors).containsExactly(REFUSAL);
  }

  private PendingCall call(long millis) {
    return new PendingCall(Requests.getCall(1, "a"), now, now + millis * MILLI) {
      @Override
      protected void deliver(StreamReply.Builder reply) {
        errors.add(reply.getError());
      }
    };
  }

  private static void run(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }
}
