package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostTest {
  @Test
  void onlyANodeBelowHalfACoreSaysThatItIsSmall() {
    assertThat(Host.sizeWarning(0.25).orElseThrow()).contains("small", "0.25 CPUs", "at least 0.5");
    assertThat(Host.sizeWarning(0.5)).isEmpty();
    assertThat(Host.sizeWarning(0)).as("an unknown quota").isEmpty();
  }
}
