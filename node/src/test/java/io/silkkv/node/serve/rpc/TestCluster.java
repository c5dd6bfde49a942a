package io.silkkv.node.serve.rpc;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.net.request.RequestOptions;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.node.net.transport.GrpcEndpoint;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.node.observe.admin.AdminService;
import io.silkkv.node.observe.admin.StatusInputs;
import io.silkkv.node.observe.admin.StatusReport;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.observe.sample.NodeSample.Traffic;
import io.silkkv.node.observe.sample.Samples;
import io.silkkv.node.platform.config.ClientLimits;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.latency.SyncTimes;
import io.silkkv.node.serve.backup.LastBackups;
import io.silkkv.node.serve.pin.ViewOptions;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.node.serve.rpc.wait.NodeHealth;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.KvGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Nodes n1, n2, ... on loopback with real gRPC between them and fake shards behind them. Shard 1 is
 * the meta shard, shards 2 and 3 meet at the key "m". Leaders: shard 2 on n1, shard 3 on the last
 * node.
 */
public final class TestCluster implements AutoCloseable {
  static final long TIMEOUT_SECONDS = 180;

  /** The memory of the smallest node. */
  static final ClientLimits CLIENTS =
      new ClientLimits(32, ClientLimits.MIN_CALL_BYTES, ClientLimits.MIN_RECEIVE_BYTES);

  /** What each node's I/O scheduler says. */
  static final IoStatistics IO =
      new IoStatistics(
          "silk:budget=100",
          100,
          90,
          2,
          60,
          10,
          40,
          15,
          20,
          true,
          3,
          0.5,
          List.of(new IoStatistics.Requests(IoClass.DEEP, 9, 900, 8, 7_000, 1)));

  /** What every node says that it moved. */
  static final Traffic TRAFFIC = new Traffic(IoClass.LOG, 3, 700);

  final Map<Long, FakeShard> shards = new LinkedHashMap<>();
  final List<Node> nodes = new ArrayList<>();
  final GrpcThreads clientThreads = new GrpcThreads(1);
  final ShardMap map;

  public static TestCluster of(int nodes) throws IOException {
    return new TestCluster(nodes, options -> options);
  }

  /** Short pages, so that scans take several turns. */
  static RequestOptions requests(int diskWorkers, int queueRequests) {
    return new RequestOptions(
        true, 64 << 10, 1, 1, diskWorkers, queueRequests, 16 << 20, 1000, Duration.ofMillis(1));
  }

  public static RequestPathOptions options() {
    return RequestPathOptions.of(
        Limits.DEFAULT, requests(2, 16), ViewOptions.DEFAULT, Duration.ZERO);
  }

  /** With pages that end by their size, however slow the machine is. */
  private static RequestPathOptions unhurried(RequestPathOptions options) {
    return new RequestPathOptions(
        options.limits(),
        options.requests(),
        options.views(),
        options.callsPerStream(),
        options.callsPerNode(),
        options.bytesPerNode(),
        options.outboundBytesPerStream(),
        options.defaultTimeout(),
        options.pageBytes(),
        options.maxPageBytes(),
        options.maxPageEntries(),
        Duration.ofMinutes(1),
        options.mapRefresh(),
        options.slowCall());
  }

