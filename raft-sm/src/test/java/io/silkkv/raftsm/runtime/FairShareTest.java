package io.silkkv.raftsm.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FairShareTest {
  private static long limit(long budget, long... uses) {
    FairShare share = new FairShare(budget);
    share.update(LongStream.of(uses));
    return share.getAsLong();
  }

  @Test
  void whatOthersLeaveGoesToThoseThatNeedIt() {
    assertThat(limit(1_000)).isEqualTo(1_000);
    assertThat(limit(1_000, 0, 0, 0, 10)).isEqualTo(1_000);
    assertThat(limit(1_000, 100, 200, 0, 300)).isEqualTo(700);
    assertThat(limit(1_000, 100, 900, 0, 800)).isEqualTo(450);
    assertThat(limit(1_000, 900, 900, 900, 900)).isEqualTo(250);
  }
}
