package io.silkkv.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** At n1, which shares a group with n2 and n3, but not with n4. */
class ForegroundPollsTest {
  private static final long SECOND = 1_000_000_000;

  private final Foreground foreground = new Foreground(0);

  /** A node without a rate never answers. */
  private final Map<String, Integer> rates = new HashMap<>(Map.of("n2", 0, "n3", 0, "n4", 1_000));

  private final List<String> asked = new ArrayList<>();
  private final ForegroundPolls polls =
      new ForegroundPolls("n1", new ShardMapHolder(map(), true), this::status, foreground);

  private static ShardMap map() {
    List<NodeInfo> nodes =
        IntStream.rangeClosed(1, 4)
            .mapToObj(i -> new NodeInfo("n" + i, "h:" + i, "h:1" + i, "h:2" + i))
            .toList();
    ShardMap three = ShardMap.initial(new UUID(1, 0), nodes.subList(0, 3), SplitPoints.evenly(1));
    return new ShardMap(2, three.clusterId(), three.meta(), three.shards(), nodes);
  }

  private CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    asked.add(node.nodeId());
    Integer rate = rates.get(node.nodeId());
    return rate == null
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(
            Optional.of(NodeStatus.newBuilder().setForegroundCallsPerSecond(rate).build()));
  }

  @Test
  void asksItsNeighboursOnlyWhileBackgroundCallsCome() {
    polls.tick();
    assertThat(asked).isEmpty();

    foreground.count(true);
    foreground.tick(SECOND);
    polls.tick();
    assertThat(asked).containsExactly("n2", "n3");

    foreground.tick(60 * SECOND);
    polls.tick();
    assertThat(asked).hasSize(2);
  }

  @Test
  void aBusyNeighbourCountsThoughAnotherIsSilent() {
    foreground.count(true);
    foreground.tick(SECOND);
    rates.remove("n2");
    rates.put("n3", 500);
    polls.tick();
    assertThat(foreground.isActive()).isTrue();

    rates.put("n3", 0);
    polls.tick();
    assertThat(foreground.isActive()).isFalse();
  }
}
