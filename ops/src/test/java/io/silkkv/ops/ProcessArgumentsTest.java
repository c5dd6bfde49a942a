package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessArgumentsTest {
  @TempDir private Path dir;

  private Path commandLine(String bytes) throws IOException {
    return Files.writeString(dir.resolve("cmdline"), bytes, ISO_8859_1);
  }

  @Test
  void bytesThatTheLocaleLostAreRecovered() throws IOException {
    String[] decoded = {"put", "k\uFFFD\uFFFD", "\uFFFD", ""};
    assertThat(
            ProcessArguments.recover(decoded, commandLine("java\0Main\0put\0k\303\244\0\377\0\0")))
        .containsExactly("put", "kä", String.valueOf(ByteText.carry(0xFF)), "");
  }

  @Test
  void argumentsFromAFileOfTheJvmStay() throws IOException {
    assertThat(ProcessArguments.recover(new String[] {"get", "ä"}, commandLine("java\0@all\0")))
        .containsExactly("get", "ä");
  }

  @Test
  void whatCannotBeRecoveredIsRefused() {
    assertThatThrownBy(() -> ProcessArguments.recover(new String[] {"\uFFFD"}, dir.resolve("none")))
        .hasMessageContaining("--hex");
  }

  @Test
  void aFileNameKeepsItsBytes() {
    Path path = UserFiles.path("/no//../a %" + ByteText.carry(0xFC));
    assertThat(UserFiles.withSuffix(path, ".x").toUri().getRawPath())
        .isEqualTo("/no/../a%20%25%FC.x");
    assertThat((Object) UserFiles.path("./a/../b/")).isEqualTo(Path.of("./a/../b"));
  }
}
