package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.router.KeyText;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A group goes down in the middle of commits. Keys before m are on n1, n2 and n3; the others on n1,
 * n3 and n4.
 */
class StrandedLocksTest extends TransactionFixture {
  private static final RequestHeader TWO_SECONDS =
      RequestHeader.newBuilder().setTimeoutMillis(2000).build();
  private static final String DOWN = "shard 5 (on n1, n3, n4), which does not answer";

  @Override
  Layout layout() {
    return twoGroupsOn(4);
  }

  @AfterEach
  void theLocksEndWhenTheGroupIsBack() {
    cluster.nodes.forEach(SimulatedNode::heal);
    assertThat(world.runUntil(() -> intents() == 0, Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(2));
    assertThat(oldestLock()).isZero();
  }

  @Test
  void scansGetAsFarAsTheLockedKeyInBothDirections() {
    strand("c");

    for (boolean pin : List.of(false, true)) {
      assertThat(keysOf(page(scan().setPin(pin).setLimit(2)))).containsExactly("a", "b");
      assertThat(keysOf(page(scan().setPin(pin).setLimit(2).setReverse(true))))
          .containsExactly("e", "d");
    }
    ScanPage up = page(scan());
    ScanPage down = page(scan().setReverse(true));
    assertThat(keysOf(up)).containsExactly("a", "b");
    assertThat(keysOf(down)).containsExactly("e", "d");
    assertThat(up.getMore() && down.getMore()).isTrue();
    assertLockedOut(of(scan().setStart(up.getResumeKey())));
    assertLockedOut(of(scan().setReverse(true).setEnd(down.getResumeKey())));
    assertLockedOut(of(scan().setPin(true).setLimit(3)));
    assertLockedOut(of(scan().setPin(true)));
  }

  @Test
  void aLockedRangeStopsReadsAndWritesAtBothItsEnds() {
    strand("f");
    List<PartSpan> spans = List.of(PartSpan.before(Slice.utf8("b"), Slice.utf8("d")), span("z"));
    var step =
        new Prepare(
            new TransactionAttempt(1, 1000, 1), spans, 0, 0, List.of(), Prepare.Mode.BUDGETED);
    var range = Mutation.DeleteRange.newBuilder().setStart(bytes("b")).setEnd(bytes("d"));
    call(
        StreamCall.newBuilder()
            .setPart(
                PartRequest.newBuilder()
                    .setStep(ByteString.copyFrom(StepCodec.encode(step)))
                    .setWrite(write(Mutation.newBuilder().setDeleteRange(range)))));
    world.run(Duration.ofSeconds(15));

    assertThat(keysOf(page(scan()))).containsExactly("a");
    assertThat(keysOf(page(scan().setReverse(true)))).containsExactly("e", "d");
    for (StreamCall.Builder inside :
        List.of(
            of(scan().setStart(bytes("c"))),
            of(scan().setStart(bytes("c")).setEnd(bytes("d")).setReverse(true)),
            StreamCall.newBuilder().setWrite(write(put("c", "2")).setHeader(TWO_SECONDS)))) {
      assertThat(call(inside).getError().getMessage()).contains("locked", DOWN);
    }
    assertThat(call(commit(write(put("d", "2")))).getWrite().getApplied()).isTrue();
  }

  @Test
  void staleReadsPassOnlyTheLocksThatAreYoungerThanTheirBound() {
    strand("c");

    for (SimulatedNode node : List.copyOf(contacts)) {
      contacts = List.of(node);
      assertThat(keysOf(page(scan().setStart(bytes("c")).setHeader(stale(60)))))
          .containsExactly("c", "d", "e");
      assertLockedOut(of(scan().setStart(bytes("c")).setHeader(stale(10))));
    }
  }

  @Test
  void aRestartNeitherMakesALockYoungNorTakesItsAgeFromTheFollower() {
    strand("f");
    lock("c", 2);
    world.run(Duration.ofSeconds(30));
    SimulatedNode leader = cluster.leaderOf(2).orElseThrow();
    List<SimulatedNode> follower = contacts.stream().filter(node -> !node.equals(leader)).toList();
    leader.stop(false, Duration.ZERO);
    world.run(Duration.ofSeconds(20));

    contacts = List.of(leader);
    assertLockedOut(of(scan().setStart(bytes("c")).setHeader(stale(40))));
    contacts = follower;
    assertThat(keysOf(page(scan().setStart(bytes("c")).setHeader(stale(120)))))
        .containsExactly("c", "d", "e");
  }

  @Test
  void errorsNameTheKeyAndTheShardThatIsDown() {
    strand("c");

    assertThat(oldestLock()).isBetween(10L, 17L);
    var range = Mutation.DeleteRange.newBuilder().setStart(bytes("b")).setEnd(bytes("d"));
    var deletion = write(Mutation.newBuilder().setDeleteRange(range)).setHeader(TWO_SECONDS);
    assertThat(call(StreamCall.newBuilder().setWrite(deletion)).getError().getMessage())
        .as("for a caller who may lack the permission to read")
        .startsWith("a key in shard 2")
        .contains(DOWN);
    for (SimulatedNode node : List.copyOf(contacts)) {
      contacts = List.of(node);
      for (ReadMode mode : List.of(ReadMode.READ_LEADER, ReadMode.READ_ANY_REPLICA)) {
        StreamCall.Builder read = get("c", mode);
        // Over the default timeout, two clocks may drift apart by more than the leader's margin.
        read.getGetBuilder().getHeaderBuilder().mergeFrom(TWO_SECONDS);
        assertLockedOut(read);
      }
      assertLockedOut(
          StreamCall.newBuilder().setSnapshotGet(keys("h", "c").setHeader(TWO_SECONDS)));
      assertLockedOut(StreamCall.newBuilder().setWrite(write(put("c", "")).setHeader(TWO_SECONDS)));
      assertLockedOut(commit(write(put("h", ""), put("c", ""))));
      assertLockedOut(commit(write(put("h", ""), add("c", 1))));

      List<WatchUpdate> updates = new ArrayList<>();
      stream(
          WatchGrpc.getStreamMethod(),
          WatchRequest.newBuilder().setOpen(WatchCursor.newBuilder().setKey(bytes("c"))).build(),
          response -> updates.addAll(response.getUpdatesList()));
      assertThat(world.runUntil(() -> !updates.isEmpty(), Duration.ofSeconds(3))).isTrue();
      assertThat(updates.get(0).getError().getMessage()).contains(locked("c"), DOWN);
    }
  }

  @Test
  void callsThatNeedTheMissingShardOrALockedKeyHoldUpNoOthers() {
    strand("c");
    var waiting = send(StreamCall.newBuilder().setWrite(write(put("b", ""), put("c", ""))));
    var doomed = send(commit(write(put("b", ""), put("z", "")).setHeader(TWO_SECONDS)));

    assertThat(world.runUntil(() -> lockedKeys() > 1, Duration.ofSeconds(2))).isFalse();
    assertThat(await(doomed).getError().getApplied()).isEqualTo(Applied.NEVER);
    assertThat(await(doomed).getError().getMessage()).contains(DOWN);
    assertThat(call(commit(write(put("b", ""), put("h", "")))).getWrite().getApplied()).isTrue();
    assertThat(waiting).isNotDone();
  }

  @Test
  void aWriteThatWaitsBehindAHealthyNodeKeepsACertainOutcome() {
    strand("c");
    SimulatedNode leader = cluster.leaderOf(2).orElseThrow();
    contacts = contacts.stream().filter(node -> !node.equals(leader)).toList();
    var waiting =
        send(StreamCall.newBuilder().setWrite(write(put("c", "")).setHeader(TWO_SECONDS)));
    world.run(Duration.ofMillis(200));

    var old = leader.running().orElseThrow();
    String peer = cluster.map().node(contacts.get(0).name).peerId();
    old.host().run(() -> old.server().group(2).transferLeadership(peer).isDone());

    assertThat(await(waiting).getError().getApplied()).isEqualTo(Applied.NEVER);
  }

  @Test
  void strandedTransactionsDoNotKeepTheHealthyLogBusy() {
    strand("c");
    IntStream.range(2, 60).forEach(i -> lock("c" + i, i));
    world.run(Duration.ofSeconds(10));
    var replica = cluster.node("n1").running().orElseThrow().server().replica(2);
    long before = replica.appliedIndex();

    world.run(Duration.ofSeconds(20));

    assertThat(replica.appliedIndex() - before).isLessThan(30);
  }

  @Test
  void aNodeWithoutAReplicaGetsPastASilentLeader() {
    contacts = List.of(cluster.node("n2"));
    call(StreamCall.newBuilder().setWrite(write(put("z", "1"))));
    SimulatedNode silent = cluster.leaderOf(4).orElseThrow();
    silent.running().orElseThrow().host().pause(Duration.ofSeconds(20));

    List<StreamReply> replies =
        repeat(() -> StreamCall.newBuilder().setWrite(write(put("z", "2")).setHeader(TWO_SECONDS)));
    assertThat(
            world.runUntil(
                () ->
                    cluster.running().stream()
                        .anyMatch(up ->
                            !up.host().isPaused()
                                && up.server().replica(5) != null
                                && up.server().replica(5).hasMajority()),
                Duration.ofSeconds(15)))
        .isTrue();

    assertThat(
            world.runUntil(
                () -> replies.stream().anyMatch(StreamReply::hasWrite), Duration.ofSeconds(5)))
        .isTrue();
    repeating = false;
  }

  /** Leaves a key locked for 15 s, by a transaction whose other part is z. */
  private void strand(String key) {
    call(commit(write(put("a", "1"), put("b", "1"), put("c", "1"), put("d", "1"), put("e", "1"))));
    Stream.of("n3", "n4").forEach(name -> cluster.node(name).stop(false, Duration.ofHours(1)));
    contacts = cluster.nodes.subList(0, 2);
    world.run(Duration.ofSeconds(15));
    lock(key, 1);
    world.run(Duration.ofSeconds(15));
  }

  private void lock(String key, long attempt) {
    assertThat(
            await(prepare(new TransactionAttempt(1, attempt, 1), List.of(span(key), span("z")), 0)))
        .isInstanceOf(CommandResult.Prepared.class);
  }

  private void assertLockedOut(StreamCall.Builder call) {
    ErrorDetail error = call(call).getError();
    assertThat(error.getMessage()).contains(locked("c"), DOWN);
    assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
  }

  private static String locked(String key) {
    return "key " + KeyText.show(bytes(key)) + " in shard 2 has been locked";
  }

  private long oldestLock() {
    return cluster.running().stream()
        .mapToLong(up -> up.core().data().transactions().report().oldest().toSeconds())
        .max()
        .orElseThrow();
  }

  private ScanPage page(ScanRequest.Builder scan) {
    StreamReply reply = call(of(scan));
    assertThat(reply.getError().getMessage()).isEmpty();
    return reply.getScan();
  }

  private static ScanRequest.Builder scan() {
    return ScanRequest.newBuilder().setEnd(bytes("f")).setHeader(TWO_SECONDS);
  }

  private static StreamCall.Builder of(ScanRequest.Builder scan) {
    return StreamCall.newBuilder().setScan(scan);
  }

  private static RequestHeader.Builder stale(int seconds) {
    return TWO_SECONDS.toBuilder().setRead(ReadMode.READ_STALE).setMaxAgeMillis(seconds * 1000);
  }

  private static List<String> keysOf(ScanPage page) {
    return page.getEntriesList().stream().map(entry -> entry.getKey().toStringUtf8()).toList();
  }
}
