package io.silkkv.node.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardLoadTest {
  private static final int WINDOW_SECONDS = 60;
  private static final int BUSY = 100;

  private final ShardLoad load = new ShardLoad();
  private int calls;

  private void run(int seconds, int perSecond, IntUnaryOperator keyOfCall) {
    runBatches(seconds, perSecond, call -> List.of(keyOfCall.applyAsInt(call)));
  }

  /** Each second has as many reads as writes. */
  private void runBatches(int seconds, int perSecond, IntFunction<List<Integer>> keysOfCall) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < perSecond; i++) {
        List<Integer> numbers = keysOfCall.apply(calls++);
        Supplier<Stream<ByteString>> keys =
            () -> numbers.stream().map(each -> ByteString.copyFromUtf8("" + (10_000_000 + each)));
        load.read(keys);
        load.written(keys);
      }
      load.poll(1, WINDOW_SECONDS, BUSY);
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

  @Test
  void batchesOfDistantKeysGiveNoSampleButBatchesOfNeighboursDo() {
    Random random = new Random(1);
    runBatches(WINDOW_SECONDS, 1000, call -> List.of(random.nextInt(1000), random.nextInt(1000)));
    assertThat(load.keys()).isEmpty();

    runBatches(
        WINDOW_SECONDS,
        1000,
        call -> {
          int key = random.nextInt(1000);
          return List.of(key + 1, key);
        });
    assertThat(load.keys()).hasSize(ShardLoad.SAMPLES);
  }
}
