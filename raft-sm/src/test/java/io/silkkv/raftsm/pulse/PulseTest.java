package io.silkkv.raftsm.pulse;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node a asks node b, which the test plays. */
class PulseTest {
  private enum Peer {
    ANSWERS,
    SILENT,
    REFUSES,
    MUTE
  }

  private final World world = new World(1, line -> {});
  private final Host host = new Host(world, "a", 1);
  private final Links links = new Links();
  private final Pulse pulse = pulseOf("a");
  private final Pulse other = pulseOf("b");
  private final List<Liveness> changes = new ArrayList<>();
  private final List<Byte> reports = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  private Peer peer = Peer.ANSWERS;
  private Duration roundTrip = Duration.ofMillis(1);
  private PulseLinks.Listener stream;
  private int beats;
  private int reconnects;

  private final class Links implements PulseLinks {
    @Override
    public Link open(String peerId, Listener listener) {
      stream = listener;
      return new Link() {
        @Override
        public void send(Beat beat) {
          beats++;
          Runnable echo = () -> listener.echoed(other.answer(beat));
          switch (peer) {
            case ANSWERS -> world.after(roundTrip, echo);
            case SILENT -> held.add(echo);
            case REFUSES, MUTE -> world.after(roundTrip, () -> listener.ended(peer == Peer.MUTE));
          }
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public void reconnect(String peerId) {
      reconnects++;
    }
  }

  private Pulse pulseOf(String self) {
    return new Pulse(
        self,
        links,
        () -> Set.of("a", "b"),
        Duration.ofSeconds(1),
        host.timer(self),
        host.nanoTime());
  }

  @BeforeEach
  void start() {
    pulse.listen(
        new Pulse.Listener() {
          @Override
          public void changed(String peerId, Liveness liveness) {
            changes.add(liveness);
          }

          @Override
          public void echoed(String peerId, long roundTripNanos, byte @Nullable [] report) {
            if (report != null && report.length > 0) {
              reports.add(report[0]);
            }
          }
        });
    pulse.start();
  }

  private void settle() {
    world.run(Duration.ofSeconds(25));
    changes.clear();
    beats = 0;
  }

  /** From the last answer on, for a peer that is watched closely. */
  private long millisUntilSuspected() {
    pulse.expect("b");
    world.run(Duration.ofMillis(100));
    peer = Peer.SILENT;
    long began = world.now();
    boolean _ =
        world.runUntil(() -> pulse.liveness("b") == Liveness.SUSPECT, Duration.ofMinutes(1));
    return world.since(began).toMillis();
  }

  private void resume() {
    peer = Peer.ANSWERS;
    held.forEach(Runnable::run);
    held.clear();
  }

  @Test
  void aCalmPeerIsLateAfterATickAndSuspectedAfterTheFloor() {
    settle();

    assertThat(millisUntilSuspected()).isBetween(200L, 260L);
    assertThat(changes).containsExactly(Liveness.LATE, Liveness.SUSPECT);
  }

  @Test
  void aYoungPeerGetsASecond() {
    world.run(Duration.ofSeconds(5));

    assertThat(millisUntilSuspected()).isBetween(1_000L, 1_060L);
  }

  @Test
  void theLimitFollowsTheDelaysButForgetsThemAndIgnoresOutages() {
    roundTrip = Duration.ofMillis(150);
    settle();
    assertThat(changes).isEmpty();
    assertThat(millisUntilSuspected()).isBetween(350L, 600L);
    world.run(Duration.ofSeconds(5));
    resume();

    roundTrip = Duration.ofMillis(1);
    settle();
    assertThat(millisUntilSuspected()).isLessThan(260);
    world.run(Duration.ofSeconds(5));
    resume();
    assertThat(millisUntilSuspected()).isLessThan(260);
  }

  @Test
  void aPauseThatComesAgainWithinAMinuteCausesNoSuspicion() {
    settle();
    assertThat(millisUntilSuspected()).isLessThan(260);
    world.run(Duration.ofMillis(100));
    resume();

    world.run(Duration.ofSeconds(59));
    assertThat(millisUntilSuspected()).isBetween(600L, 760L);
    world.run(Duration.ofSeconds(5));
    resume();

    world.run(Duration.ofSeconds(60));
    assertThat(millisUntilSuspected()).isLessThan(260);
  }

  @Test
  void afterLongDelaysNoPeerIsSuspectedBeforeRaftsTimerHasFired() {
    settle();
    assertThat(millisUntilSuspected()).isLessThan(260);
    world.run(Duration.ofMillis(600));
    resume();
    assertThat(millisUntilSuspected()).isBetween(2_000L, 2_060L);
  }

  @Test
  void aPauseOfThisProcessIsNoEvidence() {
    settle();
    peer = Peer.SILENT;
    pulse.expect("b");
    world.run(Duration.ofMillis(30));

    host.pause(Duration.ofSeconds(3));
    world.run(Duration.ofMillis(3_050));

    assertThat(changes).doesNotContain(Liveness.SUSPECT);
  }

  @Test
  void anyMessageIsASignOfLifeButAConnectionWithoutEchoesIsReplaced() {
    settle();
    peer = Peer.SILENT;
    world.every(() -> Duration.ofMillis(50), () -> pulse.heard("b", true));

    world.run(Duration.ofSeconds(9));
    assertThat(reconnects).isZero();
    world.run(Duration.ofSeconds(3));

    assertThat(reconnects).isOne();
    assertThat(changes).doesNotContain(Liveness.SUSPECT);
    assertThat(beats).isLessThan(10);
  }

  @Test
  void aResetIsNoDeathButARefusalAfterItIsThoughOldMessagesStillCome() {
    settle();
    stream.ended(false);
    world.run(Duration.ofSeconds(1));
    assertThat(changes).containsExactly(Liveness.LATE, Liveness.ALIVE);

    peer = Peer.REFUSES;
    stream.ended(false);
    world.run(Duration.ofMillis(5));
    pulse.heard("b", true);
    world.run(Duration.ofMillis(5));
    assertThat(pulse.liveness("b")).isEqualTo(Liveness.SUSPECT);

    peer = Peer.ANSWERS;
    world.run(Duration.ofSeconds(1));
    assertThat(pulse.liveness("b")).isEqualTo(Liveness.ALIVE);
  }

  @Test
  void aReleaseWithoutAPulseLivesUntilItRefuses() {
    peer = Peer.MUTE;
    settle();
    assertThat(pulse.isMute("b")).isTrue();
    assertThat(pulse.liveness("b")).isEqualTo(Liveness.ALIVE);

    peer = Peer.REFUSES;
    world.run(Duration.ofMillis(600));

    assertThat(pulse.liveness("b")).isEqualTo(Liveness.SUSPECT);
  }

  @Test
  void anIdlePeerIsAskedTwiceASecondAndSendsEachReportOnce() {
    settle();
    other.publish(new byte[] {1});
    world.run(Duration.ofSeconds(5));
    other.publish(new byte[] {2});
    world.run(Duration.ofSeconds(5));

    assertThat(reports).containsExactly((byte) 1, (byte) 2);
    assertThat(beats).isBetween(19, 21);
  }
}
