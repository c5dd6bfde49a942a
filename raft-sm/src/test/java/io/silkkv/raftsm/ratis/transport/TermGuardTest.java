package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

/** A request that is sent from the handler of another finds that one blocked. */
class TermGuardTest {
  private static final RaftGroupId STALLED = RaftGroupId.valueOf(new UUID(1, 1));
  private static final RaftGroupId OTHER = RaftGroupId.valueOf(new UUID(1, 2));

  private final TermGuard guard = new TermGuard(_ -> null, _ -> {}, Duration.ZERO);
  private final List<String> seen = new ArrayList<>();

  @Test
  void aGroupWithTooManyBlockedRequestsRefusesMoreUntilTheyEnd() {
    whileBlocked(
        TermGate.MAX_THREADS,
        () -> {
          assertThat(guard.isIdle(STALLED)).isFalse();
          send(STALLED, () -> seen.add("one too many"));
          send(OTHER, () -> seen.add("other group"));
        });
    send(STALLED, () -> seen.add("afterwards"));

    assertThat(seen).containsExactly("refused", "other group", "afterwards");
    assertThat(guard.isIdle(STALLED)).isTrue();
  }

  @Test
  void ofOneTermHeartbeatsPassABlockedAppendButOtherAppendsDoNot() {
    var append = AppendEntriesRequestProto.newBuilder();
    append.addEntriesBuilder();

    send(
        STALLED,
        append,
        () -> {
          send(STALLED, () -> seen.add("heartbeat"));
          send(STALLED, append, () -> seen.add("second append"));
        });
    send(STALLED, append, () -> seen.add("afterwards"));

    assertThat(seen).containsExactly("heartbeat", "refused", "afterwards");
  }

  private void whileBlocked(int requests, Runnable action) {
    send(STALLED, requests == 1 ? action : () -> whileBlocked(requests - 1, action));
  }

  private void send(RaftGroupId group, Runnable handler) {
    send(group, AppendEntriesRequestProto.newBuilder(), handler);
  }

  private void send(
      RaftGroupId group, AppendEntriesRequestProto.Builder request, Runnable handler) {
    try {
      var _ =
          guard.append(
              group,
              request.build(),
              () -> {
                handler.run();
                return true;
              });
    } catch (IOException refusal) {
      seen.add("refused");
    }
  }
}
