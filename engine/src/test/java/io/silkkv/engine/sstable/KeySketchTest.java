package io.silkkv.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.engine.api.Slice;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySketchTest {
  private static KeySketch of(int from, int to) {
    KeySketch sketch = new KeySketch();
    for (int i = from; i < to; i++) {
      sketch.add(Slice.utf8("key" + i));
    }
    return sketch;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 50, 2_500, 3_000, 200_000})
  void estimatesFewAndManyKeys(int keys) {
    assertThat(of(0, keys).distinctKeys()).isCloseTo(keys, withinPercentage(10));
  }

  @Test
  void aUnionCountsSharedKeysOnce() {
    KeySketch union = KeySketch.union(List.of(of(0, 20_000), of(10_000, 30_000), of(0, 5)));

    assertThat(union.distinctKeys()).isEqualTo(of(0, 30_000).distinctKeys());
  }
}
