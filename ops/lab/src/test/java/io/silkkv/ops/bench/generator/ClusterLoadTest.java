package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.Operation;
import io.silkkv.ops.bench.load.data.OperationSource;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClusterLoadTest {
  private static ClusterLoad load(int shards, double rate) {
    return new ClusterLoad(64, 1024, 1000, 100, shards, rate, ClusterLoad.Large.NONE);
  }

  @Test
  void oneShardIsNotSplit() {
    assertThat(load(1, 0).splitAt()).isEmpty();
  }

  @Test
  void everyShardGetsItsShareOfTheKeys() {
    ClusterLoad load = load(3, 0);
    List<String> splits = load.splitAt();
    assertThat(splits).containsExactly("b/5555555555555555", "b/aaaaaaaaaaaaaaaa");
    int[] keys = new int[3];
    for (long i = 0; i < 3000; i++) {
      String key =
          new String(new KeyFormat.Text(ClusterLoad.KEY_PREFIX).key(i), StandardCharsets.UTF_8);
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
    assertThat(kinds(ClusterOp.SCAN)).containsOnlyKeys(OpKind.SCAN);
    assertThat(kinds(ClusterOp.MIXED)).containsOnlyKeys(OpKind.PUT, OpKind.GET);
    assertThat(kinds(ClusterOp.MIXED).get(OpKind.PUT)).isBetween(400, 600);
  }

  private static Map<OpKind, Integer> kinds(ClusterOp op) {
    Map<OpKind, Integer> kinds = new EnumMap<>(OpKind.class);
    OperationSource source = load(1, 0).operations(op);
    for (long number = 0; number < 1000; number++) {
      Operation operation = source.operation(number);
      kinds.merge(operation.kind(), 1, Integer::sum);
      assertThat(operation.key()).isBetween(0L, 999L);
    }
    return kinds;
  }

  private static ClusterLoad mixedSize() {
    return mixedSize(1);
  }

  private static ClusterLoad mixedSize(int burst) {
    ClusterLoad.Large large = new ClusterLoad.Large(50, 0.02, 0.01, burst);
    return new ClusterLoad(64, 1024, 1000, 100, 1, 2000, large);
  }

  @Test
  void largeOnesComeInBurstsWhenAskedFor() {
    OperationSource source = mixedSize(20).operations(ClusterOp.MIXED_SIZE);
    int bursts = 0;
    for (long first = 0; first < 100_000; first += 20) {
      int large = 0;
      for (long number = first; number < first + 20; number++) {
        large += source.operation(number).kind().isLarge() ? 1 : 0;
      }
      assertThat(large).isIn(0, 20);
      bursts += large / 20;
    }
    assertThat(bursts).as("a fiftieth of 5,000").isBetween(99, 100);
  }

  @Test
  void noBurstIsAtTheEndOfItsStretch() {
    OperationSource source = mixedSize(20).operations(ClusterOp.MIXED_SIZE);
    // 3 % of 100 places are bursts.
    List<Long> bursts =
        LongStream.range(0, 100)
            .filter(place -> source.operation(20 * place).kind() != OpKind.PUT)
            .filter(place -> source.operation(20 * place).kind() != OpKind.GET)
            .boxed()
            .toList();
    assertThat(bursts).containsExactly(16L, 49L, 83L);
  }

  @Test
  void mixedSizesAreSmallOnesLargeOnesAndScansInTheirShares() {
    Map<OpKind, Integer> kinds = new EnumMap<>(OpKind.class);
    OperationSource source = mixedSize().operations(ClusterOp.MIXED_SIZE);
    for (long number = 0; number < 100_000; number++) {
      Operation operation = source.operation(number);
      kinds.merge(operation.kind(), 1, Integer::sum);
      if (operation.kind().isLarge()) {
        assertThat(operation.key()).isBetween(1000L, 1049L);
      } else {
        assertThat(operation.key()).isBetween(0L, 999L);
      }
      if (operation.kind() == OpKind.PUT) {
        assertThat(operation.valueBytes()).isBetween(100, 1024);
      } else if (operation.kind() == OpKind.PUT_LARGE) {
        assertThat(operation.valueBytes()).isBetween(256 << 10, 1 << 20);
      }
    }
    assertThat(kinds.get(OpKind.PUT_LARGE)).isBetween(800, 1200);
    assertThat(kinds.get(OpKind.GET_LARGE)).isBetween(800, 1200);
    assertThat(kinds.get(OpKind.SCAN)).isBetween(800, 1200);
    assertThat(kinds.get(OpKind.PUT)).isBetween(47_000, 50_000);
  }

  @Test
  void theSmallOnesAloneComeAtTheRateTheyHaveBesideTheLargeOnes() {
    ClusterLoad load = mixedSize();
    assertThat(load.rate(ClusterOp.SMALL)).isEqualTo(1940);
    assertThat(load.rate(ClusterOp.MIXED_SIZE)).isEqualTo(2000);
    OperationSource source = load.operations(ClusterOp.SMALL);
    for (long number = 0; number < 1000; number++) {
      assertThat(source.operation(number).kind()).isIn(OpKind.PUT, OpKind.GET);
    }
    assertThat(load.workload(ClusterOp.SMALL)).isEqualTo("small-1940/s-inflight64-100B-1KiB");
  }

  @Test
  void everyKeyIsPutBeforeTheMeasurementTheLargeOnesLarge() {
    ClusterLoad load = mixedSize();
    assertThat(load.allKeys()).isEqualTo(1050);
    assertThat(load.fill().operation(999).valueBytes()).isBetween(100, 1024);
    assertThat(load.fill().operation(1000).valueBytes()).isBetween(256 << 10, 1 << 20);
    assertThat(load.fill().operation(1049).key()).isEqualTo(1049);
  }

  @Test
  void theNameOfAWorkloadTellsLoadsApart() {
    assertThat(load(1, 0).workload(ClusterOp.PUT)).isEqualTo("put-inflight64-1024B");
    assertThat(load(4, 2000).workload(ClusterOp.SCAN) + Fault.KILL_LEADER.suffix())
        .isEqualTo("scan100-2000/s-inflight64-1024B-4shards-kill-leader");
  }

  @Test
  void namesOfOptionsAreReadAsTheyAreWritten() {
    for (ClusterOp op : ClusterOp.values()) {
      assertThat(ClusterOp.ofOptionName(op.optionName())).isEqualTo(op);
    }
    for (Fault fault : Fault.values()) {
      assertThat(Fault.ofOptionName(fault.optionName())).isEqualTo(fault);
    }
    assertThatThrownBy(() -> ClusterOp.ofOptionName("post"))
        .hasMessageContaining("choose from put, get, mixed, scan, mixed-size, small");
    assertThatThrownBy(() -> Fault.ofOptionName("kill"))
        .hasMessageContaining("choose from none, kill-leader, pause-follower");
  }
}