  public TestCluster(int count, UnaryOperator<RequestPathOptions> change) throws IOException {
    // Known before any node starts: one that reads its map again at once finds the others.
    int port = TestPorts.inARow(count);
    List<NodeInfo> members = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      members.add(new NodeInfo("n" + i, "127.0.0.1:" + (port + i - 1), "", ""));
    }
    UUID clusterId = new UUID(11, 22);
    ShardMap first = ShardMap.initial(clusterId, members, List.of(ByteString.copyFromUtf8("m")));
    map = new ShardMap(2, clusterId, first.meta(), first.shards(), members);
    for (long shardId = 1; shardId <= 3; shardId++) {
      FakeShard shard = new FakeShard(shardId);
      shard.leader = shardId == 3 ? "n" + count : "n1";
      shards.put(shardId, shard);
    }
    RequestPathOptions options = change.apply(unhurried(options()));
    for (int i = 0; i < count; i++) {
      nodes.add(new Node(members.get(i).nodeId(), port + i, first, options));
    }
    for (Node node : nodes) {
      node.maps.update(map);
    }
  }

  public Node node(int number) {
    return nodes.get(number - 1);
  }

  public FakeShard shard(long shardId) {
    return shards.get(shardId);
  }

  Shard routing(long shardId) {
    return map.byId(shardId);
  }

  @Override
  public void close() {
    // All ends of the streams between nodes first, so that no server waits for them.
    nodes.forEach(node -> node.services.close());
    nodes.forEach(Node::close);
    clientThreads.close();
  }

  /** One node and a client of it. */
  public final class Node implements AutoCloseable {
    final String nodeId;
    final ShardMapHolder maps;
    final FakeReplicas replicas = new FakeReplicas();
    public final GrpcThreads threads = new GrpcThreads(1);
    final NodeChannels channels;
    public final DataPlane services;
    final ClientConnections connections = new ClientConnections(CLIENTS);
    final GrpcEndpoint endpoint;
    public final ManagedChannel client;
    final List<Long> corrupt = new ArrayList<>();

    /** Why this node refuses writes that need space. */
    volatile String noSpace = "";

    /** A node that no other one knows. */
    Node(String nodeId, ShardMap known, RequestPathOptions options) throws IOException {
      this(nodeId, 0, known, options);
    }

    final EngineSettings engine;

    /** How far a test has put its clock forward. */
    final AtomicLong skippedNanos = new AtomicLong();

    private final ControlLoop loop =
        new ControlLoop(Platform.system(() -> System.nanoTime() + skippedNanos.get()));

    private Node(String nodeId, int port, ShardMap known, RequestPathOptions options)
        throws IOException {
      this.nodeId = nodeId;
      engine = new EngineSettings(EngineOptions.DEFAULTS);
      maps = new ShardMapHolder(known, false);
      shards.values().forEach(shard -> replicas.add(shard.on(nodeId)));
      channels = new NodeChannels(maps, threads, NodeTls.OFF, System::nanoTime);
      services =
          new DataPlane(
              new DataPlane.Self(nodeId, false),
              replicas,
              maps,
              channels,
              options,
              new Health(),
              loop);
      var iops = new IopsStatistics(3_000, 1_000, 1_850, 0, 0, 0);
      var sample =
          Samples.of(
              0,
              false,
              new NodeSample.Cpu(0, 0, 2),
              Samples.disk(new SyncTimes(), IO, iops, TRAFFIC));
      var inputs =
          new StatusInputs(
              nodeId,
              nodeId,
              () -> sample,
              () -> sample,
              GetEventsResponse::getDefaultInstance,
              engine,
              2,
              new LastBackups(services.meta(), loop));
      var status =
          new StatusReport(
              inputs,
              replicas,
              maps,
              new Health(),
              group -> Duration.ZERO,
              services,
              System::nanoTime);
      List<BindableService> all = new ArrayList<>(services.services());
      all.add(
          new AdminService(
              inputs, replicas, maps, status, services, new PeerClient(channels), loop));
      endpoint =
          GrpcEndpoint.start(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
              threads,
              all,
              connections,
              NodeTls.OFF);
      services.start();
      client =
          NettyChannelBuilder.forAddress("127.0.0.1", endpoint.port())
              .usePlaintext()
              .maxInboundMessageSize(Limits.MESSAGE_BYTES)
              .build();
    }

    public KvGrpc.KvBlockingStub kv() {
      return KvGrpc.newBlockingStub(client).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    AdminGrpc.AdminBlockingStub admin() {
      return AdminGrpc.newBlockingStub(client).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    public TestStream stream() {
      return new TestStream(KvGrpc.newStub(client));
    }

    @Override
    public void close() {
      client.shutdownNow();
      services.close();
      loop.close();
      endpoint.close();
      channels.close();
      threads.close();
    }

    private final class Health implements NodeHealth {
      @Override
      public List<String> problems() {
        return List.of();
      }

      @Override
      public String fault() {
        return "";
      }

      @Override
      public String noSpace(Shard shard) {
        return noSpace;
      }

      @Override
      public DiskStatistics disk() {
        return DiskStatistics.UNKNOWN;
      }

      @Override
      public void corrupt(long shardId, CorruptionException cause) {
        corrupt.add(shardId);
      }
    }
  }
}
