package io.silkkv.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.shard.FakeReplicas;
import io.silkkv.node.shard.FakeShard;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GracefulShutdownTest {
  private static GracefulShutdown shutdown(FakeReplicas replicas) {
    ShardMap map =
        ShardMap.initial(
            UUID.randomUUID(), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of());
    return new GracefulShutdown(
        "n1",
        replicas,
        new ShardMapHolder(map, false),
        (group, peer, limit) -> CompletableFuture.completedFuture(null),
        new ControlLoop(Platform.system(System::nanoTime)));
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
