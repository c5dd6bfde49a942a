package io.silkkv.node.serve.rpc;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.errorOf;
import static io.silkkv.node.serve.rpc.Requests.get;
import static io.silkkv.node.serve.rpc.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.map.MemoryEngine;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WritePathTest {
  private static final CloseSession SESSION =
      CloseSession.newBuilder()
          .setClientId(ByteString.copyFrom(new byte[16]))
          .setKey(bytes("m"))
          .setSettled(true)
          .build();
  private static final WriteRequest CLOSE =
      WriteRequest.newBuilder().setCloseSession(SESSION).build();

  private final List<Command> proposed = new CopyOnWriteArrayList<>();
  private TestCluster cluster;
  private TestCluster.Node node;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.of(2);
    node = cluster.node(1);
    cluster.shard(3).proposals =
        command -> {
          proposed.add(command);
          return CompletableFuture.completedFuture(new CommandResult.Applied(0));
        };
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aCloseReachesTheLogAlsoWithAFullDisk() {
    cluster.node(2).noSpace = "full";
    assertThat(node.kv().write(CLOSE).getApplied()).isTrue();
    assertThat(proposed)
        .extracting(Command::close)
        .containsExactly(new SessionClose(new UUID(0, 0), true));
  }

  @Test
  void aCloseIsToldToComeBackWhileTheMapLacksTheOtherHalfOfASplit() {

    cluster.shard(3).end = Slice.utf8("t");
    assertThat(errorOf(() -> node.kv().write(CLOSE)).getReason()).isEqualTo(Reason.NO_LEADER);

    cluster.shard(2).end = Slice.utf8("m");
    WriteRequest first = CLOSE.toBuilder().setCloseSession(SESSION.toBuilder().clearKey()).build();
    assertThat(node.kv().write(first).getApplied()).isTrue();
  }

  @Test
  void aMalformedCloseIsRefused() {
    assertRefused(put().setCloseSession(SESSION), "close_session");
    assertRefused(
        CLOSE.toBuilder().setCloseSession(SESSION.toBuilder().clearClientId()),
        "close_session.client_id");
  }

  @Test
  void falseAndUnsetAlternativesAreRefused() throws Exception {
    assertRefused(put().addConditions(condition().setAbsent(false)), "conditions[0].absent");
    assertRefused(put().addConditions(condition().setPresent(false)), "conditions[0].present");
    assertRefused(put().addConditions(condition()), "conditions[0]");
    assertRefused(put().addMutations(Mutation.getDefaultInstance()), "mutations[1]");
    assertInvalid(node.stream().call(StreamCall.getDefaultInstance()).getError(), "call");
  }

  @Test
  void anUnknownReadModeIsRefusedByEveryRead() {
    RequestHeader header = RequestHeader.newBuilder().setReadValue(77).build();
    BatchGetRequest batch =
        BatchGetRequest.newBuilder()
            .setHeader(header)
            .addKeys(bytes("a"))
            .addKeys(bytes("z"))
            .build();
    ScanRequest scan = ScanRequest.newBuilder().setHeader(header).build();
    assertInvalid(
        errorOf(() -> node.kv().get(get("a").toBuilder().setHeader(header).build())),
        "header.read");
    assertInvalid(errorOf(() -> node.kv().scan(scan).next()), "header.read");
    assertInvalid(errorOf(() -> node.kv().batchGet(batch)), "header.read");
  }

  @Test
  void aConditionThatMemoryCannotAnswerIsReadBeforeTheProposal() {
    MemoryEngine engine = cluster.shard(3).engine;
    WriteRequest conditional = put().addConditions(condition().setAbsent(true)).build();
    assertThat(node.kv().write(conditional).getApplied()).isTrue();
    assertThat(engine.fileReads).hasValue(0);

    engine.inFiles = true;
    assertThat(node.kv().write(conditional).getApplied()).isTrue();
    assertThat(engine.fileReads).hasValue(1);

    engine.readFailure = new CorruptionException("7.sst", 16, "bad checksum");
    ErrorDetail error = errorOf(() -> node.kv().write(conditional));
    assertThat(error.getReason()).isEqualTo(Reason.DATA_CORRUPT);
    assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
    assertThat(cluster.node(2).corrupt).containsExactly(3L);
    assertThat(proposed).hasSize(2);
  }

  private static WriteRequest.Builder put() {
    return write("z", "1").toBuilder();
  }

  private static Condition.Builder condition() {
    return Condition.newBuilder().setKey(bytes("z"));
  }

  private void assertRefused(WriteRequest.Builder request, String field) {
    assertInvalid(errorOf(() -> node.kv().write(request.build())), field);
    assertThat(proposed).isEmpty();
  }

  private static void assertInvalid(ErrorDetail error, String field) {
    assertThat(error.getReason()).isEqualTo(Reason.INVALID_ARGUMENT);
    assertThat(error.getField()).isEqualTo(field);
  }
}
