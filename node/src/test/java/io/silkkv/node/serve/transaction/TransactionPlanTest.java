package io.silkkv.node.serve.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionPlanTest {
  private static final TransactionAttempt ATTEMPT = new TransactionAttempt(1, 1, 1);
  private static final String LONG = "x".repeat(16_000);

  @Test
  void theOnlyPartWithIncrementsDecides() {
    List<ByteString> keys = keys(Integer::toString);
    ShardMap map = map(keys);
    WriteRequest.Builder commit = WriteRequest.newBuilder();
    commit.addMutationsBuilder().getIncrementBuilder().setKey(keys.get(5));
    commit.addMutationsBuilder().getPutBuilder().setKey(keys.get(0));

    assertThat(TransactionPlanner.ofBatch(map, commit.build()).decider()).isEqualTo(1);
    commit.addMutationsBuilder().getIncrementBuilder().setKey(keys.get(9));
    assertThat(TransactionPlanner.ofBatch(map, commit.build()).decider()).isEqualTo(-1);
  }

  @Test
  void aLargeBatchAsksItsHomeFirst() {
    List<ByteString> keys = keys(Integer::toString);
    WriteRequest.Builder batch = WriteRequest.newBuilder();
    batch.getSessionBuilder().setSequence(1);
    batch.addMutationsBuilder().getPutBuilder().setKey(keys.get(5));
    keys.forEach(key -> batch.addMutationsBuilder().getPutBuilder().setKey(key));
    assertThat(TransactionPlanner.ofBatch(map(keys), batch.build()).askedSingly().stream())
        .isEmpty();

    batch.addAllMutations(Collections.nCopies(1000, batch.getMutations(1)));
    assertThat(TransactionPlanner.ofBatch(map(keys), batch.build()).askedSingly().stream())
        .containsExactly(5);
  }

  @Test
  void longKeysGetShortSpans() {
    TransactionPlan plan = ofAbsent(map(keys(Integer::toString)), keys(i -> i + LONG));

    String prefix = "10" + "x".repeat(125);
    assertThat(plan.spans())
        .hasSize(64)
        .startsWith(new PartSpan(Slice.utf8(prefix + "x"), Slice.utf8(prefix + "y")));
    assertThat(plan.refusal()).isNull();
  }

  @Test
  void spansStayWithinTheirShardsAndHaveALimit() {
    List<ByteString> keys = keys(i -> LONG + i);
    TransactionPlan two = ofAbsent(map(keys), keys.subList(0, 2));

    assertThat(two.spans())
        .startsWith(
            new PartSpan(TransactionPlan.slice(keys.get(0)), TransactionPlan.slice(keys.get(0))));
    assertThat(two.refusal()).isNull();
    assertThat(ofAbsent(map(keys), keys).refusal()).isNull();
    List<ByteString> more = keys(100, i -> LONG + (100 + i));
    assertThat(ofAbsent(map(more), more).refusal().getReason()).isEqualTo(Reason.BATCH_TOO_LARGE);
  }

  @Test
  void onlyTheFirstOfManyPartsKeepsAllSpans() {
    List<ByteString> keys = keys(65, Integer::toString);
    TransactionPlan plan = ofAbsent(map(keys), keys);

    assertThat(plan.prepare(ATTEMPT, 0, false).spans()).hasSize(65);
    assertThat(plan.prepare(ATTEMPT, 64, false).spans())
        .containsExactly(plan.spans().get(0), plan.spans().get(64));
  }

  @Test
  void aRangeIsCutWhereAShardGetsAFurtherPart() {
    WriteRequest.Builder batch = WriteRequest.newBuilder();
    batch.addMutationsBuilder().getDeleteRangeBuilder().setFromFirst(true).setToLast(true);
    for (String key : List.of("a", "b")) {
      batch
          .addMutationsBuilder()
          .getPutBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setValue(ByteString.copyFrom(new byte[2 << 20]));
    }

    assertThat(
            TransactionPlanner.ofBatch(map(List.of(ByteString.copyFromUtf8("m"))), batch.build())
                .parts())
        .extracting(TransactionPlan.Part::span, TransactionPlan.Part::mutations)
        .containsExactly(
            tuple(PartSpan.before(Slice.EMPTY, Slice.utf8("b")), List.of(0, 1)),
            tuple(PartSpan.before(Slice.utf8("b"), Slice.utf8("m")), List.of(0, 2)),
            tuple(PartSpan.before(Slice.utf8("m"), KeyInterval.BEHIND_ALL_KEYS), List.of(0)));
  }

  @Test
  void overlappingRangesCannotMultiplyWithoutBound() {
    WriteRequest.Builder batch = WriteRequest.newBuilder();
    for (int i = 0; i < 10_000; i++) {
      batch.addMutationsBuilder().getDeleteRangeBuilder().setFromFirst(true).setToLast(true);
    }

    assertThat(TransactionPlanner.ofBatch(map(keys(Integer::toString)), batch.build())).isNull();
  }

  private static List<ByteString> keys(IntFunction<String> name) {
    return keys(64, name);
  }

  private static List<ByteString> keys(int count, IntFunction<String> name) {
    return IntStream.range(10, 10 + count).mapToObj(name).map(ByteString::copyFromUtf8).toList();
  }

  private static ShardMap map(List<ByteString> bounds) {
    return ShardMap.initial(
        new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), bounds);
  }

  private static TransactionPlan ofAbsent(ShardMap map, List<ByteString> keys) {
    WriteRequest.Builder batch = WriteRequest.newBuilder();
    keys.forEach(key -> batch.addConditionsBuilder().setKey(key).setAbsent(true));
    return TransactionPlanner.ofBatch(map, batch.build());
  }
}
