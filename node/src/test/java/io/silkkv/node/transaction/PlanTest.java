package io.silkkv.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Span;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static final String LONG = "x".repeat(16_000);

  @Test
  void theOnlyPartWithIncrementsDecides() {
    List<ByteString> keys = keys(Integer::toString);
    ShardMap map = map(keys);
    WriteRequest.Builder commit = WriteRequest.newBuilder();
    commit.addMutationsBuilder().getIncrementBuilder().setKey(keys.get(5));
    commit.addMutationsBuilder().getPutBuilder().setKey(keys.get(0));

    assertThat(Plan.ofCommit(map, commit.build()).decider()).isEqualTo(1);
    commit.addMutationsBuilder().getIncrementBuilder().setKey(keys.get(9));
    assertThat(Plan.ofCommit(map, commit.build()).decider()).isEqualTo(-1);
  }

  @Test
  void longKeysGetShortSpans() {
    Plan plan = Plan.ofReads(map(keys(Integer::toString)), keys(i -> i + LONG));

    String prefix = "10" + "x".repeat(125);
    assertThat(plan.spans())
        .hasSize(64)
        .startsWith(new Span(Slice.utf8(prefix + "x"), Slice.utf8(prefix + "y")));
    assertThat(plan.refusal()).isNull();
  }

  @Test
  void spansStayWithinTheirShardsAndHaveALimit() {
    List<ByteString> keys = keys(i -> LONG + i);
    Plan two = Plan.ofReads(map(keys), keys.subList(0, 2));

    assertThat(two.spans()).startsWith(new Span(Plan.slice(keys.get(0)), Plan.slice(keys.get(0))));
    assertThat(two.refusal()).isNull();
    assertThat(Plan.ofReads(map(keys), keys).refusal().getReason())
        .isEqualTo(Reason.BATCH_TOO_LARGE);
  }

  private static List<ByteString> keys(IntFunction<String> name) {
    return IntStream.range(10, 74).mapToObj(name).map(ByteString::copyFromUtf8).toList();
  }

  private static ShardMap map(List<ByteString> bounds) {
    return ShardMap.initial(
        new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), bounds);
  }
}
