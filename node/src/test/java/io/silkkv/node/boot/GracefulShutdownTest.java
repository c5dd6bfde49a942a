package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.FakePeers;
import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class GracefulShutdownTest {
  private static GracefulShutdown shutdown(FakeReplicas replicas) {
    return shutdown(replicas, new FakePeers());
  }

  private static GracefulShutdown shutdown(FakeReplicas replicas, StatusSource peers) {
    ShardMap map = ShardMap.initial(new UUID(1, 0), List.of(node(1), node(2), node(3)), List.of());
    LeaderTransfer successors = FakePeers.successors(new ShardMapHolder(map, false), peers);
    return new GracefulShutdown(replicas, successors.maps(), successors, successors.loop());
  }

  private static NodeInfo node(int number) {
    return new NodeInfo("n" + number, "h:" + number, "h:1" + number, "h:2" + number);
  }

  /** The peers that n1 hands its leadership to, of which n2 has most of the log. */
  private static List<String> transfers(StatusSource peers) {
    FakeShard shard = new FakeShard(2);
    shard.leader = "n1";
    shard.successors = List.of("n2", "n3");
    shutdown(new FakeReplicas().add(shard.on("n1")), peers).run(50_000, () -> {});
    return shard.transfers;
  }

  @Test
  void theLeadershipGoesToAWarmNodeUnlessThatIsDown() {
    FakePeers peers = new FakePeers();
    assertThat(transfers(peers)).containsExactly("n2");
    peers.cold.add("n2");
    assertThat(transfers(peers)).containsExactly("n3");
    peers.down.add("n3");
    assertThat(transfers(peers)).containsExactly("n2");
  }

  @Test
  void successorsThatTellNoStatusHoldUpNoTransfer() {
    assertThat(transfers(node -> new CompletableFuture<>())).containsExactly("n2");
  }

  @Test
  void whatIsAppliedIsFlushed() {
    FakeShard shard = new FakeShard(7);
    FakeShard other = new FakeShard(8, shard);
    List<String> leadersAtRefusal = new ArrayList<>();
    shutdown(new FakeReplicas().add(shard.on("n1")).add(other.on("n1")))
        .run(50_000, () -> leadersAtRefusal.add(shard.leader));
    assertThat(leadersAtRefusal).hasSize(1).doesNotContain("n1");
    assertThat(other.flushes).hasValue(1);
    assertThat(shard.flushes).hasValue(1);
  }

  @Test
  void aReplicaThatCannotEvenBeAskedToFlushHoldsUpNoStop() {
    CountDownLatch never = new CountDownLatch(1);
    Replica stuck =
        (Replica)
            Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "shardId" -> 6L;
                      case "leads" -> false;
                      case "group" -> new FakeShard(6).groupOn("n1");
                      default -> {
                        // An entry that is being applied waits for memory.
                        never.await();
                        yield CompletableFuture.completedFuture(null);
                      }
                    });
    FakeShard shard = new FakeShard(7);

    shutdown(new FakeReplicas().add(stuck).add(shard.on("n1"))).run(1, () -> {});

    never.countDown();
  }
}
