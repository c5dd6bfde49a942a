package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Increments, max and min on simulated nodes. The keys a and z are in different groups. */
class CommutingChangesTest extends TransactionFixture {
  private static final TransactionAttempt ABANDONED = new TransactionAttempt(1, 1, 1);

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  private static StreamCall.Builder blind(Mutation.Builder... changes) {
    return commit(write(changes).setSkipCounters(true).setSkipVersions(true));
  }

  private static Mutation.Builder upTo(String key, long delta, long most) {
    return Mutation.newBuilder()
        .setBoundedIncrement(
            Mutation.BoundedIncrement.newBuilder()
                .setIncrement(add(key, delta).getIncrement())
                .setAtMost(most));
  }

  private static Mutation.Builder max(String key, long value) {
    return Mutation.newBuilder()
        .setMax(Mutation.Extreme.newBuilder().setKey(bytes(key)).setValue(value));
  }

  private static Mutation.Builder min(String key, long value) {
    return Mutation.newBuilder().setMin(max(key, value).getMax());
  }

  private long conflicts() {
    return cluster.running().stream()
        .mapToLong(up -> up.core().data().transactions().counts().conflicts().sum())
        .sum();
  }

  @Test
  void changesOfTheSameKeysInSeveralGroupsMeetNoLock() {
    var replies =
        IntStream.rangeClosed(1, 40)
            .mapToObj(i -> send(blind(add("a", 1), upTo("z", 2, 80), max("h", i), min("n", -i))))
            .toList();

    assertThat(replies).allMatch(reply -> await(reply).getWrite().getApplied());
    assertThat(conflicts()).isZero();
    assertThat(snapshot("a", "z", "h", "n")).containsExactly("40", "80", "40", "-40");
  }

  @Test
  void aBoundAdmitsExactlyWhatFitsAndNamesItsKey() {
    List<StreamReply> replies =
        Stream.generate(() -> send(blind(add("a", 1), upTo("z", 1, 10))))
            .limit(30)
            .toList()
            .stream()
            .map(this::await)
            .toList();

    assertThat(replies.stream().filter(StreamReply::hasError).map(StreamReply::getError))
        .hasSize(20)
        .allMatch(error ->
            error.getReason() == Reason.BOUND_EXCEEDED && error.getKey().equals(bytes("z")));
    assertThat(snapshot("a", "z")).containsExactly("10", "10");
  }

  @Test
  void aBoundWaitsForAChangeThatMayAbortInsteadOfRefusing() {
    var vote = vote(ABANDONED, List.of(span("a"), span("z")), 1);
    assertThat(await(sendPart(vote, write(add("z", 1)).setSkipCounters(true))))
        .isInstanceOf(CommandResult.Prepared.class);

    assertThat(call(blind(add("a", 1), upTo("z", 1, 1))).getWrite().getApplied()).isTrue();
    assertThat(snapshot("a", "z")).containsExactly("1", "1");
  }

  @Test
  void aBoundHasTheRoomThatAnAcknowledgedCommitHasMade() {
    applied(write(put("z", "1")));
    for (int i = 0; i < 10; i++) {
      assertThat(call(blind(add("a", -1), add("z", -1))).getWrite().getApplied()).isTrue();
      assertThat(call(blind(add("a", 1), upTo("z", 1, 1))).getWrite().getApplied()).isTrue();
    }
  }

  @Test
  void aReadHoldsLaterChangesBackAndSeesNoneBeforeAnEarlierOne() {
    var spans = List.of(span("a"), span("z"));
    var change = write(add("z", 1)).setSkipCounters(true);
    assertThat(await(sendPart(vote(ABANDONED, spans, 1), change)))
        .isInstanceOf(CommandResult.Prepared.class);
    var read = send(get("z", ReadMode.READ_ANY_REPLICA));
    world.run(Duration.ofMillis(30));

    assertThat(await(sendPart(vote(new TransactionAttempt(2, 1, 1), spans, 1), change)))
        .isInstanceOf(CommandResult.Locked.class);
    assertThat(read).isNotDone();
    assertThat(await(read).getGet().getFound()).as("the attempt lacks a vote").isFalse();
  }

  @Test
  void writersThatNeverRestStarveNoKindOfReader() {
    List<StreamReply> writes = new ArrayList<>();
    IntStream.range(0, 12).forEach(i -> repeat(() -> blind(add("a", 1), add("z", 1)), writes));
    var scan = ScanRequest.newBuilder().setStart(bytes("y")).setLimit(1);
    List<Function<StreamReply, String>> values =
        List.of(
            reply -> reply.getGet().getValue().toStringUtf8(),
            reply -> values(reply).getFirst(),
            reply -> "" + reply.getWrite().getCounters(0));
    world.run(Duration.ofMillis(300));

    for (int round = 0; round < 5; round++) {
      int acknowledged = writes.size();
      assertThat(
              List.of(
                  values.get(0).apply(call(get("a", ReadMode.READ_LEADER))),
                  values.get(0).apply(call(get("z", ReadMode.READ_ANY_REPLICA))),
                  values.get(1).apply(call(StreamCall.newBuilder().setBatchGet(keys("a", "z")))),
                  values.get(2).apply(call(commit(write(add("z", 0)))))))
          .allMatch(value -> Long.parseLong(value) >= acknowledged);
      assertThat(call(StreamCall.newBuilder().setScan(scan)).hasScan()).isTrue();
      assertThat(snapshot("a", "z").stream().distinct()).hasSize(1);
    }
    repeating = false;
    assertThat(writes).allMatch(reply -> reply.getWrite().getApplied());
  }

  @Test
  void theChangesOfOneKeyAreJoinedBeforeTheLimitsCount() {
    WriteRequest.Builder batch = write(put("a", "first"));
    IntStream.range(0, 100).forEach(i -> batch.addMutations(add("z", 1)));
    IntStream.range(0, 6).forEach(i -> batch.addMutations(put("a", ("" + i).repeat(1 << 20))));

    WriteResponse response = applied(batch.setSession(session(1)));
    assertThat(response.getCountersList())
        .isEqualTo(LongStream.rangeClosed(1, 100).boxed().toList());
    assertThat(response.getVersionsList()).hasSize(107).hasSameElementsAs(versions("a", "z"));
    assertThat(applied(batch)).as("a retry").isEqualTo(response);
    assertThat(snapshot("a", "z")).containsExactly("5".repeat(1 << 20), "100");
  }

  @Test
  void aBatchWithoutCountersMayIncrementAnyNumberOfKeys() {
    Mutation.Builder[] changes =
        IntStream.range(0, 200)
            .mapToObj(i -> add((i % 2 == 0 ? "a" : "z") + i, i))
            .toArray(Mutation.Builder[]::new);

    assertThat(call(blind(changes)).getWrite().getApplied()).isTrue();
    assertThat(snapshot("a198", "z199")).containsExactly("198", "199");
    assertRefused(commit(write(changes)), Reason.BATCH_TOO_LARGE, "mutations");
  }
}
