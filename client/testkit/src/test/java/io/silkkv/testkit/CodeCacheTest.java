package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class CodeCacheTest {
  @Test
  void aClusterThatWouldFillTheCacheNamesTheFlagAndTheRemedy() {
    assertThatThrownBy(() -> CodeCache.require(3, jvm(true, 1, 48)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "the embedded cluster needs a code cache of 96 MiB, but this JVM has 48 MiB with"
                + " -XX:TieredStopAtLevel=1; start it with -XX:ReservedCodeCacheSize=240m");
  }

  @Test
  void aSmallCacheIsRefusedWithoutThatFlagToo() {
    assertThatThrownBy(() -> CodeCache.require(3, jvm(true, 4, 64)))
        .hasMessageContaining("has 64 MiB; start it with");
  }

  @Test
  void theRemedySufficesForTheLargestCluster() {
    assertThatNoException().isThrownBy(() -> CodeCache.require(7, jvm(true, 1, 240)));
  }

  @Test
  void oneNodeFitsTheSmallCache() {
    assertThatNoException().isThrownBy(() -> CodeCache.require(1, jvm(true, 1, 48)));
  }

  @Test
  void aJvmWithoutTheQuickCompilerIsNotRefused() {
    assertThatNoException().isThrownBy(() -> CodeCache.require(3, jvm(false, 4, 48)));
    assertThatNoException().isThrownBy(() -> CodeCache.require(3, jvm(true, 0, 48)));
  }

  private static UnaryOperator<String> jvm(boolean tiered, int level, long cacheMib) {
    Map<String, Object> options =
        Map.of(
            "TieredCompilation", tiered,
            "TieredStopAtLevel", level,
            "ReservedCodeCacheSize", cacheMib << 20);
    return name -> String.valueOf(options.get(name));
  }
}
