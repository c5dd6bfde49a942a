package io.silkkv.node.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlushStaggerTest {
  @Test
  void eachReplicaHasAShareOfItsOwnAndAStrangerAWholeMemtable() {
    List<NodeInfo> nodes =
        Stream.of(1, 2, 3).map(i -> new NodeInfo("n" + i, "host:" + i, "", "")).toList();
    ShardMap map = ShardMap.initial(new UUID(1, 1), nodes, List.of());

    assertThat(nodes)
        .map(node -> FlushStagger.share(map, node.peerId()))
        .containsExactly(1.0, 1 - 1.0 / 3, 1 - 2.0 / 3);
    assertThat(FlushStagger.share(map, "n9")).isEqualTo(1);
  }
}
