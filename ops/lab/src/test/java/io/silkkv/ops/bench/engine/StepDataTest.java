package io.silkkv.ops.bench.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.silkkv.ops.bench.engine.StepData.KeyStyle;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StepDataTest {
  private static byte[] key(StepData data, long number) {
    byte[] key = new byte[StepData.KEY_BYTES];
    data.key(number, key);
    return key;
  }

  private static byte[] value(StepData data, long number, long version) {
    byte[] value = new byte[data.valueBytes()];
    data.value(number, version, value);
    return value;
  }

  @ParameterizedTest
  @EnumSource(KeyStyle.class)
  void noTwoNumbersShareAKeyNorIsOneThatWasNeverPutAmongThem(KeyStyle style) {
    StepData data = new StepData(style, 10_000, 20, 1);
    Set<ByteBuffer> keys = new HashSet<>();
    for (long i = 0; i < 2 * data.keys(); i++) {
      assertThat(keys.add(ByteBuffer.wrap(key(data, i)))).as("key of %d", i).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(KeyStyle.class)
  void keysDoNotComeInTheirOrder(KeyStyle style) {
    StepData data = new StepData(style, 10_000, 20, 1);
    int ascents = 0;
    for (long i = 1; i < data.keys(); i++) {
      ascents +=
          ByteBuffer.wrap(key(data, i - 1)).compareTo(ByteBuffer.wrap(key(data, i))) < 0 ? 1 : 0;
    }
    assertThat(ascents).isBetween(3_000, 7_000);
  }

  @Test
  void numberedKeysCountFromZeroWithoutGaps() {
    StepData data = new StepData(KeyStyle.NUMBERED, 1000, 20, 1);
    Set<String> keys = new HashSet<>();
    for (long i = 0; i < data.keys(); i++) {
      keys.add(new String(key(data, i), US_ASCII));
    }
    assertThat(keys).hasSize(1000).contains("item/00000000000", "item/00000000999");
  }

  @Test
  void aValueBelongsToItsKeyOnly() {
    StepData data = new StepData(KeyStyle.HASHED, 100, 100, 0.5);
    assertThat(data.belongs(7, value(data, 7, 0))).isTrue();
    assertThat(data.belongs(7, value(data, 7, 1))).isTrue();
    assertThat(data.belongs(7, value(data, 8, 0))).isFalse();
    assertThat(data.belongs(7, new byte[99])).isFalse();
    assertThat(data.isValue(7, 1, value(data, 7, 1))).isTrue();
    assertThat(data.isValue(7, 1, value(data, 7, 2))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.25, 0.5, 1})
  void valuesCompressAsMuchAsIsSaid(double share) throws Exception {
    StepData data = new StepData(KeyStyle.HASHED, 1000, 400, share);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (DeflaterOutputStream deflater = new DeflaterOutputStream(packed)) {
      for (int i = 0; i < data.keys(); i++) {
        deflater.write(value(data, i, 0));
      }
    }
    assertThat(packed.size() / 400_000.0).isBetween(0.97 * share, 1.1 * share);
  }

  @Test
  void whatMakesNoSenseIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new StepData(KeyStyle.HASHED, 0, 100, 1))
        .withMessageContaining("0 keys");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new StepData(KeyStyle.HASHED, 1, 7, 1))
        .withMessageContaining("7 bytes");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new StepData(KeyStyle.HASHED, 1, 100, 0))
        .withMessageContaining("compressed to 0");
  }
}
