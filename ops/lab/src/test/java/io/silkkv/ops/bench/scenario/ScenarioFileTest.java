package io.silkkv.ops.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.system.SilkVariants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenarioFileTest {
  @TempDir private Path dir;

  private String write(String name, String text) throws IOException {
    return Files.writeString(dir.resolve(name), text).toString();
  }

  @Test
  void setWinsOverTheTrialThatOverTheFileAndThatOverItsBase() throws IOException {
    write("base.yaml", "extends: speed\nseconds: 2m\ntrial: {rounds: 7}\n");
    String own = write("own.yaml", "extends: base.yaml\nrounds: 5\nkeys: 20000\n");

    ScenarioFile full = ScenarioFile.load(own, false, Map.of());
    ScenarioFile tiny = ScenarioFile.load(own, true, Map.of("keys", "30000"));

    assertThat(full.text("kind")).isEqualTo("speed");
    assertThat(full.seconds("seconds", 0)).isEqualTo(120);
    assertThat(
            List.of(full.text("rounds"), tiny.text("rounds"), full.text("keys"), tiny.text("keys")))
        .containsExactly("5", "7", "20000", "30000");
  }

  @Test
  void nestedMapsAndDottedKeysMakeTheSameVariants() throws IOException {
    String own =
        write(
            "a.yaml",
            "nodes: {raft: {pipeline-entries: 2}}\nvariants.deep: {raft.pipeline-entries: 8}\nsystems: [silkkv-deep, etcd]");
    ScenarioFile file =
        ScenarioFile.load(
            own, false, Map.of("variants.deep.io.policy", "silk:replication-weight=0"));

    SilkVariants variants = SilkVariants.read(file);

    assertThat(variants.systems(file, List.of("etcd"))).containsExactly("silkkv-deep", "etcd");
    assertThat(variants.settings("silkkv")).containsExactly("raft.pipeline-entries=2");
    assertThat(variants.settings("silkkv-deep"))
        .containsExactly(
            "raft.pipeline-entries=2",
            "raft.pipeline-entries=8",
            "io.policy=silk:replication-weight=0");
    file.refuseUnknownKeys();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|must have lines",
        "[a, b]|must have lines",
        "a: [|not valid YAML",
        "extends: a.yaml|extends itself",
        "extends: sped|did you mean 'speed'"
      })
  void aFileThatIsNoScenarioIsRefused(String text, String message) throws IOException {
    String own = write("a.yaml", text);

    assertThatThrownBy(() -> ScenarioFile.load(own, false, Map.of()))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining(message);
  }
}
