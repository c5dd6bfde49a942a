package io.silkkv.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CredentialOptionsTest {
  private static final Credentials ROOT =
      new Credentials(Path.of("ca"), Path.of("root.crt"), Path.of("root.key"), null);

  @TempDir private Path dir;

  private static Credentials resolve(Map<String, String> environment, String... arguments) {
    return CommandLine.populateCommand(new CredentialOptions(), arguments).resolve(environment);
  }

  @Test
  void variablesStandInForOptionsUnlessEmpty() {
    assertThat(resolve(ROOT.fileVariables())).isEqualTo(ROOT);
    assertThat(resolve(Map.of("SILKKV_CACERT", "", "SILKKV_TOKEN", "")))
        .isEqualTo(Credentials.PLAINTEXT);
  }

  @Test
  void theUserOfTheOptionsIsNeverMixedWithThatOfTheEnvironment() throws IOException {
    Path token = Files.writeString(dir.resolve("token"), "s3cret\r\n");
    assertThat(resolve(ROOT.fileVariables(), "--token-file=" + token))
        .isEqualTo(new Credentials(ROOT.ca(), null, null, new UserToken("s3cret", token)));
    assertThat(
            resolve(
                Map.of("SILKKV_TOKEN", "s3cret"),
                "--cacert=ca",
                "--cert=root.crt",
                "--key=root.key"))
        .isEqualTo(ROOT);
    assertThatThrownBy(() -> resolve(ROOT.fileVariables(), "--cert=other"))
        .hasMessageContaining("give both or neither");
  }

  @Test
  void aTokenIsNeverShown() {
    assertThat(resolve(Map.of("SILKKV_TOKEN", "s3cret")).toString()).doesNotContain("s3cret");
    assertThatThrownBy(() -> resolve(Map.of("SILKKV_TOKEN", "Bearer s3cret")))
        .hasMessageContaining("SILKKV_TOKEN holds no token")
        .hasMessageNotContaining("s3cret");
    assertThatThrownBy(() -> resolve(Map.of(), "--token-file=s3cret"))
        .hasMessageContaining("No such file")
        .hasMessageNotContaining("s3cret");
  }
}
