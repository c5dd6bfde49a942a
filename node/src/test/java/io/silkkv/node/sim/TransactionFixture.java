package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.Session;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A simulated cluster at rest, and the calls that tests of transactions send to it. */
abstract class TransactionFixture {
  @RegisterExtension final Seeded seeded = new Seeded();

  World world;
  SimulatedCluster cluster;
  private ProductLog log;
  boolean repeating = true;

  /** The nodes that get the calls. */
  List<SimulatedNode> contacts;

  Layout layout() {
    return Layout.of(world, 3, OptionalInt.empty());
  }

  /** Four shards that stay as they are, and whose engines keep up. The second group begins at m. */
  Layout twoGroupsOn(int nodes) {
    Layout any = Layout.of(world, nodes, OptionalInt.of(2));
    return Layout.manual(nodes, List.of("g", "m", "t"), 2, any.engine())
        .with(EngineOption.MEMTABLE_BYTES, "1MiB")
        .with(Setting.RAFT_UNFLUSHED_LOG_BYTES, "16MiB");
  }

  @BeforeEach
  void start() {
    world = new World(seeded.random().nextLong(), line -> {});
    log = new ProductLog(world, false);
    cluster = new SimulatedCluster(world, layout());
    contacts = cluster.nodes;
    Invariants invariants = new Invariants(cluster, List.of());
    do {
      world.run(Duration.ofSeconds(5));
    } while (world.findings().isEmpty() && invariants.unrest().isPresent());
    world.run(Duration.ofSeconds(5));
  }

  @AfterEach
  void nothingIsLeftBehind() {
    try {
      assertThat(world.runUntil(() -> intents() == 0, Duration.ofSeconds(5))).isTrue();
      assertThat(world.findings()).isEmpty();
    } finally {
      log.close();
    }
  }

  List<StreamReply> repeat(Supplier<StreamCall.Builder> calls) {
    List<StreamReply> replies = new ArrayList<>();
    repeat(calls, replies);
    return replies;
  }

  void repeat(Supplier<StreamCall.Builder> calls, List<StreamReply> replies) {
    var _ =
        send(calls.get())
            .thenAccept(reply -> {
              replies.add(reply);
              if (repeating) {
                repeat(calls, replies);
              }
            });
  }

  /** Plays a coordinator that asks one part to put its key, and dies. */
  CompletableFuture<CommandResult> prepare(
      TransactionAttempt attempt, List<PartSpan> spans, int part) {
    return sendPart(
        vote(attempt, spans, part), write(put(spans.get(part).first().toUtf8(), "voted")));
  }

  static TransactionStep.Prepare vote(TransactionAttempt attempt, List<PartSpan> spans, int part) {
    return new TransactionStep.Prepare(
        attempt, spans, part, 0, List.of(), TransactionStep.Prepare.Mode.BUDGETED);
  }

  CompletableFuture<CommandResult> sendPart(TransactionStep step, WriteRequest.Builder write) {
    PartRequest.Builder request =
        PartRequest.newBuilder()
            .setStep(ByteString.copyFrom(StepCodec.encode(step)))
            .setWrite(write);
    return send(StreamCall.newBuilder().setPart(request))
        .thenApply(reply -> ResultCodec.decode(reply.getPart().getResult().toByteArray()));
  }

  /** Sends a {@code Write} that must be applied. */
  @CanIgnoreReturnValue
  WriteResponse applied(WriteRequest.Builder batch) {
    StreamReply reply = call(StreamCall.newBuilder().setWrite(batch));
    assertThat(reply.getWrite().getApplied()).as("%s", reply).isTrue();
    return reply.getWrite();
  }

  List<Long> versions(String... keys) {
    return call(StreamCall.newBuilder().setBatchGet(keys(keys)))
        .getBatchGet()
        .getValuesList()
        .stream()
        .map(GetResponse::getVersion)
        .toList();
  }

  void assertRefused(StreamCall.Builder call, Reason reason, String field) {
    assertThat(call(call).getError())
        .extracting(ErrorDetail::getReason, ErrorDetail::getField, ErrorDetail::getApplied)
        .containsExactly(reason, field, Applied.NEVER);
  }

