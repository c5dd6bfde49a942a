package io.silkkv.node.serve.rpc.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.node.serve.rpc.TestCluster;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeerStreamTest {
  private PeerStream stream;

  @Test
  void anotherThreadMayAskWhileTheStreamOpens() throws Exception {
    CompletableFuture<Boolean> takesProbe = new CompletableFuture<>();
    var asksBeforeTheStart =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
              @Override
              public void start(Listener<R> listener, Metadata headers) {
                var _ =
                    takesProbe.completeAsync(stream::takesProbe).exceptionally(_ -> false).join();
                super.start(listener, headers);
              }
            };
          }
        };
    try (TestCluster cluster = new TestCluster(1, options -> options)) {
      TestCluster.Node node = cluster.node(1);
      // A channel that is not connected yet has calls of another class.
      var _ = KvGrpc.newBlockingStub(node.client).write(Requests.write("k", "v"));
      Channel channel = ClientInterceptors.intercept(node.client, asksBeforeTheStart);
      stream = new PeerStream("n1", () -> channel, null, null, node.threads, System::nanoTime);
      CompletableFuture<StreamReply.Builder> reply = new CompletableFuture<>();
      StreamCall put = StreamCall.newBuilder().setWrite(Requests.write("k", "v")).build();
      long now = System.nanoTime();

      stream.send(
          PendingCall.own(put, now, now + TimeUnit.MINUTES.toNanos(1), reply::complete), null);
      assertThat(takesProbe).isCompletedWithValue(true);
      assertThat(reply.get().hasWrite()).isTrue();
      stream.close();
    }
  }
}
