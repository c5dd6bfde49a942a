package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What passes while the engines allow next to nothing. */
class WriteRateTest extends TransactionFixture {
  private static final long RATE = 20;
  private static final String VALUE = "v".repeat(1_000);

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @BeforeEach
  void limit() {
    applied(write(put("a", "me")));
    cluster.nodes.forEach(node -> node.limitWrites(RATE));
  }

  @Test
  void aLargeValuePassesAndTheNextIsRefusedWithTheRateAndItsCause() {
    applied(write(put("b", VALUE)));

    ErrorDetail refusal = call(StreamCall.newBuilder().setWrite(write(put("b", VALUE)))).getError();

    assertThat(refusal)
        .extracting(ErrorDetail::getReason, ErrorDetail::getApplied, ErrorDetail::getField)
        .containsExactly(Reason.OVERLOADED, Applied.NEVER, KvErrors.SHARD_FIELD);
    assertThat(refusal.getMessage()).contains("20 bytes a second", "flushes and compactions");
    assertThat(refusal.getRetryAfterMillis()).isBetween(1, 1_001);
    applied(write(put("h", "another shard of the group")));
  }

  @Test
  void renewalsPass() {
    applied(write(put("b", VALUE)));
    var isMine = Condition.newBuilder().setKey(bytes("a")).setValueEquals(bytes("me"));

    for (int i = 0; i < 20; i++) {
      applied(write(touch("a")).addConditions(isMine));
    }
  }

  @Test
  void aTransactionThatWasAdmittedFinishes() {
    assertThat(call(commit(write(put("b", VALUE), put("z", VALUE)))).hasError()).isFalse();

    assertThat(snapshot("b", "z")).isEqualTo(List.of(VALUE, VALUE));
  }

  @Test
  void aRefusedPartLeavesNothingOfItsTransaction() {
    applied(write(put("z", VALUE)));

    ErrorDetail refusal = call(commit(write(put("a", "new"), put("z", "new")))).getError();

    assertThat(refusal)
        .extracting(ErrorDetail::getReason, ErrorDetail::getApplied)
        .containsExactly(Reason.OVERLOADED, Applied.NEVER);
    assertThat(snapshot("a", "z")).isEqualTo(List.of("me", VALUE));
  }

  @Test
  void deletesPassOnAFullDisk() {
    applied(write(put("b", VALUE)));
    cluster.nodes.forEach(node -> node.fill(SimulatedMount.DATA, SimulatedNode.IN_RESERVE));
    world.run(Duration.ofSeconds(2));

    for (int i = 0; i < 20; i++) {
      Mutation.Delete.Builder key = Mutation.Delete.newBuilder().setKey(bytes("b" + i));
      applied(write(Mutation.newBuilder().setDelete(key)));
    }
  }
}
