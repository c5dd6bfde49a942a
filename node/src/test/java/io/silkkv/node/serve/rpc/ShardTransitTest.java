package io.silkkv.node.serve.rpc;

import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.errorOf;
import static io.silkkv.node.serve.rpc.Requests.get;
import static io.silkkv.node.serve.rpc.Requests.header;
import static io.silkkv.node.serve.rpc.Requests.scan;
import static io.silkkv.node.serve.rpc.Requests.scanCall;
import static io.silkkv.node.serve.rpc.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.raftsm.Refusals;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.router.Handovers;
import io.silkkv.router.Merging;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls without retries of their own, while shards are split, merged and handed over. */
class ShardTransitTest {
  private TestCluster cluster;
  private TestCluster.Node node;
  private FakeShard parent;
  private ShardMap map;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.of(2);
    node = cluster.node(1);
    parent = cluster.shard(2);
    store(cluster.map);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aWriteThatASplitOvertakesReachesTheChildBeforeTheMapIsDone() {
    FakeShard child = planSplit();
    parent.proposals =
        command -> {
          divide(child);
          return CompletableFuture.completedFuture(new CommandResult.Moved());
        };
    assertThat(cluster.node(2).kv().write(write("g", "1")).getApplied()).isTrue();
    assertThat(child.engine.applied().sequence()).isOne();

    parent.engine.put("a", "1");
    assertThat(keys(scan("", ""))).containsExactly("a", "g");
    assertThat(keys(scan("", "").toBuilder().setReverse(true).build())).containsExactly("g", "a");
  }

  @Test
  void aBatchGetThatASplitOvertakesIsCutAgain() throws Exception {
    FakeShard child = planSplit();
    parent.engine.put("a", "left");
    parent.engine.put("g", "outdated");
    child.engine.put("g", "right");
    cluster.shard(3).engine.put("z", "other");
    parent.lease = false;
    parent.barrier = new CompletableFuture<>();
    BatchGetRequest batch =
        BatchGetRequest.newBuilder()
            .addAllKeys(List.of(bytes("g"), bytes("z"), bytes("a")))
            .build();
    var reply = CompletableFuture.supplyAsync(() -> node.kv().batchGet(batch));
    Awaitility.await().until(() -> parent.barrier.getNumberOfDependents() > 0);
    divide(child);
    parent.barrier.complete(null);

    assertThat(reply.get().getValuesList())
        .extracting(value -> value.getValue().toStringUtf8())
        .containsExactly("right", "other", "left");
  }

  @Test
  void aRefusalInEitherHalfOfASplitHealsTheCallersMap() {
    divide(planSplit());
    for (String key : List.of("a", "g")) {
      assertThat(healed(key, Reason.STALE_EPOCH).shards())
          .isEqualTo(Splitting.done(map, 2).shards());
    }
  }

  @Test
  void aMergedShardServesBeforeTheMapIsDoneAndAViewOutlivesItsShard() throws Exception {
    divide(planSplit());
    store(Merging.plan(Splitting.done(map, 2), 2, 4));
    parent.engine.put("a", "1");
    parent.engine.put("b", "old");
    TestStream stream = node.stream();
    ScanPage first =
        stream
            .call(scanCall(1, scan("", "").toBuilder().setPin(true).setPageBytes(1).build()))
            .getScan();
    FakeShard merged = new FakeShard(5, parent);
    parent.proposals =
        command -> {
          node.replicas.remove(2);
          node.replicas.remove(4);
          node.replicas.add(merged.on("n1"));
          return notReady();
        };

    assertThat(node.kv().write(write("b", "new")).getApplied()).isTrue();
    assertThat(node.kv().get(get("b")).getValue()).isEqualTo(bytes("new"));
    assertThat(healed("g", Reason.SHARD_NOT_FOUND).find(bytes("a")).shardId()).isEqualTo(5);
    ScanPage second =
        stream
            .call(scanCall(2, scan("b", "m").toBuilder().setView(first.getView()).build()))
            .getScan();
    assertThat(second.getEntries(0).getValue()).isEqualTo(bytes("old"));
    assertThat(second.getResumeKey()).isEqualTo(bytes("f"));
  }

  @Test
  void aWriteFollowsItsShardToTheLeaderOfAnotherGroup() {
    store(Handovers.plan(map, 2, 3));
    FakeShard adopted = new FakeShard(2, cluster.shard(3));
    parent.proposals =
        command -> {
          cluster.nodes.forEach(each -> each.replicas.add(adopted.on(each.nodeId)));
          return notReady();
        };
    assertThat(node.kv().write(write("a", "1")).getApplied()).isTrue();
    assertThat(adopted.engine.applied().sequence()).isOne();
  }

  @Test
  void aWriteThatMayHaveBeenAppliedIsNotProposedAgain() {
    store(Handovers.plan(map, 2, 3));
    AtomicInteger proposed = new AtomicInteger();
    parent.proposals =
        command -> {
          proposed.incrementAndGet();
          return CompletableFuture.failedFuture(Refusals.unknownOutcome());
        };
    assertThat(errorOf(() -> node.kv().write(write("a", "1"))).getApplied())
        .isEqualTo(Applied.MAYBE);
    assertThat(proposed).hasValue(1);
  }

  @Test
  void aLeaderWithoutTheShardAsksTheCallerToComeBack() {
    node.replicas.remove(2);
    node.replicas.add(parent.groupOn("n1"));
    ErrorDetail error = errorOf(() -> cluster.node(2).kv().write(write("a", "1")));
    assertThat(error.getReason()).isEqualTo(Reason.NO_LEADER);
    assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
  }

  private static CompletableFuture<CommandResult> notReady() {
    return CompletableFuture.failedFuture(Refusals.of(ProposalException.Reason.NOT_READY));
  }

  private FakeShard planSplit() {
    store(Splitting.plan(map, 2, bytes("f")));
    return new FakeShard(4, parent);
  }

  private void divide(FakeShard child) {
    parent.end = ByteStrings.slice(bytes("f"));
    node.replicas.add(child.on("n1"));
  }

  private void store(ShardMap next) {
    map = next;
    cluster.nodes.forEach(each -> each.maps.update(next));
  }

  /** The stored map, as a caller has it after a refused get. */
  private ShardMap healed(String key, Reason expected) {
    GetRequest request = get(key).toBuilder().setHeader(header(map.find(bytes(key)))).build();
    ErrorDetail error = errorOf(() -> node.kv().get(request));
    assertThat(error.getReason()).isEqualTo(expected);
    return map.withCurrent(error.getCurrentShardsList().stream().map(Shard::fromProto).toList());
  }

  private List<String> keys(ScanRequest request) {
    List<String> keys = new ArrayList<>();
    node.kv()
        .scan(request)
        .forEachRemaining(page ->
            page.getEntriesList().forEach(entry -> keys.add(entry.getKey().toStringUtf8())));
    return keys;
  }
}
