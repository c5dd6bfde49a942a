package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.MemFileSystem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineLongKeysTest {
  private static final int DATA_BYTES = 6 << 20;
  private static final String VALUE = "v".repeat(1000);

  @ParameterizedTest
  @ValueSource(ints = {300, 1000, 4000, 16_000})
  void openTablesKeepFewKeysOfALongCommonPrefixOnTheHeap(int prefixBytes) {
    String prefix = "p".repeat(prefixBytes);
    int keys = DATA_BYTES / (prefixBytes + VALUE.length());
    try (EngineFixture fixture = new EngineFixture(new MemFileSystem(), EngineOptions.DEFAULTS)) {
      for (int i = 0; i < keys; i++) {
        fixture.put(prefix + i, VALUE);
      }
      fixture.rotate("").join();

      // Any table holds its first key, and its last one twice.
      assertThat(fixture.resources.usage().tableMemoryBytes())
          .isLessThan(DATA_BYTES / 300 + 3L * prefixBytes);
      for (int i = 0; i < keys; i += 37) {
        assertThat(fixture.get(prefix + i)).isEqualTo(VALUE);
        assertThat(fixture.get(prefix + i + "/")).isNull();
      }
    }
  }
}
