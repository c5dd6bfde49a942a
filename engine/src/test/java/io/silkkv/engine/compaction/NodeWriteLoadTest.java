package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeWriteLoadTest {
  private static final long MIB = 1 << 20;

  private final NodeWriteLoad node = new NodeWriteLoad();

  private boolean after(int seconds, long rate) {
    for (int i = 0; i < seconds; i++) {
      node.report(rate);
      node.tick();
    }
    return node.isInPeak();
  }

  @Test
  void aTrickleLeavesNoIdlePeriod() {
    var _ = after(100, 60 << 10);

    assertThat(after(5, 0)).isFalse();
    assertThat(node.isInIdlePeriod()).isFalse();
  }

  @Test
  void aPeakOutlastsAnEmptySecondAndEndsInAnIdlePeriod() {
    assertThat(after(30, 20 * MIB)).isTrue();
    assertThat(after(1, 0)).isTrue();
    assertThat(after(3, MIB)).isFalse();
    assertThat(after(60, MIB)).isFalse();
    assertThat(node.isInIdlePeriod()).isTrue();
    assertThat(after(200, MIB)).as("the new normal").isTrue();
  }
}