  long intents() {
    return cluster.running().stream()
        .mapToLong(up -> up.core().replicas().withIntents().size())
        .sum();
  }

  long lockedKeys() {
    return cluster.running().stream()
        .mapToLong(up -> up.core().data().transactions().lockedKeys())
        .sum();
  }

  List<String> snapshot(String... keys) {
    return values(call(StreamCall.newBuilder().setSnapshotGet(keys(keys))));
  }

  static List<String> values(StreamReply reply) {
    return reply.getBatchGet().getValuesList().stream()
        .map(value -> value.getValue().toStringUtf8())
        .toList();
  }

  @CanIgnoreReturnValue
  StreamReply call(StreamCall.Builder call) {
    return await(send(call));
  }

  <T> T await(CompletableFuture<T> reply) {
    assertThat(world.runUntil(reply::isDone, Duration.ofSeconds(20)))
        .as("answered; %s", world.findings())
        .isTrue();
    return reply.join();
  }

  CompletableFuture<StreamReply> send(StreamCall.Builder call) {
    CompletableFuture<StreamReply> reply = new CompletableFuture<>();
    var stream =
        stream(
            KvGrpc.getStreamMethod(),
            StreamRequest.newBuilder().addCalls(call).build(),
            response -> reply.complete(response.getReplies(0)));
    stream.halfClose();
    return reply;
  }

  /** To any of the contacts. */
  @CanIgnoreReturnValue
  <Q, R> ClientCall<Q, R> stream(MethodDescriptor<Q, R> method, Q request, Consumer<R> reader) {
    ClientCall<Q, R> stream = cluster.to(world.any(contacts)).newCall(method, CallOptions.DEFAULT);
    stream.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            reader.accept(response);
          }
        },
        new Metadata());
    stream.request(Integer.MAX_VALUE);
    stream.sendMessage(request);
    return stream;
  }

  static StreamCall.Builder commit(WriteRequest.Builder request) {
    return StreamCall.newBuilder().setCommit(request);
  }

  static StreamCall.Builder get(String key, ReadMode mode) {
    return StreamCall.newBuilder()
        .setGet(
            GetRequest.newBuilder()
                .setKey(bytes(key))
                .setHeader(RequestHeader.newBuilder().setRead(mode)));
  }

  static BatchGetRequest.Builder keys(String... keys) {
    return BatchGetRequest.newBuilder()
        .addAllKeys(Stream.of(keys).map(TransactionFixture::bytes).toList());
  }

  static WriteRequest.Builder write(Mutation.Builder... mutations) {
    WriteRequest.Builder request = WriteRequest.newBuilder();
    Stream.of(mutations).forEach(request::addMutations);
    return request;
  }

  static Mutation.Builder put(String key, String value) {
    return Mutation.newBuilder()
        .setPut(Mutation.Put.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
  }

  static Mutation.Builder add(String key, long delta) {
    return Mutation.newBuilder()
        .setIncrement(Mutation.Increment.newBuilder().setKey(bytes(key)).setDelta(delta));
  }

  static Mutation.Builder touch(String key) {
    return Mutation.newBuilder()
        .setTouch(Mutation.Touch.newBuilder().setKey(bytes(key)).setTtlMillis(60_000));
  }

  /** An empty bound is none. */
  static Mutation.Builder deleteRange(String start, String end) {
    return Mutation.newBuilder()
        .setDeleteRange(
            Mutation.DeleteRange.newBuilder()
                .setStart(bytes(start))
                .setFromFirst(start.isEmpty())
                .setEnd(bytes(end))
                .setToLast(end.isEmpty()));
  }

  static Condition.Builder absent(String key) {
    return Condition.newBuilder().setKey(bytes(key)).setAbsent(true);
  }

  static Session.Builder session(long sequence) {
    return Session.newBuilder()
        .setClientId(bytes("sixteen bytes id"))
        .setSequence(sequence)
        .setAcknowledgedBelow(1);
  }

  static PartSpan span(String key) {
    return new PartSpan(Slice.utf8(key), Slice.utf8(key));
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
