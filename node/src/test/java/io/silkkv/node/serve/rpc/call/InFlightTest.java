package io.silkkv.node.serve.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls with one deadline are told in the order of their admission, which a seed can repeat. */
class InFlightTest {
  private static final long DEADLINE = 2 * PendingCall.KEEPALIVE_NANOS;
  private static final List<Integer> ADMITTED = IntStream.range(0, 30).boxed().toList();

  private final InFlight inFlight = new InFlight(100, 1 << 20);
  private final List<Integer> told = new ArrayList<>();

  InFlightTest() {
    ADMITTED.forEach(number -> assertThat(inFlight.admit(new Write(number))).isTrue());
  }

  @Test
  void keepalivesFollowTheOrderOfAdmission() {
    inFlight.expire(DEADLINE - 1);

    assertThat(told).isEqualTo(ADMITTED);
  }

  @Test
  void expiriesFollowTheOrderOfAdmission() {
    inFlight.expire(DEADLINE);

    assertThat(told).isEqualTo(ADMITTED);
  }

  @Test
  void theAnswersOfAStopFollowTheOrderOfAdmission() {
    inFlight.failAll(call -> CallErrors.stopped(call, "n1"));

    assertThat(told).isEqualTo(ADMITTED);
  }

  private final class Write extends PendingCall {
    private final int number;

    Write(int number) {
      super(StreamCall.newBuilder().setWrite(Requests.write("k", "v")).build(), 0, DEADLINE);
      this.number = number;
    }

    @Override
    protected void keepAlive(long nowNanos) {
      told.add(number);
    }

    @Override
    protected void deliver(StreamReply.Builder reply) {
      told.add(number);
    }
  }
}
