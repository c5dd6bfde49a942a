package io.silkkv.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MaxMinShareTest {
  @Test
  void thoseWhoWantLittleGetItAndTheOthersEqualParts() {
    assertThat(MaxMinShare.level(1000, new double[] {500, 0, 80, 450}, 1.25)).isEqualTo(450);
    assertThat(MaxMinShare.level(1000, new double[] {900, 900, 900, 900}, 1.25)).isEqualTo(250);
  }

  @Test
  void loneTakerMayHaveTheWhole() {
    assertThat(MaxMinShare.level(1000, new double[] {0, 0, 10}, 1.25)).isEqualTo(1000);
    assertThat(MaxMinShare.level(900, new double[0], 1.25)).isEqualTo(900);
  }
}
