package io.silkkv.ops.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NemesesTest {
  @Test
  void theReferenceNamesEveryNemesis() throws IOException {
    String reference = Files.readString(Path.of("../../.github/chaos.md"));
    assertThat(Nemeses.all())
        .allSatisfy(kind -> assertThat(reference).contains("`" + kind.name() + "`"));
  }
}
