package io.silkkv.node.net.transport;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.Limits;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.PeerHealthGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The node's gRPC server. Calls of {@code silkkv.v1.Kv} and {@code silkkv.v1.PeerHealth}, and
 * requests for the shard map, run on the event loop that reads them, because they never wait; all
 * other calls may, and run on a few threads of their own.
 */
public final class GrpcEndpoint implements AutoCloseable {
  /** Streams of one connection: a client that packs its calls needs one. */
  private static final int CALLS_PER_CONNECTION = 4096;

  /**
   * The call with which clients begin a connection. It must not wait behind operators' commands.
   */
  private static final String GET_SHARD_MAP = AdminGrpc.getGetShardMapMethod().getFullMethodName();

  private static final int OTHER_THREADS = 4;
  private static final int OTHER_QUEUE = 1024;

  private final Server server;
  private final ExecutorService otherCalls;

  private GrpcEndpoint(Server server, ExecutorService otherCalls) {
    this.server = server;
    this.otherCalls = otherCalls;
  }

  /**
   * Listens, and serves from now on.
   *
   * @param interceptors see the calls of peers that TLS admits
   * @throws IOException when the address is in use or not this machine's; it names the address
   */
  public static GrpcEndpoint start(
      InetSocketAddress address,
      GrpcThreads threads,
      List<BindableService> services,
      ClientConnections connections,
      NodeTls tls,
      ServerInterceptor... interceptors)
      throws IOException {
    ExecutorService otherCalls = otherCalls();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .bossEventLoopGroup(threads.loops())
            .workerEventLoopGroup(threads.loops())
            // Not gRPC's own direct executor: with that one the choice below is ignored.
            .executor(Runnable::run)
            .callExecutor(new ByService(otherCalls))
            .maxInboundMessageSize(Limits.MESSAGE_BYTES)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
            // A client that never speaks, or whose machine is gone, gives its place back.
            .handshakeTimeout(20, TimeUnit.SECONDS)
            .keepAliveTime(1, TimeUnit.MINUTES)
            .keepAliveTimeout(1, TimeUnit.MINUTES)
            .permitKeepAliveTime(5, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true);
    connections.guard(builder, threads, services);
    List.of(interceptors).forEach(builder::intercept);
    try {
      ClientPortTls.secure(builder, tls);
      return new GrpcEndpoint(builder.build().start(), otherCalls);
    } catch (IOException e) {
      otherCalls.shutdown();
      throw e;
    }
  }

  /** The port that it listens on. */
  public int port() {
    return server.getPort();
  }

  /**
   * Stops listening and ends all connections; what is being answered gets half a second. Clients'
   * streams last as long as the client, so they are not waited for longer.
   */
  @Override
  public void close() {
    server.shutdown();
    try {
      if (!server.awaitTermination(500, TimeUnit.MILLISECONDS)) {
        server.shutdownNow();
        server.awaitTermination(2, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    otherCalls.shutdownNow();
  }

  private static ExecutorService otherCalls() {
    return Threads.pool(Threads.numbered("silkkv-admin"), OTHER_THREADS, OTHER_QUEUE);
  }

  /** Keeps calls that never wait where they arrive, and moves everything else away. */
  private record ByService(Executor otherCalls) implements ServerCallExecutorSupplier {
    @Override
    public <ReqT, RespT> @Nullable Executor getExecutor(
        ServerCall<ReqT, RespT> call, Metadata metadata) {
      String service = call.getMethodDescriptor().getServiceName();
      return KvGrpc.SERVICE_NAME.equals(service)
              || PeerHealthGrpc.SERVICE_NAME.equals(service)
              || GET_SHARD_MAP.equals(call.getMethodDescriptor().getFullMethodName())
          ? null
          : otherCalls;
    }
  }
}
