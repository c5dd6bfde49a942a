package io.silkkv.node.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.net.admission.Admission.Decision;
import io.silkkv.node.net.admission.Admission.Load;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmissionTest {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 4_800;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # priority, load, socket, elapsed, decision
          FOREGROUND, NONE,       9000, 4799, SERVE
          FOREGROUND, NONE,          0, 4800, SHED_EXPIRED
          FOREGROUND, FOREGROUND,    0,    0, SERVE
          FOREGROUND, OVERLOAD,   4500,    0, SERVE
          FOREGROUND, OVERLOAD,   4501,    0, SHED_WAITING
          FOREGROUND, FLOOD,      1600,    0, SERVE
          FOREGROUND, FLOOD,      1601,    0, SHED_WAITING
          STEP,       FLOOD,      1601,    0, SHED_WAITING
          BACKGROUND, NONE,          0,    0, SERVE
          BACKGROUND, FOREGROUND,    0,    0, DELAY
          BACKGROUND, OVERLOAD,      0,    0, SHED_BACKGROUND
          RENEWAL,    FLOOD,      9000, 4799, SERVE
          CONTROL,    OVERLOAD,   9000, 4799, SERVE
          RENEWAL,    NONE,          0, 4800, SHED_EXPIRED
          """)
  void decides(Priority priority, Load load, long socket, long elapsed, Decision expected) {

    assertThat(Admission.decide(priority, load, TIMEOUT * MILLI, socket * MILLI, elapsed * MILLI))
        .isEqualTo(expected);
  }

  @Test
  void aTimeInTheSocketWithinItsOwnErrorShedsNoCall() {
    assertThat(Admission.decide(Priority.FOREGROUND, Load.FLOOD, 20 * MILLI, 100 * MILLI, 0))
        .isEqualTo(Decision.SERVE);
  }
}
