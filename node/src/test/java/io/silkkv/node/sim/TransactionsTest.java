package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.latency.LatencyHistogram;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Entry;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The request path of transactions, on three simulated nodes. Keys from a and z never share a
 * shard.
 */
class TransactionsTest extends TransactionFixture {
  private static final TransactionAttempt ABANDONED = new TransactionAttempt(1, 1, 1);
  private static final List<PartSpan> SPANS = List.of(span("a"), span("z"));
  private static final Duration HALF_A_SECOND = Duration.ofMillis(500);

  @Test
  void aCommitHasOneOutcomeHoweverOftenAndWhereverItIsSent() {
    WriteRequest.Builder request =
        write(add("z", 1), add("a", 2), add("z", 3)).setSession(session(1));
    List<CompletableFuture<StreamReply>> copies =
        Stream.generate(() -> send(commit(request))).limit(4).toList();
    for (var copy : copies) {
      assertThat(await(copy).getWrite().getCountersList()).containsExactly(1L, 2L, 4L);
    }
    assertThat(snapshot("z", "b", "a")).containsExactly("4", "", "2");

    WriteRequest.Builder guarded =
        write(put("a", "x"))
            .addConditions(absent("b"))
            .addConditions(absent("z"))
            .setSession(session(2));
    WriteResponse failed = call(commit(guarded)).getWrite();
    assertThat(failed.getFailedCondition()).isEqualTo(1);
    call(
        StreamCall.newBuilder()
            .setWrite(
                write(
                    Mutation.newBuilder()
                        .setDelete(Mutation.Delete.newBuilder().setKey(bytes("z"))))));
    assertThat(call(commit(guarded)).getWrite()).isEqualTo(failed);
    assertThat(snapshot("a")).containsExactly("2");
    assertThat(call(commit(guarded.clearMutations())).getWrite().getApplied())
        .as("conditions alone, whose session is ignored")
        .isTrue();
  }

  @Test
  void aCommitThatIsRefusedNamesItsFaultAndChangesNothing() {
    call(commit(write(put("z", "text"))));
    WriteRequest.Builder many = write();
    IntStream.rangeClosed(0, Limits.TRANSACTION_ITEMS)
        .forEach(i -> many.addMutations(put("a" + i, "")));
    String third = "x".repeat(Limits.TRANSACTION_BYTES / 3);

    assertRefused(commit(write(put("a", "1"), add("z", 1))), Reason.NOT_A_NUMBER, "mutations[1]");
    assertRefused(commit(write()), Reason.INVALID_ARGUMENT, "mutations");
    assertRefused(commit(many), Reason.BATCH_TOO_LARGE, "mutations");
    assertRefused(
        commit(write(put("a", third), put("b", third), put("c", third))),
        Reason.BATCH_TOO_LARGE,
        "mutations");
    assertRefused(
        commit(
            write(Mutation.newBuilder().setDeleteRange(Mutation.DeleteRange.getDefaultInstance()))),
        Reason.INVALID_ARGUMENT,
        "mutations[0].delete_range.start");
    assertRefused(
        StreamCall.newBuilder().setPart(PartRequest.newBuilder().setStep(bytes("junk"))),
        Reason.INVALID_ARGUMENT,
        "step");
    assertThat(snapshot("a", "z")).containsExactly("", "text");
  }

  @Test
  void everyKindOfReadSeesACommitWhoseCoordinatorDiedAfterTheVotes() {
    prepareAll();
    long voted = world.now();

    var leader = send(get("a", ReadMode.READ_LEADER));
    var follower = send(get("z", ReadMode.READ_ANY_REPLICA));
    var batch = send(StreamCall.newBuilder().setBatchGet(keys("a", "z")));
    var scan = send(StreamCall.newBuilder().setScan(ScanRequest.newBuilder().setStart(bytes("z"))));
    var after =
        send(StreamCall.newBuilder().setWrite(write(put("b", "")).addConditions(absent("a"))));

    assertThat(world.runUntil(() -> lockedKeys() == 0, Duration.ofSeconds(5))).isTrue();
    assertThat(world.since(voted)).isLessThan(HALF_A_SECOND);
    assertThat(await(leader).getGet().getFound()).isTrue();
    assertThat(await(follower).getGet().getFound()).isTrue();
    assertThat(await(batch).getBatchGet().getValuesList())
        .hasSize(2)
        .allMatch(GetResponse::getFound);
    assertThat(await(scan).getScan().getEntriesList())
        .extracting(Entry::getKey)
        .containsExactly(bytes("z"));
    assertThat(await(after).getWrite().getFoundVersion()).isPositive();
    assertThat(
            cluster.running().stream()
                .mapToLong(up ->
                    up.core()
                        .data()
                        .counters()
                        .waits()
                        .times(CallKind.SHORT_READ)
                        .getOrDefault(Stage.LOCK, LatencyHistogram.Counts.NONE)
                        .count())
                .sum())
        .isPositive();
  }

  @Test
  void anAttemptThatLacksAVoteIsAbortedAndItsLatePartRefused() {
    assertThat(await(prepare(0))).isInstanceOf(CommandResult.Prepared.class);

    assertThat(call(commit(write(add("a", 1), add("y", 1)))).getWrite().getCountersList())
        .containsExactly(1L, 1L);

    assertThat(await(prepare(1))).isInstanceOf(CommandResult.Refused.class);
    assertThat(snapshot("a", "z")).containsExactly("1", "");
  }

