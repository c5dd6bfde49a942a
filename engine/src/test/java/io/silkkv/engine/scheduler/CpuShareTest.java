package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuShareTest {
  private static final long TICK = 10_000_000;

  private final List<Node> nodes = new ArrayList<>();
  private long now;
  private double idle;
  private double limit = 2;

  /** Its background work takes all that it may. */
  private final class Node {
    final CpuShare share =
        new CpuShare(
            new CpuClock(() -> (long) this.used, () -> 0, () -> 0, () -> (long) idle, () -> limit),
            2);
    double clientCores;
    boolean called;
    double used;
    long calls;
    double cores;

    Node(double clientCores, boolean called) {
      this.clientCores = clientCores;
      this.called = called;
      nodes.add(this);
    }
  }

  private void run(int seconds, double otherCores) {
    for (int tick = 0; tick < 100 * seconds; tick++) {
      now += TICK;
      double busy = otherCores;
      for (Node node : nodes) {
        node.used += (node.clientCores + node.cores) * TICK;
        node.share.charge((long) (node.cores * TICK));
        node.calls += node.called ? 5 : 0;
        busy += node.clientCores + node.cores;
      }
      idle += Math.max(0, limit - busy) * TICK;
      nodes.forEach(node -> node.cores = node.share.sample(now, node.calls));
    }
  }

  @Test
  void withoutClientsItGetsNearlyAllWhateverOthersDo() {
    Node node = new Node(0.3, false);
    run(5, 2);
    assertThat(node.cores).isCloseTo(1.5, within(0.01));
  }

  @Test
  void clientsKeepHalfOfWhatTheyLeaveUntilTheyGo() {
    Node node = new Node(0.4, true);
    run(5, 0);
    assertThat(node.cores).isCloseTo(0.7, within(0.01));
    run(5, 1);
    assertThat(node.cores).isCloseTo(0.3, within(0.01));
    node.called = false;
    run(3, 1);
    assertThat(node.cores).isCloseTo(1.4, within(0.01));
  }

  @Test
  void nodesOnOneMachineSettleOnEqualPartsAndLeaveOne() {
    List<Node> three = List.of(new Node(0.3, true), new Node(0.15, true), new Node(0.15, true));
    run(5, 0);
    assertThat(three).allSatisfy(node -> assertThat(node.cores).isCloseTo(0.35, within(0.01)));
  }

  @Test
  void aQuotaIsNotRoundedUp() {
    limit = 0.5;
    Node node = new Node(0.1, false);
    run(5, 0);
    assertThat(node.cores).isCloseTo(0.35, within(0.01));
  }

  @Test
  void aShareOfALargeMachineIsKeptBesideBusyNeighbours() {
    limit = 64;
    Node node = new Node(0.4, true);
    run(5, 64);
    assertThat(node.cores).isCloseTo(0.7, within(0.01));
  }

  @Test
  void idleCpusOfALargeMachineServeWhenClientsUseTheShareUp() {
    limit = 64;
    Node node = new Node(1.8, true);
    run(5, 0);
    assertThat(node.cores).isCloseTo(0.9, within(0.01));
    run(10, 64);
    assertThat(node.cores).isEqualTo(0.1);
  }

  @Test
  void itIsNeverStarved() {
    Node node = new Node(2, true);
    run(5, 2);
    assertThat(node.cores).isEqualTo(0.1);
  }

  @Test
  void idleTimeIncludesWaitsForTheDisk() {
    assertThat(CpuClock.idleIn("cpu  10 20 30 400 5 0 6 0 0 0")).isEqualTo(405 * TICK);
    assertThat(CpuClock.idleIn("null")).isNegative();
    assertThat(CpuClock.idleIn("cpu a b c d e f")).isNegative();
  }

  @Test
  void aClockThatCountsInTicksGivesASteadyShare() {
    CpuShare share = new CpuShare(new CpuClock(() -> now / 2 / TICK * TICK, () -> 0), 2);
    List<Double> shares = new ArrayList<>();
    for (; now < 100 * TICK; now += TICK) {
      shares.add(share.sample(now, 0));
    }
    assertThat(shares.subList(10, 100)).containsOnly(1.3);
  }
}
