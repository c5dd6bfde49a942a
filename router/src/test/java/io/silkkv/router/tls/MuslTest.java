package io.silkkv.router.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MuslTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"/lib/ld-musl-x86_64.so.1, 1", "/usr/lib/x86_64-linux-gnu/libc.so.6, 0"})
  void onlyMuslTurnsBoringSslOff(String library, int settings) throws IOException {
    Path maps = Files.writeString(directory.resolve("maps"), "7f00-7f01 r-xp 0 00:1f 7 " + library);
    Properties system = new Properties();

    Musl.avoidBoringSsl("io.netty", directory.resolve("missing"), system);
    Musl.avoidBoringSsl("io.netty", maps, system);

    assertThat(system).hasSize(settings);
  }
}
