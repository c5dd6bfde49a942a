package io.silkkv.node.serve.rpc;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.errorOf;
import static io.silkkv.node.serve.rpc.Requests.get;
import static io.silkkv.node.serve.rpc.Requests.getCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The key "big" is on the node that is asked; "remote" is forwarded. */
class GreedyClientTest {
  private static final String LARGEST = "x".repeat(2 << 20);

  private final List<AutoCloseable> clients = new ArrayList<>();
  private TestCluster cluster;
  private TestCluster.Node node;
  private ClientConnections connections;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.of(2);
    node = cluster.node(1);
    connections = node.connections;
    cluster.shard(2).engine.put("a", "1");
    cluster.shard(2).engine.put("big", LARGEST);
    cluster.shard(3).engine.put("remote", LARGEST);
  }

  @AfterEach
  void allMemoryComesBack() throws Exception {
    try {
      closeClients();
      until(() -> connections.calls().used() == 0 && connections.receive().used() == 0);
    } finally {
      cluster.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchGetStopsAtTheLimitOfAReply(boolean inFiles) {
    cluster.shard(2).engine.inFiles = inFiles;

    assertThat(node.kv().batchGet(batch("big", 2).build()).getValuesCount()).isEqualTo(2);
    for (BatchGetRequest.Builder tooMuch :
        List.of(batch("big", 1000), batch("big", 2).addKeys(bytes("remote")), batch("a", 70_000))) {
      assertThat(errorOf(() -> node.kv().batchGet(tooMuch.build())).getReason())
          .isEqualTo(Reason.BATCH_TOO_LARGE);
    }
    assertThat(connections.calls().refused()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"16, 32, false", "16, 32, true", "2, 32, false"})
  void thePartsOfABatchGetDoNotCrowdEachOtherOut(int shards, int keyBytes, boolean inFiles) {
    List<ByteString> splits =
        IntStream.range(1, shards).mapToObj(i -> bytes(Character.toString('a' + i))).toList();
    ShardMap map = ShardMap.initial(cluster.map.clusterId(), cluster.map.nodes(), splits);
    BatchGetRequest.Builder request = BatchGetRequest.newBuilder();
    for (Shard shard : map.shards()) {
      String key = (shard.start().toStringUtf8() + "a".repeat(keyBytes)).substring(0, keyBytes);
      FakeShard local = cluster.shards.computeIfAbsent(shard.shardId(), FakeShard::new);
      local.leader = "n1";
      local.engine.put(key, "v".repeat(60));
      local.engine.inFiles = inFiles;
      node.replicas.add(local.on("n1"));
      request.mergeFrom(batch(key, 65_536 / shards).build());
    }
    node.maps.update(new ShardMap(3, map.clusterId(), map.meta(), map.shards(), map.nodes()));

    assertThat(node.kv().batchGet(request.build()).getValuesList())
        .hasSize(65_536)
        .allMatch(value -> value.getValue().size() == 60);
  }

  @Test
  void theRequestsWithMostItemsAreServed() {
    WriteRequest write =
        WriteRequest.newBuilder()
            .addAllMutations(
                Collections.nCopies(Limits.DEFAULT.batchBytes() / 18, Requests.put("a", "1")))
            .build();

    assertThat(node.kv().write(write).getApplied()).isTrue();
    until(() -> connections.calls().used() == 0);
    assertThat(node.kv().batchGet(batch("a", 65_535).addKeys(bytes("z")).build()).getValuesCount())
        .isEqualTo(65_536);
  }

  @Test
  void aMessageOfMillionsOfItemsIsNotDecoded() throws Exception {
    BatchGetRequest keys = batch("a", 1_000_000).build();
    TestStream stream = node.stream();

    StreamReply reply = stream.call(StreamCall.newBuilder().setCallId(7).setBatchGet(keys).build());

    assertThat(reply.getCallId()).isEqualTo(7);
    assertThat(reply.getError().getMessage()).contains("too many items", "clients.call-bytes");
    assertThat(stream.call(getCall(8, "a")).getGet().getFound()).isTrue();
    assertThat(errorOf(() -> node.kv().withCompression("gzip").batchGet(keys)))
        .isEqualTo(reply.getError());

    stream.send(Collections.nCopies(1_000_000, StreamCall.getDefaultInstance()));
    assertThat(stream.next()).as("the end of the stream").isEmpty();
  }

  @Test
  void aPackedMessageIsRefusedAtTheLimitOfAMessage() throws Exception {
    ByteString zeros = ByteString.copyFrom(new byte[Limits.MESSAGE_BYTES + 1]);
    GetRequest get = GetRequest.newBuilder().setKey(zeros).build();
    StreamRequest calls = message(StreamCall.newBuilder().setGet(get).build(), 1);

    for (Status end :
        List.of(
            endOfPacked(KvGrpc.getGetMethod(), get),
            endOfPacked(KvGrpc.getStreamMethod(), calls))) {
      assertThat(end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(end.getDescription()).contains("exceeds maximum size " + Limits.MESSAGE_BYTES);
    }
    assertThat(node.kv().get(get("a")).getFound()).isTrue();
  }

  @Test
  void aMessageThatIsNoProtobufIsToldSo() throws Exception {
    MethodDescriptor<GetRequest, GetResponse> get = KvGrpc.getGetMethod();
    var garbage =
        new MethodDescriptor.Marshaller<GetRequest>() {
          @Override
          public InputStream stream(GetRequest request) {
            return new ByteArrayInputStream(new byte[] {-1, -1});
          }

          @Override
          public GetRequest parse(InputStream message) {
            return get.parseRequest(message);
          }
        };

    Status end = endOfPacked(get.toBuilder().setRequestMarshaller(garbage).build(), get("a"));

    assertThat(end.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(end.getDescription()).contains("no valid protobuf");
  }

  private <Q, R> Status endOfPacked(MethodDescriptor<Q, R> method, Q request) throws Exception {
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<Q, R> call =
        connect("test").newCall(method, CallOptions.DEFAULT.withCompression("gzip"));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    return end.get();
  }

  @Test
  void aFloodOfErrorsEndsItsConnection() {
    sendWithoutReading(
        connect("test"),
        KvGrpc.getStreamMethod(),
        message(StreamCall.getDefaultInstance(), 400_000));

    until(() -> connections.evicted() == 1);
    assertThat(node.kv().get(get("a")).getFound()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"big", "remote"})
  void repliesThatAreNotReadLeaveRoomForOthers(String key) {
    ManagedChannel greedy = connect("test");
    until(() -> {
      sendWithoutReading(greedy, KvGrpc.getGetMethod(), get(key));
      sendWithoutReading(greedy, KvGrpc.getScanMethod(), Requests.scan(key, ""));
      sendWithoutReading(greedy, KvGrpc.getStreamMethod(), message(getCall(1, key), 20));
      return connections.calls().refused() > 0;
    });
    until(() -> node.services.callsInFlight() == 0 && connections.calls().used() < 24 << 20);

    assertThat(node.kv().get(get("big")).getValue().size()).isEqualTo(LARGEST.length());
  }

  @Test
  void aBurstOfLargeGetsIsRefusedWithoutReadingEachValue() throws Exception {
    TestStream stream = node.stream();

    stream.send(Collections.nCopies(1000, getCall(1, "big")));

    assertThat(stream.next(1000)).anyMatch(StreamReply::hasGet);
    assertThat(connections.calls().refused()).isLessThan(10);
  }

  @Test
  void stalledReadersAreEvictedWhenOthersNeedTheirMemory() throws Exception {
    List<ManagedChannel> stalled = Stream.generate(() -> connect("test")).limit(16).toList();
    TestStream other = node.stream();
    until(() -> {
      stalled.forEach(channel -> sendWithoutReading(channel, KvGrpc.getGetMethod(), get("big")));
      return connections.evicted() > 0;
    });

    assertThat(other.call(getCall(1, "a")).getGet().getFound()).isTrue();
    until(() -> other.call(getCall(2, "big")).hasGet());
  }

  @Test
  void unfinishedRequestsAreReservedAndRefusedWithAnError() throws Exception {
    ManagedChannel greedy = connect("test");
    CompletableFuture<ErrorDetail> refusal = new CompletableFuture<>();
    WriteRequest write = Requests.write("b", LARGEST);
    for (int i = 0; i < 12; i++) {
      ClientCall<WriteRequest, WriteResponse> call =
          greedy.newCall(
              KvGrpc.getWriteMethod().toBuilder()
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .build(),
              CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              refusal.complete(KvErrors.fromStatus(status.asException(trailers)));
            }
          },
          new Metadata());
      call.sendMessage(write);
    }

    ErrorDetail error = refusal.get(TestCluster.TIMEOUT_SECONDS, TimeUnit.SECONDS);

    assertThat(error.getReason()).isEqualTo(Reason.OVERLOADED);
    assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
    assertThat(error.getMessage()).contains("clients.receive-bytes");
    assertThat(node.kv().write(write).getApplied()).isTrue();
  }

  @Test
  void aFullQueueStillTakesTheReadOfAnotherConnection() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.shard(2).engine.inFiles = true;
    cluster.shard(2).engine.readGate = gate;
    TestStream greedy = new TestStream(KvGrpc.newStub(connect("test")));
    until(() -> {
      greedy.send(Collections.nCopies(50, getCall(1, "a")));
      greedy.next();
      return cluster.shard(2).engine.fileReads.get() == 2 && node.services.callsInFlight() >= 34;
    });
    TestStream other = node.stream();

    other.send(getCall(1, "a"), getCall(2, ""));
    assertThat(other.next(1).get(0).getCallId()).isEqualTo(2);
    gate.countDown();

    assertThat(other.next(1).get(0).getGet().getFound()).isTrue();
  }

  @Test
  void beyondTheLimitOnlyNodesOperatorsAndBulkLinksConnect() throws Exception {
    assertThat(node.kv().get(get("a")).getFound()).isTrue();
    List<ErrorDetail> refusals = new ArrayList<>();
    for (int i = 0; i < TestCluster.CLIENTS.connections(); i++) {
      try {
        KvGrpc.newBlockingStub(connect("test")).get(get("a"));
      } catch (StatusRuntimeException e) {
        refusals.add(KvErrors.fromStatus(e));
      }
    }

    // The other node may have a place too.
    assertThat(refusals).hasSizeBetween(1, 2);
    assertThat(refusals.get(0).getMessage()).contains("32 connections", "clients.max-connections");
    assertThat(node.kv().get(get("a")).getFound()).isTrue();
    assertThat(
            KvGrpc.newBlockingStub(connect(ClientConnections.NODE_AGENT)).get(get("a")).getFound())
        .isTrue();
    TestStream bulk = new TestStream(KvGrpc.newStub(connect("test")));
    assertThat(bulk.call(Requests.writeCall(1, "b", LARGEST)).getWrite().getApplied()).isTrue();
    AdminGrpc.newBlockingStub(connect("test")).getShardMap(GetShardMapRequest.getDefaultInstance());

    closeClients();
    until(() -> connections.open() <= 2);
    assertThat(KvGrpc.newBlockingStub(connect("test")).get(get("a")).getFound()).isTrue();
  }

  @Test
  void socketsThatNeverSpeakAreLimitedToo() throws Exception {
    int most = TestCluster.CLIENTS.connections() + TestCluster.CLIENTS.spareConnections();
    for (int i = 0; i < most + 10; i++) {
      clients.add(new Socket(InetAddress.getLoopbackAddress(), node.endpoint.port()));
    }

    until(() -> connections.refused() >= 10);
    assertThat(connections.open()).isLessThanOrEqualTo(most);
  }

  private ManagedChannel connect(String agent) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", node.endpoint.port())
            .usePlaintext()
            .userAgent(agent)
            .flowControlWindow(64 << 10)
            .build();
    clients.add(channel::shutdownNow);
    return channel;
  }

  private void closeClients() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
  }

  private static <Q, R> void sendWithoutReading(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(request);
    call.halfClose();
  }

  private static StreamRequest message(StreamCall call, int times) {
    return StreamRequest.newBuilder().addAllCalls(Collections.nCopies(times, call)).build();
  }

  private static BatchGetRequest.Builder batch(String key, int times) {
    return BatchGetRequest.newBuilder().addAllKeys(Collections.nCopies(times, bytes(key)));
  }

  private static void until(Callable<Boolean> condition) {
    await().pollDelay(Duration.ZERO).until(condition);
  }
}
