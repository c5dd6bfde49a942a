package io.silkkv.node.cluster.view;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.cluster.view.ClientPort.Need;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientPortTest {
  private static final Heard BY_PULSE = new Heard(DelayReport.getDefaultInstance(), 1);
  private static final DelayReport BY_PROBE = DelayReport.newBuilder().setAllowedCpus(2).build();
  private static final NodeStatus STATUS = NodeStatus.newBuilder().setNodeId("n2").build();

  private final List<CompletableFuture<DelayReport>> probes = new ArrayList<>();
  private long now;
  private NodeStatus status = STATUS;
  private final ClientPort port =
      new ClientPort(
          new ClientPort.Calls(this::probe, () -> completedFuture(Optional.ofNullable(status))),
          0,
          Runnable::run,
          () -> now,
          () -> {});

  private CompletableFuture<DelayReport> probe() {
    probes.add(new CompletableFuture<>());
    return probes.getLast();
  }

  /** Returns what the last one has heard. */
  private Heard rounds(int count, Heard byPulse, long answerMillis) {
    Heard heard = null;
    for (int i = 0; i < count; i++) {
      heard = port.round(byPulse, Need.USED);
      now += TimeUnit.MILLISECONDS.toNanos(answerMillis);
      probes.forEach(probe -> probe.complete(BY_PROBE));
    }
    return heard;
  }

  @BeforeEach
  void hearThePulse() {
    assertThat(rounds(4, BY_PULSE, 1)).isEqualTo(BY_PULSE);
    probes.clear();
  }

  @Test
  void aWorkingPortIsProbedEveryTwoSeconds() {
    assertThat(rounds(20, BY_PULSE, 1)).isEqualTo(BY_PULSE);
    assertThat(probes).hasSize(5);
    assertThat(port.status()).isNull();
  }

  @Test
  void aNodeWithoutReportsIsAskedInEachRound() {
    assertThat(rounds(20, null, 1).delays()).isEqualTo(BY_PROBE);
    assertThat(probes).hasSize(20);
    assertThat(port.status()).isEqualTo(STATUS);
  }

  @Test
  void aPortThatAnswersProbesWithoutTheNodesStatusIsSilent() {
    status = null;
    var _ = rounds(6, null, 1);
    assertThat(port.isSilent()).isTrue();

    status = STATUS;
    var _ = rounds(1, null, 1);
    assertThat(port.isSilent()).isFalse();
  }

  @Test
  void theRoundTripOfASlowPortCounts() {
    assertThat(rounds(8, BY_PULSE, 300).roundTripNanos()).isEqualTo(300_000_000);
  }

  @Test
  void thePulseDoesNotHideASilentPortAndALateFailureNotAMendedOne() {
    for (int i = 0; i < 8; i++) {
      var _ = port.round(BY_PULSE, Need.USED);
    }
    assertThat(port.round(BY_PULSE, Need.USED)).isNull();
    assertThat(port.isSilent()).as("2.5 s after the first probe without an answer").isFalse();
    assertThat(port.round(BY_PULSE, Need.USED)).isNull();
    assertThat(port.isSilent()).isTrue();
    assertThat(port.answers()).isFalse();

    probes.getLast().complete(BY_PROBE);
    probes.getFirst().completeExceptionally(new IllegalStateException("too late"));

    assertThat(port.answers()).isTrue();
  }
}
