package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.history.RegisterOperation;
import org.junit.jupiter.api.Test;

class RegisterTest {
  private final Register register = new Register("k");

  @Test
  void aWriteWithTwoVersionsWasAppliedTwice() {
    register.version(1, 10);
    register.version(1, 10);
    assertThat(register.findings()).isEmpty();
    register.version(1, 11);
    assertThat(register.findings())
        .singleElement()
        .extracting(Finding::check)
        .isEqualTo("exactly-once");
  }

  @Test
  void aVersionOfTwoWritesIsFound() {
    register.version(1, 10);
    register.version(2, 10);
    assertThat(register.findings())
        .singleElement()
        .extracting(Finding::check)
        .isEqualTo("versions");
  }

  @Test
  void aRefusedWriteMustNotBeSeen() {
    register.refused(3);
    register.seen(2);
    assertThat(register.findings()).isEmpty();
    register.seen(3);
    assertThat(register.findings())
        .singleElement()
        .extracting(Finding::check)
        .isEqualTo("never applied");
  }

  @Test
  void aMissIsAReadOfTheVersionThatItFound() {
    register.miss(0, 1, 2, 7, 0);
    register.miss(0, 3, 4, 7, 10);
    register.miss(0, 5, 6, 7, 99);
    register.version(8, 10);
    assertThat(register.history())
        .containsExactly(
            RegisterOperation.read(0, 1, 2, RegisterOperation.ABSENT),
            RegisterOperation.read(0, 3, 4, 8),
            RegisterOperation.refused(0, 5, 6, 7));
  }

  @Test
  void whatMayStillComeAreOpenWrites() {
    register.add(RegisterOperation.write(0, 1, 2, 1));
    register.add(RegisterOperation.write(0, 3, RegisterOperation.OPEN, 2));
    register.add(RegisterOperation.compareAndSet(0, 3, RegisterOperation.OPEN, 1, 3));
    assertThat(register.open()).containsExactlyInAnyOrder(2, 3);
  }
}
