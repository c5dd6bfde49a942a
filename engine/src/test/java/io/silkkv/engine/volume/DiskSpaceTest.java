package io.silkkv.engine.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineIoException;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSpaceTest {
  @ParameterizedTest
  @CsvSource({
    "No space left on device, true",
    "There is not enough space on the disk, true",
    "Input/output error, false"
  })
  void aFullDiskIsKnownByItsMessageWhenThereIsSpaceAgain(String message, boolean full) {
    var failure = new EngineIoException("flush", new IOException(message));

    assertThat(DiskSpace.isFromFullDisk(failure, 1L << 40)).isEqualTo(full);
  }
}
