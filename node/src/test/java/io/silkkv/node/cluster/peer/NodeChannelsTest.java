package io.silkkv.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The map has node n2 at the address of a server, which may be somebody else. */
class NodeChannelsTest {
  private static final UUID CLUSTER = new UUID(1, 1);

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger served = new AtomicInteger();
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();
  private final GrpcThreads threads = new GrpcThreads(1);
  private Server server;
  private NodeChannels channels;
  private NodeInfo n2;

  @AfterEach
  void stop() {
    channels.close();
    server.shutdownNow();
    threads.close();
  }

  @Test
  void theRightNodeKeepsItsConnection() throws IOException {
    serve(new Addressee(CLUSTER, "n2"), true);
    assertThat(askLater()).isPresent();
    assertThat(askLater()).isPresent();
    assertThat(opened).hasValue(1);
  }

  @Test
  void anotherNodeDoesNothingAndLosesTheConnection() throws IOException {
    serve(new Addressee(CLUSTER, "n3"), true);
    assertReconnects();
    assertThat(served).hasValue(0);
    // gRPC keeps the old connection for five seconds.
    await().until(() -> closed.get() == 1);
  }

  @Test
  void soDoesItsNamesakeInAnotherCluster() throws IOException {
    serve(new Addressee(new UUID(2, 2), "n2"), true);
    assertReconnects();
    assertThat(served).hasValue(0);
  }

  private void assertReconnects() {
    askLater();
    await()
        .until(() -> {
          new PeerClient(channels).status(n2).join();
          return opened.get() > 1;
        });
    for (int call = 0; call < 10; call++) {
      new PeerClient(channels).status(n2).join();
    }
    assertThat(opened).as("not one connection for each call").hasValue(2);
  }

  /** A second after the channel was opened, so that it may connect again. */
  private Optional<NodeStatus> askLater() {
    channels.channel("n2", TrafficClass.SHORT);
    now.addAndGet(TimeUnit.SECONDS.toNanos(1));
    return new PeerClient(channels).status(n2).join();
  }

  private void serve(Addressee self, boolean guarded) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addTransportFilter(new Connections())
            .addService(
                new AdminGrpc.AdminImplBase() {
                  @Override
                  public void getNodeStatus(
                      GetNodeStatusRequest request, StreamObserver<NodeStatus> answer) {
                    served.incrementAndGet();
                    answer.onNext(NodeStatus.newBuilder().setNodeId(self.nodeId()).build());
                    answer.onCompleted();
                  }
                });
    var guard = Addressee.guard(self.nodeId(), () -> new ClusterIdentity(self.clusterId(), null));
    server = (guarded ? builder.intercept(guard) : builder).build().start();
    n2 = new NodeInfo("n2", "127.0.0.1:" + server.getPort(), "h:2", "h:3");
    ShardMap map = ShardMap.initial(CLUSTER, List.of(n2), List.of(), 1);
    channels = new NodeChannels(new ShardMapHolder(map, true), threads, NodeTls.OFF, now::get);
  }

  private final class Connections extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes transport) {
      opened.incrementAndGet();
      return transport;
    }

    @Override
    public void transportTerminated(Attributes transport) {
      closed.incrementAndGet();
    }
  }
}
