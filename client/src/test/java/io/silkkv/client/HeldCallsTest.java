package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldCallsTest {
  private final HeldCalls held = new HeldCalls();

  private void hold(long deadline, boolean retry) {
    GetOperation call = new GetOperation(ByteString.copyFromUtf8("k"), deadline);
    if (retry) {
      call.begin(null);
    }
    held.add(call);
  }

  /** Returns the deadlines of the calls that go on. */
  private List<Long> release(int places, long answerNanos) {
    List<Long> sent = new ArrayList<>();
    held.release(
        () -> sent.size() < places, 0, answerNanos, call -> sent.add(call.deadlineNanos()));
    return sent;
  }

  @Test
  void callsKeepTheirOrderWhileTheOldestCanBeAnsweredInTime() {
    hold(20, false);
    hold(30, false);
    hold(10, true);

    assertThat(release(3, 10)).containsExactly(10L, 20L, 30L);
  }

  @Test
  void otherwiseTheNewestGoFirstAndARetryDoesNotCountAsNew() {
    hold(20, false);
    hold(30, false);
    hold(40, false);
    hold(10, true);

    assertThat(release(2, 25)).containsExactly(40L, 30L);
  }

  @Test
  void theNewestWritesGoFirstOnceTheOldestWouldFailUnsent() {
    for (long deadline : List.of(120L, 200L, 300L)) {
      held.add(Requests.put(new byte[1], new byte[1], deadline));
    }
    // A write needs one and a half times the latency.
    assertThat(release(2, 100)).containsExactly(300L, 200L);
  }
}
