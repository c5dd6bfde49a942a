package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.client.SimulatedClient;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.router.NodeInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Java client sees when a leader reaches the other nodes only with small messages. */
class SmallMessagesClientTest extends TransactionFixture {
  private final List<CompletableFuture<Duration>> calls = new ArrayList<>();
  private Host application;

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @AfterEach
  void mend() {
    world.mendLinks();
    world.run(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noCallFailsOrTakesThreeSeconds(boolean bothWays) {
    application = new Host(world, "outside", 1);
    var settings =
        KvClient.builder()
            .endpoints(cluster.map().nodes().stream().map(NodeInfo::address).toList());
    AsyncKvClient client =
        new SimulatedClient(
                settings,
                application.world().random().nextBoolean() ? 1 : 3,
                application,
                to -> cluster.connect(application, to))
            .async();
    world.run(Duration.ofMinutes(1));
    load(client, 40);

    SimulatedNode old = cluster.leaderOf(2).orElseThrow();
    for (SimulatedNode other : cluster.nodes) {
      if (!other.equals(old)) {
        world.passOnly(1_400, old.name, other.name);
        world.passOnly(bothWays ? 1_400 : Integer.MAX_VALUE, other.name, old.name);
      }
    }
    time(() -> client.put("a-large", "v".repeat(4_000)));
    load(client, 200);
    world.run(Duration.ofSeconds(6));

    assertThat(
            calls.stream()
                .map(call -> call.getNow(Duration.ofDays(1)))
                .max(Duration::compareTo)
                .orElseThrow())
        .isLessThan(Duration.ofSeconds(3));
    assertThat(cluster.leaderOf(2).orElseThrow()).isNotEqualTo(old);
  }

  private void load(AsyncKvClient client, int rounds) {
    for (int round = 0; round < rounds; round++) {
      String key = "a" + calls.size();
      time(() -> client.put(key, "v".repeat(200)));
      time(() -> client.get("a-large"));
      world.run(Duration.ofMillis(25));
    }
  }

  private void time(Supplier<CompletableFuture<?>> call) {
    long began = world.now();
    CompletableFuture<Duration> took = new CompletableFuture<>();
    calls.add(took);
    application.run(() -> {
      var _ =
          call.get()
              .whenComplete((result, failure) -> {
                if (failure == null) {
                  took.complete(world.since(began));
                } else {
                  took.completeExceptionally(failure);
                }
              });
    });
  }
}
