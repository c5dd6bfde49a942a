package io.silkkv.ops.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScatterPlanTest {
  private static final int SHARDS = 120;

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 12})
  void allNodesGetTheSameWithNoMoreSetsThanNodes(int count) {
    List<Backup.Shard> shards =
        IntStream.range(0, SHARDS).mapToObj(ScatterPlanTest::shard).toList();
    List<NodeInfo> nodes =
        IntStream.range(0, count)
            .mapToObj(n -> new NodeInfo("n" + n, "h" + n + ":1", "h" + n + ":2", "h" + n + ":3"))
            .toList();

    NavigableMap<ByteString, Set<String>> runs = new TreeMap<>(KeyOrder::compare);
    ScatterPlan.plan(shards, nodes, 3).forEach(run -> runs.put(run.start(), run.nodes()));

    Map<String, Integer> replicas = new HashMap<>();
    for (Backup.Shard shard : shards) {
      runs.floorEntry(shard.start()).getValue().forEach(id -> replicas.merge(id, 1, Integer::sum));
    }
    assertThat(runs).hasSizeLessThanOrEqualTo(count);
    assertThat(replicas.values()).hasSize(count).containsOnly(3 * SHARDS / count);
  }

  private static Backup.Shard shard(int number) {
    Backup.File table = new Backup.File("table", 1 << 20, "0".repeat(64));
    return new Backup.Shard(number + 2, bound(number), bound(number + 1), 1, "n1", List.of(table));
  }

  private static ByteString bound(int number) {
    return number % SHARDS == 0
        ? ByteString.EMPTY
        : ByteString.copyFrom(new byte[] {(byte) number});
  }
}
