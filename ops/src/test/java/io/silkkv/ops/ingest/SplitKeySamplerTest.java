package io.silkkv.ops.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SplitKeySamplerTest {
  private static final int MIB = 1 << 20;
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final List<NodeInfo> NODES = List.of(new NodeInfo("n1", "a:1", "a:2", "a:3"));

  private static ShardMap map(Map<String, String> settings) {
    ShardMap map = ShardMap.initial(CLUSTER, NODES, List.of());
    return map.withPolicy(new ClusterSettings(settings).storedIn(map.policy()));
  }

  /** Of records of 1 MiB, which come far out of order. */
  private static List<ByteString> cuts(ShardMap map, int records, IntFunction<String> key) {
    SplitKeySampler cuts = new SplitKeySampler(map);
    for (int i = 0; i < records; i++) {
      cuts.add(key.apply((int) (i * 7_919L % records)).getBytes(UTF_8), MIB);
    }
    return cuts.in(map);
  }

  private static String key(int number) {
    return String.format(Locale.ROOT, "user/%06d/%02d/secret", number / 100, number % 100);
  }

  @Test
  void aLargeInputIsCutIntoShardsOfAboutEqualSizeAtShortKeys() {
    int records = 20_000;
    List<ByteString> cuts = cuts(map(Map.of()), records, SplitKeySamplerTest::key);

    assertThat(cuts)
        .hasSizeBetween(48, 56)
        .isSortedAccordingTo(KeyOrder::compare)
        .noneMatch(each -> each.toStringUtf8().contains("secret"));
    ShardMap cut = ShardMap.initial(CLUSTER, NODES, cuts);
    assertThat(
            IntStream.range(0, records)
                .mapToObj(number -> cut.find(ByteString.copyFromUtf8(key(number))).shardId())
                .collect(Collectors.groupingBy(shard -> shard, Collectors.counting()))
                .values())
        .allMatch(mib -> mib > 200 && mib < 600);
  }

  @Test
  void nothingIsCutForWhatFitsAShardOrOneKeyOrWithoutAutomaticPlacement() {
    ShardMap map = map(Map.of());
    assertThat(cuts(map, 400, SplitKeySamplerTest::key)).isEmpty();
    assertThat(cuts(map, 5_000, any -> "same")).isEmpty();
    assertThat(cuts(map.withPolicy(map.policy().withPaused(true)), 5_000, SplitKeySamplerTest::key))
        .isEmpty();
    assertThat(cuts(map(Map.of("placement.automatic", "false")), 5_000, SplitKeySamplerTest::key))
        .isEmpty();
  }

  @Test
  void onlyAFamilyThatFillsAShardIsParted() {
    assertThat(cuts(map(Map.of("cluster.keep-together", "2:/")), 5_000, SplitKeySamplerTest::key))
        .hasSizeBetween(10, 15)
        .allMatch(cut -> cut.size() <= "user/000000/".length());
    assertThat(cuts(map(Map.of("cluster.keep-together", "1:/")), 5_000, SplitKeySamplerTest::key))
        .hasSizeBetween(10, 15);
  }

  @Test
  void aHugeInputStillAllowsFurtherShards() {
    ShardMap map = map(Map.of("placement.split-bytes", "16KiB"));
    assertThat(cuts(map, 20_000, SplitKeySamplerTest::key))
        .hasSizeBetween(1_000, 1_024)
        .doesNotHaveDuplicates();
  }
}
