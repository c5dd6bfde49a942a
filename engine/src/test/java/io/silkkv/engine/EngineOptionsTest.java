package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import org.junit.jupiter.api.Test;

class EngineOptionsTest {
  @Test
  void aValueOutOfRangeIsRefusedByName() {
    EngineOptions.Builder builder = EngineOptions.DEFAULTS.toBuilder();

    assertThatThrownBy(() -> builder.set(EngineOption.MEMTABLE_BYTES, 0))
        .hasMessage("memtable-bytes: '0' must be at least 1KiB");
    assertThatThrownBy(() -> builder.set(EngineOption.MAX_WAITING_MEMTABLES, 65))
        .hasMessage("max-waiting-memtables: '65' must be at most 64");
  }

  @Test
  void stopMustBeBehindTheTrigger() {
    assertThatThrownBy(() ->
            EngineOptions.DEFAULTS.toBuilder()
                .set(EngineOption.L0_COMPACTION_TRIGGER, 8)
                .set(EngineOption.L0_STOP_WRITES, 8)
                .build())
        .hasMessageContaining("l0-stop-writes must be more than l0-compaction-trigger, not 8");
  }

  @Test
  void builderStartsFromTheGivenValues() {
    EngineOptions options = EngineFixture.TINY.toBuilder().build();
    assertThat(options).isEqualTo(EngineFixture.TINY);
  }
}
