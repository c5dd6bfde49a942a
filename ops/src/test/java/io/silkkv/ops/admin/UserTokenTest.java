package io.silkkv.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.tls.BearerToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserTokenTest {
  @TempDir private Path dir;

  @Test
  void aClientFollowsTheFileAndOutlastsItsRewriting() throws IOException {
    Path file = Files.writeString(dir.resolve("token"), "old");
    BearerToken token = new UserToken("old", file).forChannels();

    Files.writeString(file, "");
    assertThat(token.authorization()).isEqualTo("Bearer old");
    Files.writeString(file, "new\n");
    assertThat(token.authorization()).isEqualTo("Bearer new");
  }

  @Test
  void aTokenStaysIfItsFileCannotBeReadAgain() {
    assertThat(new UserToken("once", dir.resolve("gone")).forChannels().authorization())
        .isEqualTo("Bearer once");
  }
}
