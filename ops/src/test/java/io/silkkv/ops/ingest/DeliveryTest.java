package io.silkkv.ops.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.CommitTableResponse.Outcome;
import io.silkkv.v1.IngestTable;
import io.silkkv.v1.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final Nodes nodes = new Nodes();
  private final Piece piece =
      new Piece(
          new UUID(1, 2),
          new KeyRange(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("z")),
          false,
          new Piece.Table(Path.of("table"), IngestTable.getDefaultInstance(), 0));
  private final Delivery delivery = new Delivery(nodes, piece, 0);

  @Test
  void aBusyReplicaIsWaitedForAndADeadOneIsNot() throws Exception {
    nodes.dead = "n3";
    nodes.refusals.put("n2", Reason.OVERLOADED);
    nodes.answers.add(() -> Outcome.APPLIED);
    assertThat(delivery.run(Duration.ZERO)).isEqualTo(Delivery.End.APPLIED);
    assertThat(nodes.staged).containsExactly("n1", "n2");
    assertThat(nodes.commits.get(0).getHolderPeerIdsList()).containsOnly("n1", "n2");
  }

  @Test
  void aFullDiskIsNamedAndTheOtherCopiesAreFreed() {
    nodes.refusals.put("n2", Reason.DISK_FULL);
    assertThatThrownBy(() -> delivery.run(Duration.ZERO))
        .hasMessageContaining("node n2: DISK_FULL");
    assertThat(nodes.staged).isEmpty();
    assertThat(nodes.commits).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"APPLIED", "SPLIT"})
  void afterALostAnswerTheShardDecidesWhetherToCutAgain(String end) throws Exception {
    nodes.answers.add(() -> {
      nodes.splits.add(ByteString.copyFromUtf8("m"));
      throw Status.UNAVAILABLE.asRuntimeException();
    });
    nodes.answers.add(() -> Outcome.valueOf(end));
    assertThat(delivery.run(LONG)).hasToString(end);
    assertThat(nodes.commits).hasSize(2).containsOnly(nodes.commits.get(0));
    assertThat(nodes.staged).hasSize(end.equals("SPLIT") ? 0 : 3);
  }

  @Test
  void aFloorThatASplitHasOvertakenIsCutOnceTheMapShowsIt() throws Exception {
    nodes.end = ByteString.copyFromUtf8("m");
    nodes.answers.add(() -> Outcome.APPLIED);
    nodes.answers.add(() -> {
      nodes.splits.add(nodes.end);
      return Outcome.APPLIED;
    });
    nodes.answers.add(() -> Outcome.APPLIED);
    var floor = new Delivery(nodes, new Piece(piece.id(), piece.range(), false, null), 7);

    assertThat(floor.run(LONG)).isEqualTo(Delivery.End.SPLIT);
    assertThat(nodes.commits).noneMatch(CommitTableRequest::hasClear);
  }

  @Test
  void whenTheLeaderHasLostTheTableAllAreAskedAgain() throws Exception {
    nodes.answers.add(() -> Outcome.NOT_STAGED);
    nodes.answers.add(() -> Outcome.APPLIED);
    assertThat(delivery.run(LONG)).isEqualTo(Delivery.End.APPLIED);
    assertThat(nodes.staged).containsExactly("n1", "n2", "n3", "n1", "n2", "n3");
  }

  private static final class Nodes implements IngestCalls {
    private final List<ByteString> splits = new ArrayList<>();
    private final Map<String, Reason> refusals = new HashMap<>();
    private final Queue<Supplier<Outcome>> answers = new ArrayDeque<>();
    private final List<String> staged = new ArrayList<>();
    private final List<CommitTableRequest> commits = new ArrayList<>();
    private String dead = "";
    private ByteString end = ByteString.EMPTY;

    @Override
    public ClusterMap map() {
      List<NodeInfo> all =
          Stream.of("n1", "n2", "n3")
              .map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3"))
              .toList();
      return new ClusterMap(ShardMap.initial(new UUID(1, 1), all, splits), Map.of(2L, "n1"));
    }

    @Override
    public Future<String> upload(NodeInfo node, UUID id, Piece.Table table) {
      Reason refusal =
          node.nodeId().equals(dead) ? Reason.UNAVAILABLE : refusals.remove(node.nodeId());
      if (refusal != null) {
        return CompletableFuture.failedFuture(
            KvErrors.toStatus(KvErrors.refused(refusal, refusal.name())));
      }
      staged.add(node.nodeId());
      return CompletableFuture.completedFuture(node.peerId());
    }

    @Override
    public CommitTableResponse commit(NodeInfo leader, CommitTableRequest request) {
      commits.add(request);
      return CommitTableResponse.newBuilder()
          .setOutcome(answers.remove().get())
          .setEnd(end)
          .build();
    }

    @Override
    public void discard(NodeInfo node, UUID id, Piece.Table table) {
      staged.remove(node.nodeId());
    }
  }
}
