package io.silkkv.node.figures;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class ShardLoadTest {
  private static final int WINDOW_SECONDS = 60;
  private static final int BUSY = 100;

  private final ShardLoad load = new ShardLoad();
  private int calls;

  /** Each second has as many reads as writes. */
  private void run(int seconds, int perSecond, IntUnaryOperator keyOfCall) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < perSecond; i++) {
        ByteString key = ByteString.copyFromUtf8("" + (10_000_000 + keyOfCall.applyAsInt(calls++)));
        load.read(key);
        load.written(key);
      }
      load.look(1, WINDOW_SECONDS, BUSY);
    }
  }

  @Test
  void aBurstHardlyShowsAndALastingRateDoesAfterAWindow() {
    run(1, 1000, call -> 0);
    assertThat(load.readsPerSecond()).isLessThan(60);
    run(WINDOW_SECONDS, 1000, call -> 0);
    assertThat(load.readsPerSecond()).isBetween(940.0, 1000.0).isEqualTo(load.writesPerSecond());
    run(WINDOW_SECONDS, 0, call -> 0);
    assertThat(load.readsPerSecond()).isLessThan(60);
  }

  @Test
  void onlyABusyShardIsSampled() {
    Random random = new Random(1);
    run(2 * WINDOW_SECONDS, 10, call -> random.nextInt(1000));
    assertThat(load.keys()).isEmpty();
    run(WINDOW_SECONDS, 1000, call -> random.nextInt(1000));
    assertThat(load.keys()).hasSize(ShardLoad.SAMPLES);
  }

  @Test
  void keysThatMoveOnGiveNoSampleButOneHotKeyDoes() {
    run(WINDOW_SECONDS, 1000, call -> call);
    assertThat(load.keys()).isEmpty();
    run(WINDOW_SECONDS, 1000, call -> -call / 2 + 500_000);
    assertThat(load.keys()).isEmpty();
    run(WINDOW_SECONDS, 1000, call -> 7);
    assertThat(load.keys()).containsOnly(ByteString.copyFromUtf8("10000007"));
  }
}
