package io.silkkv.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.FlushRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.IngestGrpc;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.TransferGrpc;
import io.silkkv.v1.WatchGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No call of any service reaches a node of another cluster, whatever release that node runs. */
class ClusterChannelTest {
  private static final ShardMap OWN = map(1, 10);
  private static final String FLUSH = AdminGrpc.getFlushMethod().getFullMethodName();
  private static final List<String> METHODS =
      Stream.of(
              KvGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              AdminGrpc.getServiceDescriptor(),
              AccessGrpc.getServiceDescriptor(),
              BackupGrpc.getServiceDescriptor(),
              IngestGrpc.getServiceDescriptor(),
              PlacementGrpc.getServiceDescriptor(),
              DiagnosticsGrpc.getServiceDescriptor(),
              TransferGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .map(MethodDescriptor::getFullMethodName)
          .toList();

  private final List<String> served = new CopyOnWriteArrayList<>();
  private final AtomicInteger questions = new AtomicInteger();
  private final NodeRoutes routes =
      new NodeRoutes(
          List.of(), Duration.ofMinutes(1), Credentials.PLAINTEXT, new ClusterPin(), false);

  // Set by the test's thread.
  private volatile ShardMap behindAddress = OWN;
  private volatile boolean silent;

  private Server server;

  private static ShardMap map(int cluster, int incarnation) {
    List<NodeInfo> nodes = List.of(new NodeInfo("n1", "kv1:1", "kv1:2", "kv1:3"));
    return ShardMap.initial(new UUID(cluster, 0), nodes, List.of())
        .foundedAs(new UUID(incarnation, 0));
  }

  @AfterEach
  void stop() throws InterruptedException {
    routes.close();
    server.shutdownNow().awaitTermination();
  }

  @ParameterizedTest
  @CsvSource({"2, false", "2, true", "1, false", "1, true"})
  void aNewConnectionIsChecked(int otherId, boolean readsHeaders) throws IOException {
    serve(readsHeaders);
    METHODS.forEach(this::call);
    assertThat(served).isEqualTo(METHODS);
    assertThat(questions).hasValue(1);

    behindAddress = map(otherId, 20);
    routes.open(address()).enterIdle();
    // gRPC drops the connection later if another thread is at work in the channel.
    Awaitility.await().forever().until(() -> catchThrowable(() -> call(FLUSH)) != null);
    served.clear();
    METHODS.forEach(this::assertRefused);
    assertThat(served).isEmpty();

    behindAddress = OWN;
    call(FLUSH);
    assertThat(served).containsExactly(FLUSH);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void soIsEachCallThatAProxyPassesElsewhere(int otherId) throws IOException {
    serve(true);
    for (String method : METHODS) {
      behindAddress = OWN;
      call(FLUSH);
      behindAddress = map(otherId, 20);
      assertRefused(method);
    }
    assertThat(served).containsOnly(FLUSH).hasSameSizeAs(METHODS);
  }

  @Test
  void closingEndsACallThatWaitsForTheCheck() throws IOException {
    serve(false);
    silent = true;
    var waiting =
        AdminGrpc.newFutureStub(routes.at(address())).flush(FlushRequest.getDefaultInstance());
    Awaitility.await().forever().until(() -> questions.get() == 1);

    routes.close();

    assertThatThrownBy(waiting::get).hasMessageNotContaining("DEADLINE_EXCEEDED");
    assertThat(served).isEmpty();
  }

  private void assertRefused(String method) {
    StatusRuntimeException refusal =
        catchThrowableOfType(StatusRuntimeException.class, () -> call(method));
    assertThat(refusal).as(method).isNotNull();
    assertThat(KvErrors.fromStatus(refusal).getApplied()).isEqualTo(Applied.NEVER);
    assertThat(FailedCalls.describe(refusal))
        .contains(address(), OWN.clusterId().toString(), behindAddress.clusterId().toString());
  }

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** An empty message fits every method. */
  private static MethodDescriptor<GetShardMapRequest, GetShardMapResponse> named(String method) {
    return AdminGrpc.getGetShardMapMethod().toBuilder().setFullMethodName(method).build();
  }

  private void call(String method) {
    var _ =
        ClientCalls.blockingUnaryCall(
            routes.at(address()),
            named(method),
            CallOptions.DEFAULT,
            GetShardMapRequest.getDefaultInstance());
  }

  /** The node answers the question as older releases do, with its whole map. */
  private void serve(boolean readsHeaders) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(
                      String method, String authority) {
                    return ServerMethodDefinition.create(
                        named(method),
                        ServerCalls.asyncUnaryCall((request, out) -> answer(method, request, out)));
                  }
                });
    if (readsHeaders) {
      builder.intercept(Addressee.guard("n1", () -> ClusterIdentity.of(behindAddress)));
    }
    server = builder.build().start();
  }

  private void answer(
      String method, GetShardMapRequest request, StreamObserver<GetShardMapResponse> out) {
    if (request.getIdentityOnly()) {
      questions.incrementAndGet();
    } else {
      served.add(method);
    }
    if (!silent) {
      out.onNext(GetShardMapResponse.newBuilder().setMap(behindAddress.toProto()).build());
      out.onCompleted();
    }
  }
}
