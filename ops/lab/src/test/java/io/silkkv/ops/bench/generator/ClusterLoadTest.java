package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.LoadOp;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.environment.CloudProfile;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterLoadTest {
  private static ClusterLoad load(int shards) {
    return new ClusterLoad(1024, 1000, shards, 1, null);
  }

  @Test
  void oneShardIsNotSplit() {
    assertThat(load(1).splitAt()).isEmpty();
  }

  @Test
  void everyShardGetsItsShareOfTheKeys() {
    ClusterLoad load = load(3);
    List<String> splits = load.splitAt();
    assertThat(splits).containsExactly("b/5555555555555555", "b/aaaaaaaaaaaaaaaa");
    int[] keys = new int[3];
    for (long i = 0; i < 3000; i++) {
      String key =
          new String(KeyFormat.text(ClusterLoad.KEY_PREFIX).key(i), StandardCharsets.UTF_8);
      int at = Collections.binarySearch(splits, key);
      keys[at >= 0 ? at + 1 : -at - 1]++;
    }
    for (int count : keys) {
      assertThat(count).isBetween(850, 1150);
    }
  }

  @Test
  void eachOperationIsWhatItsNameSays() {
    assertThat(kinds(ClusterOp.PUT)).containsOnlyKeys(OpKind.PUT);
    assertThat(kinds(ClusterOp.GET)).containsOnlyKeys(OpKind.GET);
    assertThat(kinds(ClusterOp.MIXED)).containsOnlyKeys(OpKind.PUT, OpKind.GET);
    assertThat(kinds(ClusterOp.MIXED).get(OpKind.PUT)).isBetween(400, 600);
  }

  private static Map<OpKind, Integer> kinds(ClusterOp op) {
    Map<OpKind, Integer> kinds = new EnumMap<>(OpKind.class);
    OperationSource source = load(1).operations(op);
    for (long number = 0; number < 1000; number++) {
      LoadOp operation = source.operation(number);
      kinds.merge(operation.kind(), 1, Integer::sum);
      assertThat(operation.key()).isBetween(0L, 999L);
    }
    return kinds;
  }

  @Test
  void theNameOfAWorkloadTellsLoadsApart() {
    assertThat(load(1).suffix()).isEqualTo("-1024B");
    assertThat(new ClusterLoad(10, 1, 4, 32, CloudProfile.DEFAULTS).suffix())
        .isEqualTo("-10B-batch32-4shards-cloud");
  }
}
