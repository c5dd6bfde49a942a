package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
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
          sendOnNewStream(STALLED, () -> seen.add("one too many"));
          sendOnNewStream(OTHER, () -> seen.add("other group"));
        });
    sendOnNewStream(STALLED, () -> seen.add("afterwards"));

    assertThat(seen).containsExactly("UNAVAILABLE", "other group", "afterwards");
    assertThat(guard.isIdle(STALLED)).isTrue();
  }

  @Test
  void ofOneTermHeartbeatsPassABlockedAppendButOtherAppendsDoNot() {
    var append = AppendEntriesRequestProto.newBuilder();
    append.addEntriesBuilder();

    sendOnNewStream(
        STALLED,
        append,
        () -> {
          sendOnNewStream(STALLED, () -> seen.add("heartbeat"));
          sendOnNewStream(STALLED, append, () -> seen.add("second append"));
        });
    sendOnNewStream(STALLED, append, () -> seen.add("afterwards"));

    assertThat(seen).containsExactly("heartbeat", "UNAVAILABLE", "afterwards");
  }

  private void whileBlocked(int requests, Runnable action) {
    sendOnNewStream(STALLED, requests == 1 ? action : () -> whileBlocked(requests - 1, action));
  }

  private void sendOnNewStream(RaftGroupId group, Runnable handler) {
    sendOnNewStream(group, AppendEntriesRequestProto.newBuilder(), handler);
  }

  private void sendOnNewStream(
      RaftGroupId group, AppendEntriesRequestProto.Builder request, Runnable handler) {
    ServerCall<Object, Object> call =
        new ForwardingServerCall<>() {
          @Override
          protected ServerCall<Object, Object> delegate() {
            throw new UnsupportedOperationException();
          }

          @Override
          public MethodDescriptor<Object, Object> getMethodDescriptor() {
            throw new UnsupportedOperationException();
          }

          @Override
          public void close(Status status, Metadata trailers) {
            seen.add(status.getCode().name());
          }
        };
    ServerCall.Listener<Object> service =
        new ServerCall.Listener<>() {
          @Override
          public void onMessage(Object message) {
            handler.run();
          }
        };
    request.getServerRequestBuilder().getRaftGroupIdBuilder().setId(group.toByteString());
    guard
        .interceptCall(call, new Metadata(), (same, headers) -> service)
        .onMessage(request.build());
  }
}
