package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.Slice;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The whole way from a leader's gets to the cache of the node that leads next. */
class WarmFollowersTest extends SettingsFixture {
  private static final int KEYS = 400;
  private static final int HOT = 20;

  @BeforeEach
  void fill() {
    startThree();
    awaitTheFirstFlush();
    store(KEYS, i -> noise(1_000));
    world.run(Duration.ofSeconds(2));
    cluster.running().forEach(up -> await(up.server().replica(DATA).flush()));
  }

  private void getHotKeys(int seconds) {
    for (int second = 0; second < seconds; second++) {
      IntStream.range(0, HOT).forEach(i -> succeed(getOf(key(i * KEYS / HOT))));
      world.run(Duration.ofSeconds(1));
    }
  }

  @Test
  void theSuccessorOfAKilledLeaderReadsNoFileForHotKeys() {
    SimulatedNode killed = leader;
    getHotKeys(6);

    killed.stop(false, Duration.ofMinutes(10));
    timeUntil(() -> cluster.leaderOf(DATA).filter(node -> !node.equals(killed)).isPresent());
    leader = cluster.leaderOf(DATA).orElseThrow();
    contacts = List.of(leader);
    world.run(Duration.ofSeconds(2));
    long before = engine().stats().reads().cached();
    getHotKeys(1);

    assertThat(engine().stats().reads().cached() - before).isEqualTo(HOT);
  }

  @Test
  void aRestartedFollowerGetsTheHotKeysAndNoOthers() {
    SimulatedNode restarted = followers().get(0);
    restarted.stop(false, Duration.ofSeconds(1));
    timeUntil(
        () -> restarted.running().filter(up -> up.core().state().health().ready()).isPresent());

    getHotKeys(6);

    var engine = restarted.running().orElseThrow().server().replica(DATA).engine();
    assertThat(
            IntStream.range(0, KEYS)
                .filter(i -> engine.probe(Slice.utf8(key(i))) instanceof Probe.Found))
        .containsAll(IntStream.range(0, HOT).mapToObj(i -> i * KEYS / HOT).toList())
        .hasSizeLessThan(KEYS / 3);
  }
}
