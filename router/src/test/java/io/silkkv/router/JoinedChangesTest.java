package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Arithmetic.Operator;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinedChangesTest {
  private record Cell(long number, long ttlMillis) {}

  /** The data and the answer; no data if a bound has refused the batch. */
  private record Outcome(Map<String, Cell> data, WriteResponse response) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aJoinedBatchHasTheEffectAndTheCountersOfTheWholeOne(long seed) {
    Random random = new Random(seed);
    int shorter = 0;
    for (int round = 0; round < 2_000; round++) {
      WriteRequest.Builder batch = WriteRequest.newBuilder().setSkipCounters(random.nextBoolean());
      for (int i = random.nextInt(8); i >= 0; i--) {
        batch.addMutations(mutation(random));
      }
      Map<String, Cell> before = Map.of("a", new Cell(random.nextInt(9), random.nextInt(2)));
      JoinedChanges changes = new JoinedChanges(batch.build());
      Outcome whole = apply(batch.build(), before);
      Outcome joined = apply(changes.request(), before);

      WriteResponse expanded = changes.expand(joined.response());
      assertThat(joined.data()).as("%s on %s", batch, before).isEqualTo(whole.data());
      assertThat(expanded.getApplied()).isEqualTo(whole.response().getApplied());
      assertThat(expanded.getCountersList()).isEqualTo(whole.response().getCountersList());
      assertThat(expanded.getVersionsList()).isEqualTo(whole.response().getVersionsList());
      assertThat(Routing.homeKey(changes.request())).isEqualTo(Routing.homeKey(batch.build()));
      shorter += changes.isShorter() ? 1 : 0;
    }
    assertThat(shorter).isGreaterThan(500);
  }

  @Test
  void aThousandIncrementsOfOneKeyFitTheLimits() {
    WriteRequest.Builder batch = WriteRequest.newBuilder();
    LongStream.range(0, 1_000).forEach(i -> batch.addMutations(on("n", Arithmetic.adding(2))));
    JoinedChanges changes = new JoinedChanges(batch.build());

    assertThat(Limits.DEFAULT.check(changes.request())).isNull();
    assertThat(changes.expand(apply(changes.request(), Map.of()).response()).getCountersList())
        .isEqualTo(LongStream.rangeClosed(1, 1_000).map(i -> 2 * i).boxed().toList());
  }

  @Test
  void deltasWhoseSumOverflowsStayApart() {
    Mutation huge = on("n", Arithmetic.adding(Long.MAX_VALUE));

    assertThat(JoinedChanges.join(huge, huge)).isNull();
  }

  @Test
  void anErrorNamesTheChangeOfTheCaller() {
    Mutation other = on("b", Arithmetic.adding(1));
    Mutation counted = on("a", Arithmetic.adding(1));
    var batch =
        WriteRequest.newBuilder().addMutations(counted).addMutations(counted).addMutations(other);

    assertThat(
            new JoinedChanges(batch.build())
                .expand(KvErrors.badField(Reason.NOT_A_NUMBER, "mutations[1]", "no number"))
                .getField())
        .isEqualTo("mutations[2]");
  }

  private static Mutation on(String key, Arithmetic change) {
    return change.on(Mutation.Increment.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private static Mutation mutation(Random random) {
    String name = random.nextInt(3) == 0 ? "b" : "a";
    ByteString key = ByteString.copyFromUtf8(name);
    int number = random.nextInt(9) - 3;
    int ttl = 1 + random.nextInt(9);
    var put = Mutation.Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("" + number));
    Mutation.Builder mutation = Mutation.newBuilder();
    switch (random.nextInt(12)) {
      case 0 -> mutation.setPut(put);
      case 1 -> mutation.setPutKeepingTtl(put);
      case 2 ->
          mutation.getExpiringPutBuilder().setKey(key).setValue(put.getValue()).setTtlMillis(ttl);
      case 3 -> mutation.getTouchBuilder().setKey(key).setTtlMillis(ttl);
      case 4 -> mutation.getDeleteBuilder().setKey(key);
      case 5 -> mutation.getDeleteRangeBuilder().setStart(key).setToLast(true);
      case 6 -> mutation.mergeFrom(on(name, new Arithmetic(Operator.MAX, number)));
      case 7 -> mutation.mergeFrom(on(name, new Arithmetic(Operator.MIN, number)));
      case 8, 9 -> mutation.mergeFrom(on(name, new Arithmetic(Operator.ADD, number, -2, 10)));
      default -> mutation.getIncrementBuilder().setKey(key).setDelta(number).setTtlMillis(ttl);
    }
    return mutation.build();
  }

  /** A key's version is its letter, so that joining changes none. */
  private static Outcome apply(WriteRequest batch, Map<String, Cell> before) {
    NavigableMap<String, Cell> data = new TreeMap<>(before);
    WriteResponse.Builder response = WriteResponse.newBuilder().setApplied(true);
    for (Mutation mutation : batch.getMutationsList()) {
      String key = Routing.key(mutation).toStringUtf8();
      Cell old = data.get(key);
      Arithmetic change = Arithmetic.of(mutation);
      if (change != null && change.excess(old == null ? 0 : old.number()) != 0) {
        return new Outcome(Map.of(), WriteResponse.getDefaultInstance());
      } else if (mutation.hasDeleteRange()) {
        data.tailMap(key).clear();
      } else {
        data.compute(key, (_, cell) -> after(mutation, cell));
      }
      if (Arithmetic.hasCounter(batch, mutation)) {
        response.addCounters(data.get(key).number());
      }
    }
    for (Mutation mutation : batch.getMutationsList()) {
      String key = Routing.key(mutation).toStringUtf8();
      response.addVersions(data.containsKey(key) && !mutation.hasDeleteRange() ? key.charAt(0) : 0);
    }
    return new Outcome(data, response.build());
  }

  private static Cell after(Mutation mutation, Cell old) {
    return switch (mutation.getKindCase()) {
      case PUT -> new Cell(number(mutation.getPut().getValue()), 0);
      case EXPIRING_PUT ->
          new Cell(
              number(mutation.getExpiringPut().getValue()),
              mutation.getExpiringPut().getTtlMillis());
      case PUT_KEEPING_TTL ->
          new Cell(
              number(mutation.getPutKeepingTtl().getValue()), old == null ? 0 : old.ttlMillis());
      case TOUCH -> old == null ? null : new Cell(old.number(), mutation.getTouch().getTtlMillis());
      case INCREMENT, BOUNDED_INCREMENT, MAX, MIN ->
          new Cell(
              Arithmetic.of(mutation)
                  .apply(old == null ? OptionalLong.empty() : OptionalLong.of(old.number())),
              old == null ? Arithmetic.increment(mutation).getTtlMillis() : old.ttlMillis());
      case DELETE, DELETE_RANGE, KIND_NOT_SET -> null;
    };
  }

  private static long number(ByteString value) {
    return Long.parseLong(value.toStringUtf8());
  }
}
