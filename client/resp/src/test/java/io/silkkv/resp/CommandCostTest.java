package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands on large values cost, counted in steps and in allocated bytes. */
class CommandCostTest {
  private static final int REPEATS = 1000;

  private static final Map<String, Optional<FoundKey>> READ =
      Map.of(
          "string", found(Bytes.of("1".repeat(2_000_000))),
          "hash", found(hash(60_000, "user", "0123456789")),
          "long-value", found(hash(1, "f", "1".repeat(2_000_000))),
          "long-field", found(hash(1, "a".repeat(100_000), "v")));

  private static byte[] hash(int size, String field, String value) {
    var hash = new HashValue(Fields.NONE, new WorkBudget(0));
    for (int i = 0; i < size; i++) {
      hash.put(field + i, value);
    }
    return hash.encode();
  }

  private static Optional<FoundKey> found(byte[] bytes) {
    var stored = new StoredValue(bytes);
    Value _ = stored.decode(new WorkBudget(Long.MAX_VALUE));
    return Optional.of(new FoundKey(stored, 1, Draft.NO_TTL, true));
  }

  private static Draft draft(long steps) {
    return new Draft(READ, 0, new Databases("").first(), new WorkBudget(steps));
  }

  /** Runs commands that semicolons part, and returns the last reply. */
  private static Reply run(Draft draft, String commands) {
    Reply reply = Reply.NIL;
    for (String line : commands.split("; ", -1)) {
      var args = new Args(List.of(line.split(" ", -1)));
      var command = (RedisCommand.OnKeys) Objects.requireNonNull(CommandTable.find(args)).action();
      reply =
          new Job(draft, command.kind(), List.of(), 0, keys -> command.body().apply(keys, args))
              .run(draft);
    }
    return reply;
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setrange string 7 y",
        "append string y; strlen string; getrange string 5 9",
        "append string 1; incr string; incrbyfloat string 1",
        "setrange string 0 y; rename string other; rename other string; type string",
        "hset hash user7 x new y; hdel hash new; hlen hash",
        "hincrby hash n 1; hscan hash 0; hget hash user9; hmget hash user1 none",
        "hexists long-value f0; hstrlen long-value f0; hsetnx long-value f0 v; hkeys long-value",
        "hincrby long-value f0 1; hincrbyfloat long-value f0 1"
      })
  void aShortCommandDoesNotCopyItsLargeValueEachTime(String commands) {
    Draft draft = draft(ExecutionTiers.MIDDLE_STEPS);
    run(draft, commands);

    long before = allocated();
    for (int i = 0; i < REPEATS; i++) {
      run(draft, commands);
    }

    assertThat((allocated() - before) / REPEATS).isLessThan(50_000);
  }

  @Test
  void aLookupInAnIndexedHashTakesFewSteps() {
    assertThat(run(draft(1000), "hget hash user59999")).isEqualTo(Reply.bulk("0123456789"));
  }

  @Test
  void longWorkDoesNotFitTheEventLoop() {
    for (String commands :
        List.of(
            "hgetall hash",
            "hscan long-field 0 match *" + "a".repeat(1000) + "b",
            "mget string string string",
            "setrange a 2000000 x; setrange b 2000000 x; setrange c 2000000 x",
            "incrbyfloat f 1e-4900",
            "incrbyfloat f 0x1p-16000")) {
      assertThatThrownBy(() -> run(draft(ExecutionTiers.LOOP_STEPS), commands), "%s", commands)
          .isInstanceOf(WorkBudget.Spent.class);
    }
    var unindexed = new StoredValue(hash(60_000, "f", ""));
    assertThatThrownBy(() -> unindexed.decode(new WorkBudget(ExecutionTiers.LOOP_STEPS)))
        .isInstanceOf(WorkBudget.Spent.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mget string", "hmget long-value f0"})
  void aReplyEndsAsItPassesItsLimit(String command) {
    String again = command.substring(command.lastIndexOf(' '));

    assertThat(run(draft(ExecutionTiers.MAX_STEPS), command + again.repeat(40)).size())
        .isBetween(Reply.MAX_BYTES + 1, Reply.MAX_BYTES + Value.MAX_BYTES);
  }

  @Test
  void changesInPlaceReachNeitherEarlierRepliesNorOtherDrafts() {
    Draft draft = draft(ExecutionTiers.MAX_STEPS);
    Reply earlier = run(draft, "setrange string 0 a; getrange string 0 2");

    assertThat(run(draft, "setrange string 1 b; getrange string 0 2")).isEqualTo(Reply.bulk("ab1"));
    assertThat(earlier).isEqualTo(Reply.bulk("a11"));
    assertThat(run(draft(1000), "getrange string 0 2")).isEqualTo(Reply.bulk("111"));
  }

  @Test
  void aChangeThatLeavesNoSpaceForTheHeaderIsRefusedWhole() {
    Draft draft = draft(ExecutionTiers.MAX_STEPS);
    run(draft, "setrange full " + (Value.MAX_BYTES - 1) + " x");

    assertThat(run(draft, "setrange full 0 \377RESP").isError()).isTrue();
    assertThat(run(draft, "getrange full 0 0")).isEqualTo(Reply.bulk("\0"));
    assertThat(run(draft, "setrange full 0 \377REST")).isEqualTo(Reply.of(Value.MAX_BYTES));
  }
}
