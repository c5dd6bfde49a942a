package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.v1.Mutation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A batch with more parts than the queues of the workers hold. */
class ShortQueuesTest extends TransactionFixture {
  /** Each begins a shard. */
  private static final List<String> KEYS = IntStream.range(10, 34).mapToObj(i -> "k" + i).toList();

  @Override
  Layout layout() {
    return Layout.manual(3, KEYS, 1, twoGroupsOn(3).engine())
        .with(Setting.REQUESTS_QUEUE_REQUESTS, 1)
        .with(Setting.REQUESTS_LONG_BYTES, 1);
  }

  @Test
  void itsOwnPartsDoNotOverloadTheNode() {
    applied(write(KEYS.stream().map(key -> put(key, "v")).toArray(Mutation.Builder[]::new)));

    assertThat(snapshot(KEYS.get(0), KEYS.getLast())).containsOnly("v");
  }
}
