package io.silkkv.engine.io;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LibcFunctionTest {
  private static final int EBADF = 9;

  @Test
  void aCallReturnsItsResult() {
    assertThat(LibcFunction.of("getpid", JAVA_INT).call()).isEqualTo(ProcessHandle.current().pid());
  }

  @Test
  void aCallThatFailsReturnsItsCause() {
    long result = LibcFunction.of("close", JAVA_INT, JAVA_INT).call(-1);

    assertThat(result).isEqualTo(-EBADF);
    assertThat(LibcFunction.failure("closing", result)).hasMessageStartingWith("closing failed: ");
  }

  @Test
  void aFunctionThatTheSystemLacksIsNamed() {
    assertThatThrownBy(() -> LibcFunction.of("no_such_function", JAVA_INT))
        .isInstanceOf(UnsatisfiedLinkError.class)
        .hasMessageContaining("no_such_function");
  }
}
