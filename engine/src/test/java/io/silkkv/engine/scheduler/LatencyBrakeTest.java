package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.api.Turn;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Needs;
import io.silkkv.engine.scheduler.BandwidthController.Sample;
import io.silkkv.engine.scheduler.BandwidthController.Verdicts;
import io.silkkv.engine.scheduler.VolumeShare.Verdict;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume of 100 MB/s that delays clients well before its bandwidth is used up. */
class LatencyBrakeTest {
  private static final long MB = 1_000_000;
  private static final long MILLI = 1_000_000;

  private final BandwidthController controller =
      new BandwidthController(SilkOptions.forDevice(100 * MB), 2);
  private final ClientWaits waits = new ClientWaits(0);

  private LongConsumer client = waits::synced;
  private Needs needs = new Needs(0, 0, 1e9, 0, 0, false);
  private Turn turn = Turn.PLAIN;
  private long usualNanos = MILLI;
  private long harmlessRate = 40 * MB;
  private long wantedRate = Long.MAX_VALUE;
  private long looks;
  private long moved;

  /** The average I. Beyond the harmless rate, five requests a second take 30 ms longer. */
  private long run(int seconds) {
    long sum = 0;
    for (int i = 0; i < seconds * 100; i++) {
      long allowed = controller.current().internal().total();
      long rate = Math.min(wantedRate, allowed);
      sum += allowed;
      moved += rate / 100;
      long now = ++looks * 10 * MILLI;
      client.accept(usualNanos + (rate > harmlessRate && looks % 20 == 0 ? 30 * MILLI : 0));
      Verdicts verdicts = new Verdicts(Verdict.UNKNOWN, Verdict.UNKNOWN, waits.look(now));
      controller.look(
          new Sample(now, Moved.NOTHING, new Moved(0, moved), 0, 0, needs, verdicts, turn));
    }
    return sum / (seconds * 100L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void internalWorkKeepsToWhatClientsDoNotFeel(boolean syncs) {
    client = syncs ? waits::synced : waits::read;
    run(3);
    assertThat(run(60)).isBetween(28 * MB, 40 * MB);
    assertThat(controller.current().strain().brakeRate()).isPositive();
    assertThat(controller.current().strain().harmSeconds()).isPositive();

    harmlessRate = Long.MAX_VALUE;
    run(20);
    assertThat(run(1)).isGreaterThan(90 * MB);
    assertThat(controller.current().strain().brakeRate()).isZero();
  }

  @Test
  void floorsHoldAgainstTheBrake() {
    needs = new Needs(20 * MB, 40 * MB, 1e9, 0, 0, false);
    run(3);
    assertThat(run(10)).isEqualTo(60 * MB);
    assertThat(controller.current().deepPaused()).isTrue();
  }

  @Test
  void delaysThatComeWithoutInternalWorkAreNotItsFault() {
    harmlessRate = -1;
    wantedRate = 0;
    run(30);
    wantedRate = Long.MAX_VALUE;
    assertThat(run(30)).isGreaterThan(90 * MB);
  }

  @Test
  void aDiskThatIsAlwaysSlowIsNotBraked() {
    usualNanos = 9 * MILLI;
    harmlessRate = Long.MAX_VALUE;
    run(20);
    assertThat(run(10)).isGreaterThan(90 * MB);
  }

  @Test
  void theFollowerThatHasTheTurnMayBeSlow() {
    turn = Turn.COMPACT;
    assertThat(run(10)).isGreaterThan(90 * MB);
  }
}
