package io.silkkv.node.member;

import static io.silkkv.engine.api.Turn.COMPACT;
import static io.silkkv.engine.api.Turn.DEFER;
import static io.silkkv.engine.api.Turn.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Strain;
import io.silkkv.engine.api.Turn;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes with one data group, which n1 leads. */
class TurnTakerTest {
  private static final long GROUP = 2;
  private static final Strain DUE = new Strain(true, 0.4, 1 << 30, 0, 0);
  private static final Strain RESTED = new Strain(true, 0.1, 0, 0, 0);

  private final AtomicLong clock = new AtomicLong();
  private final FakePeers cluster = new FakePeers();
  private final Map<String, Strain> strains = new TreeMap<>();
  private final Map<String, Turn> turns = new TreeMap<>();
  private final Map<String, Double> shares = new TreeMap<>();
  private final List<TurnTaker> takers = new ArrayList<>();

  private void start(int count, String... withoutTurns) {
    List<NodeInfo> nodes =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> new NodeInfo("n" + i, "h:" + i, "h:1" + i, "h:2" + i))
            .toList();
    ShardMap map = ShardMap.initial(new UUID(1, 0), nodes, SplitPoints.evenly(1));
    cluster.follow(map);
    cluster.founded = true;
    cluster.leaders.put(GROUP, "n1");
    for (NodeInfo node : nodes) {
      String id = node.nodeId();
      strains.put(id, DUE);
      TurnTaker taker =
          new TurnTaker(
              node.peerId(),
              new ShardMapHolder(map, true),
              cluster,
              new TurnTaker.Scheduler(
                  () -> strains.get(id), turn -> turns.put(id, turn), part -> shares.put(id, part)),
              !List.of(withoutTurns).contains(id),
              clock::get);
      takers.add(taker);
      cluster.turns.put(id, taker::status);
    }
  }

  private List<Turn> after(int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      clock.addAndGet(500_000_000);
      takers.forEach(taker -> taker.tick().join());
    }
    return List.copyOf(turns.values());
  }

  @Test
  void followersTakeTurnsWhileTheLeaderDefers() {
    start(3);
    assertThat(after(2)).containsExactly(DEFER, COMPACT, DEFER);
    assertThat(after(30)).containsExactly(DEFER, DEFER, COMPACT);
    strains.put("n3", RESTED);
    assertThat(after(1)).containsExactly(DEFER, COMPACT, DEFER);
    assertThat(shares.values()).doesNotHaveDuplicates();
  }

  @Test
  void withAReplicaDownOrSlowEachSchedulesOnItsOwn() {
    start(3);
    for (var trouble : List.of(cluster.down, cluster.slow, cluster.lacking)) {
      assertThat(after(2)).contains(COMPACT);
      trouble.add("n3");
      assertThat(after(1)).containsOnly(PLAIN);
      trouble.clear();
    }
  }

  @Test
  void oneNodeWithoutTurnsEndsThemForAll() {
    start(3, "n3");
    assertThat(after(5)).containsExactly(PLAIN, PLAIN);
  }

  @Test
  void twoVotersHaveNoFollowerToSpare() {
    start(2);
    assertThat(after(5)).containsOnly(PLAIN);
  }

  @Test
  void nothingIsDeferredWithoutWrites() {
    start(3);
    strains.replaceAll((node, before) -> new Strain(false, 0.4, 1 << 30, 0, 0));
    assertThat(after(5)).containsOnly(PLAIN);
  }
}
