package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.stub.BlockingClientCall;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WriteRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster that was killed with open intents, in shard states and in logs. Its two shards have one
 * replica each, and each votes while the other is down, so no node can finish a transaction. Stored
 * directories were written with it, so what it writes must not change.
 */
enum SampleIntents {
  LEVEL_SIX,
  /** Its intents name the values that they touch, and some transactions have a deciding vote. */
  LEVEL_SEVEN;

  private static final String DIRECTORY = "intents";
  private static final ClusterRequest CLUSTER = ClusterRequest.exactly(3, 23_400, 2);
  private static final String[] SETTINGS = {"cluster.groups=2", "placement.automatic=false"};
  private static final List<String> SHARDS = List.of("0/", "z/");
  private static final String LARGE = "touched".repeat(10_000);
  private static final String INCREMENT =
      """
      mutations { increment { key: "KEY/count" delta: 5 } }
      """;
  private static final String CHANGES =
      """
      mutations { put { key: "KEY/put" value: "new" } }
      mutations { touch { key: "KEY/touch" ttl_millis: 3000000000000 } }
      """;

  /**
   * The half ones lack the vote of the second shard, and so must abort. The decided ones are
   * committed in the second shard alone.
   */
  private enum Transaction {
    FLUSHED,
    FLUSHED_HALF,
    FLUSHED_DECIDED,
    LOGGED,
    LOGGED_HALF,
    LOGGED_DECIDED;

    boolean commits() {
      return this != FLUSHED_HALF && this != LOGGED_HALF;
    }

    boolean isDecided() {
      return this == FLUSHED_DECIDED || this == LOGGED_DECIDED;
    }

    /** A part that decides has all increments. */
    boolean counts(int part) {
      return part == 1 || !isDecided();
    }

    PartSpan span(String shard) {
      return new PartSpan(Slice.utf8(shard + this + "/count"), Slice.utf8(shard + this + "/touch"));
    }
  }

  private List<Transaction> transactions() {
    return Stream.of(Transaction.values())
        .filter(each -> this == LEVEL_SEVEN || !each.isDecided())
        .toList();
  }

  void write(Path root, Launcher build) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(root.resolve(DIRECTORY), CLUSTER, build, List.of(SETTINGS))) {
      for (Transaction transaction : transactions()) {
        SHARDS.forEach(shard -> cluster.client().put(shard + transaction + "/touch", LARGE));
      }
      removeReplicas(cluster, TestCluster.DATA_SHARD, "n2", "n3");
      removeReplicas(cluster, TestCluster.DATA_SHARD + 1, "n1", "n3");
      cluster.node("n2").kill();
      vote(cluster, "n1", 0);
      cluster.node("n1").kill();
      cluster.restart("n2");
      vote(cluster, "n2", 1);
      cluster.killAll();
    }
  }

  static void removeReplicas(TestCluster cluster, long shard, String... nodes) {
    for (String node : nodes) {
      Invocation.silkkv("shard", "remove-replica", shard, node, "--deadline=60", cluster)
          .ends(0, "");
    }
  }

  private void vote(TestCluster cluster, String node, int part) throws Exception {
    String address = cluster.local().spec().address(node);
    BlockingClientCall<StreamRequest, StreamResponse> stream =
        KvGrpc.newBlockingV2Stub(cluster.admin().channel(address)).withWaitForReady().stream();
    int lockedKeys = 0;
    for (Transaction transaction : transactions()) {
      if (transaction == Transaction.LOGGED) {
        cluster.admin().flush(address);
      }
      if (part == 0 || transaction.commits()) {
        PartRequest request = prepare(transaction, part);
        StreamCall.Builder call = StreamCall.newBuilder().setPart(request);
        stream.write(StreamRequest.newBuilder().addCalls(call).build());
        StreamReply reply = stream.read().getReplies(0);
        assertThat(reply.hasPart()).as("%s", reply).isTrue();
        lockedKeys += decides(transaction, part) ? 0 : request.getWrite().getMutationsCount();
      }
    }
    assertThat(cluster.metrics(node)).contains("silkkv_transactions_locked_keys " + lockedKeys);
  }

  private static boolean decides(Transaction transaction, int part) {
    return part == 1 && transaction.isDecided();
  }

  private PartRequest prepare(Transaction transaction, int part) throws Exception {
    List<PartSpan> spans = SHARDS.stream().map(transaction::span).toList();
    TransactionAttempt attempt = new TransactionAttempt(transaction.name().hashCode(), 1, 0);
    boolean decides = decides(transaction, part);
    boolean counts = transaction.counts(part);
    long counters = counts ? 1L << (decides ? 0 : part) : 0;
    Prepare step =
        new Prepare(
            attempt,
            spans,
            part,
            counters,
            List.of(),
            decides ? Prepare.Mode.DECIDING : Prepare.Mode.BUDGETED);
    String changes = counts ? INCREMENT + CHANGES : CHANGES;
    return PartRequest.newBuilder()
        .setStep(ByteString.copyFrom(StepCodec.encode(step)))
        .setWrite(
            TextFormat.parse(
                changes.replace("KEY", SHARDS.get(part) + transaction), WriteRequest.class))
        .build();
  }

  /** Starts the stored cluster, which must commit or abort each transaction in both shards. */
  void assertDecided(Path root) throws Exception {
    try (TestCluster cluster = TestCluster.inThisJvm(root.resolve(DIRECTORY), CLUSTER, SETTINGS)) {
      KvClient client = cluster.client();
      for (Transaction transaction : transactions()) {
        boolean commits = transaction.commits();
        for (String shard : SHARDS) {
          String key = shard + transaction;
          KvEntry touched = client.get(key + "/touch").orElseThrow();
          assertThat(touched.valueText()).as(key).isEqualTo(LARGE);
          assertThat(touched.timeLeft().isPresent()).as(key).isEqualTo(commits);
          assertThat(client.get(key + "/put").map(KvEntry::valueText))
              .as(key)
              .isEqualTo(commits ? Optional.of("new") : Optional.empty());
          boolean counted = commits && transaction.counts(SHARDS.indexOf(shard));
          assertThat(client.increment(key + "/count", 1)).as(key).isEqualTo(counted ? 6 : 1);
        }
      }
    }
  }
}