  @Test
  void votesOutliveAPowerCutOfAllNodes() {
    prepareAll();
    cluster.nodes.forEach(node -> node.stop(true, Duration.ZERO));
    world.run(Duration.ofSeconds(20));

    assertThat(snapshot("a", "z")).containsExactly("voted", "voted");
  }

  private void fillDisks() {
    cluster.nodes.forEach(node -> node.fill(SimulatedMount.DATA, SimulatedNode.IN_RESERVE));
    // Until each node has polled its free space.
    world.run(Duration.ofMillis(150));
  }

  @Test
  void fullDisksRefuseNewCommitsButLetOldOnesEnd() {
    prepareAll();
    fillDisks();

    assertThat(snapshot("a", "z")).containsExactly("voted", "voted");
    assertRefused(commit(write(put("a", "1"), put("z", "1"))), Reason.DISK_FULL, "");
  }

  @Test
  void fullDisksTakeTouchesOfSmallValuesOnly() {
    call(commit(write(put("a", "x".repeat(4096)), put("y", ""), put("z", "x".repeat(4097)))));
    fillDisks();

    assertThat(call(StreamCall.newBuilder().setWrite(write(touch("a")))).getWrite().getApplied())
        .isTrue();
    assertThat(call(commit(write(touch("a"), touch("y")))).getWrite().getApplied()).isTrue();
    assertRefused(StreamCall.newBuilder().setWrite(write(touch("z"))), Reason.DISK_FULL, "");
    assertRefused(commit(write(touch("a"), touch("z"))), Reason.DISK_FULL, "");
    assertRefused(commit(write(touch("a"), put("b", ""))), Reason.DISK_FULL, "");
  }

  @Test
  void callersWhoCannotWaitForALockHearThatNothingChanged() {
    prepareAll();
    RequestHeader.Builder hurry = RequestHeader.newBuilder().setTimeoutMillis(120);

    var commit = send(commit(write(put("a", "1"), put("z", "1")).setHeader(hurry)));
    var write = send(StreamCall.newBuilder().setWrite(write(put("a", "2")).setHeader(hurry)));

    assertThat(await(commit).getError().getReason())
        .isIn(Reason.CONFLICT, Reason.DEADLINE_EXCEEDED);
    assertThat(await(write).getError().getReason()).isEqualTo(Reason.DEADLINE_EXCEEDED);
    assertThat(snapshot("a", "z")).containsExactly("voted", "voted");
  }

  @Test
  void aWatchBeginsAfterTheCommitsThatWereOnlyVotesWhenItOpened() {
    prepareAll();
    List<WatchUpdate> updates = new ArrayList<>();
    stream(
        WatchGrpc.getStreamMethod(),
        WatchRequest.newBuilder()
            .setOpen(WatchCursor.newBuilder().setPrefix(true))
            .setCreditBytes(1 << 20)
            .build(),
        response -> updates.addAll(response.getUpdatesList()));
    assertThat(world.runUntil(() -> !updates.isEmpty(), Duration.ofSeconds(5))).isTrue();

    call(commit(write(put("b", "1"), put("y", "1"))));
    world.run(Duration.ofSeconds(3));

    assertThat(updates)
        .flatExtracting(WatchUpdate::getChangesList)
        .extracting(WatchChange::getKey)
        .containsExactlyInAnyOrder(bytes("b"), bytes("y"));
  }

  @Test
  void nobodyStarvesOnHotKeysWhileTheirShardSplitsAndMerges() {
    List<String> accounts = List.of("a", "c", "y", "z");
    List<List<StreamReply>> clients = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      clients.add(
          repeat(() ->
              commit(
                  write(
                      add(world.any(accounts), -1),
                      add("a", 0),
                      add(world.any(accounts), 1),
                      add("c", 0)))));
    }
    clients.add(repeat(() -> StreamCall.newBuilder().setWrite(write(add("a", 0)))));
    List<StreamReply> snapshots =
        repeat(() -> StreamCall.newBuilder().setSnapshotGet(keys("a", "c", "y", "z")));
    clients.add(snapshots);

    long left = cluster.map().find(bytes("a")).shardId();
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(left).setAt(bytes("b")).build(),
        answer -> {});
    assertThat(
            world.runUntil(
                () -> cluster.map().find(bytes("c")).shardId() != left, Duration.ofSeconds(30)))
        .isTrue();
    cluster.call(
        cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(),
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder()
            .setLeftShardId(left)
            .setRightShardId(cluster.map().find(bytes("c")).shardId())
            .build(),
        answer -> {});
    assertThat(
            world.runUntil(
                () ->
                    cluster.map().byId(left) == null
                        && clients.stream()
                            .allMatch(replies ->
                                replies.stream().filter(reply -> !reply.hasError()).count() >= 30),
                Duration.ofSeconds(30)))
        .isTrue();
    repeating = false;

    assertThat(snapshots)
        .allSatisfy(reply ->
            assertThat(
                    values(reply).stream()
                        .mapToLong(value -> value.isEmpty() ? 0 : Long.parseLong(value))
                        .sum())
                .isZero());
  }

  /** Plays a coordinator that dies with all votes in hand. */
  private void prepareAll() {
    for (var vote : List.of(prepare(0), prepare(1))) {
      assertThat(await(vote)).isInstanceOf(CommandResult.Prepared.class);
    }
  }

  private CompletableFuture<CommandResult> prepare(int part) {
    return prepare(ABANDONED, SPANS, part);
  }
}
