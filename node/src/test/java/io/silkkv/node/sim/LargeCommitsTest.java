package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.WriteRequest;
import org.junit.jupiter.api.Test;

/** Commits whose share of one shard does not fit into a log entry. */
class LargeCommitsTest extends TransactionFixture {
  private static final String VALUE = "x".repeat(1_500_000);

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  /** Three parts in one shard. */
  private static WriteRequest.Builder large(long sequence) {
    return write(put("c", VALUE), put("a", VALUE), put("b", VALUE), add("d", 1))
        .setSession(session(sequence));
  }

  @Test
  void allPartsOfAShardAreAppliedOnceOrNotAtAll() {
    call(commit(write(put("e", "present"))));

    var failed = call(commit(large(1).addConditions(absent("a")).addConditions(absent("e"))));
    assertThat(failed.getWrite().getFailedCondition()).as("%s", failed).isEqualTo(1);
    assertThat(snapshot("a", "b", "c", "d")).containsExactly("", "", "", "");

    for (int copy = 0; copy < 2; copy++) {
      var applied = call(commit(large(2)));
      assertThat(applied.getWrite().getCountersList()).as("%s", applied).containsExactly(1L);
    }
    assertThat(snapshot("a", "c", "d"))
        .map(String::length)
        .containsExactly(VALUE.length(), VALUE.length(), 1);
  }
}
