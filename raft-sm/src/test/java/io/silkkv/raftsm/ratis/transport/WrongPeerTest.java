package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class WrongPeerTest {
  private static final String REFUSAL = "this is peer n3, not n2";

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger reconnects = new AtomicInteger();
  private final WrongPeer wrongPeer = new WrongPeer(reconnects::incrementAndGet, now::get);

  @Test
  void onlyAnotherPeersRefusalEndsTheConnectionsAndOnlyOnce() {
    now.set(TimeUnit.SECONDS.toNanos(1));
    refuse("this node has not started the group");
    assertThat(reconnects).hasValue(0);
    refuse(REFUSAL);
    refuse(REFUSAL);
    assertThat(reconnects).hasValue(1);
  }

  @Test
  void connectionsThatHaveJustBeenMadeStay() {
    refuse(REFUSAL);
    assertThat(reconnects).hasValue(0);
  }

  private void refuse(String reason) {
    Channel refusing =
        new Channel() {
          @Override
          public <Q, R> ClientCall<Q, R> newCall(
              MethodDescriptor<Q, R> method, CallOptions options) {
            return new ForwardingClientCall<>() {
              @Override
              protected ClientCall<Q, R> delegate() {
                throw new AssertionError("the call has ended");
              }

              @Override
              public void start(Listener<R> caller, Metadata headers) {
                caller.onClose(Status.UNAVAILABLE.withDescription(reason), new Metadata());
              }
            };
          }

          @Override
          public String authority() {
            return "kv2:7401";
          }
        };
    wrongPeer
        .interceptCall(
            RaftServerProtocolServiceGrpc.getRequestVoteMethod(), CallOptions.DEFAULT, refusing)
        .start(new ClientCall.Listener<>() {}, new Metadata());
  }
}
