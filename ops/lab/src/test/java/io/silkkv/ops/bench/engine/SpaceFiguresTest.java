package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SpaceFiguresTest {
  private static final Map<SpaceVariant, Long> BYTES =
      new EnumMap<>(
          Map.of(
              SpaceVariant.ROCKSDB, 600L << 20,
              SpaceVariant.ROCKSDB_LZ4_ZSTD, 500L << 20,
              SpaceVariant.ROCKSDB_DICTIONARY, 400L << 20,
              SpaceVariant.SILKKV, 500L << 20,
              SpaceVariant.SILKKV_DICTIONARY, 410L << 20,
              SpaceVariant.SILKKV_NO_VERSIONS, 420L << 20,
              SpaceVariant.SILKKV_WHOLE_KEYS, 1L << 20,
              SpaceVariant.SILKKV_RAW, 800L << 20,
              SpaceVariant.SILKKV_RAW_WHOLE_KEYS, 1000L << 20));

  private final SpaceFigures figures = new SpaceFigures("set", 900L << 20, BYTES);

  @Test
  void theBestOfEachAreComparedAndWhatOnlyShowsASavingIsNot() {
    assertThat(figures.ratio()).isEqualTo(410.0 / 400);
    assertThat(figures.met()).isTrue();
  }

  @Test
  void thePriceOfVersionsIsWhatOurBestWithThemTakes() {
    Map<SpaceVariant, Long> more = new EnumMap<>(BYTES);
    more.put(SpaceVariant.SILKKV_NO_VERSIONS, 300L << 20);
    SpaceFigures less = new SpaceFigures("set", 900L << 20, more);
    assertThat(less.ratio()).isEqualTo(300.0 / 400);
    assertThat(less.ratioWithVersions()).isEqualTo(410.0 / 400);
  }

  @Test
  void savingsAreSharesOfWhatItWouldTakeWithout() {
    assertThat(figures.saved(SpaceVariant.SILKKV_DICTIONARY, SpaceVariant.SILKKV))
        .isCloseTo(0.18, within(1e-9));
    assertThat(figures.saved(SpaceVariant.SILKKV_RAW, SpaceVariant.SILKKV_RAW_WHOLE_KEYS))
        .isCloseTo(0.2, within(1e-9));
  }

  @Test
  void theTableSaysWhichTargetsAreMet() {
    Map<SpaceVariant, Long> more = new EnumMap<>(BYTES);
    more.put(SpaceVariant.SILKKV_DICTIONARY, 430L << 20);
    more.put(SpaceVariant.SILKKV_NO_VERSIONS, 430L << 20);
    SpaceReport report =
        new SpaceReport(
            List.of(figures, new SpaceFigures("other", 900L << 20, more)),
            Map.of(SteppedEngine.OURS, 1.14, SteppedEngine.THEIRS, 1.2));
    String text = report.result().document().text(100);
    assertThat(text)
        .contains("1.025", "1.075", "MISSED", "18.0%", "20.0%", "1.140", "2 of 3 targets met");
    assertThat(report.result().met()).isFalse();
  }
}
