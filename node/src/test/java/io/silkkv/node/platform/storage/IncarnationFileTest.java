package io.silkkv.node.platform.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.disk.LocalMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncarnationFileTest {
  private static final String TEXT =
      """
      silkkv-founding 2
      ticket 00000000-0000-0005-0000-000000000006
      proposals 00000000-0000-0003-0000-000000000004,00000000-0000-0001-0000-000000000002
      id 00000000-0000-0003-0000-000000000004
      started 1,2,10
      """;

  @TempDir Path root;

  private DataDirectory open() throws IOException {
    var owner = new DataDirectory.Owner(new UUID(9, 9), "n1");
    return DataDirectory.open(
        new LocalMount(), root, owner, DataDirectory.Claim.FOUND, () -> new UUID(0, 0));
  }

  @Test
  void theFormatStays() throws IOException {
    try (DataDirectory directory = open()) {
      IncarnationFile written =
          IncarnationFile.read(directory)
              .holding(new UUID(5, 6))
              .proposing(new UUID(3, 4))
              .proposing(new UUID(1, 2))
              .belongingTo(new UUID(3, 4), Set.of(10L, 1L, 2L));
      written.write(directory);

      assertThat(root.resolve("FOUNDING")).hasContent(TEXT);
      assertThat(IncarnationFile.read(directory)).isEqualTo(written);
    }
  }

  @Test
  void formatOneIsRead() throws IOException {
    try (DataDirectory directory = open()) {
      Files.writeString(
          root.resolve("FOUNDING"),
          """
          silkkv-founding 1
          promised 7
          accepted 3
          proposal 00000000-0000-0001-0000-000000000002
          id 00000000-0000-0003-0000-000000000004
          started 1,2,10
          """);
      assertThat(IncarnationFile.read(directory))
          .isEqualTo(IncarnationFile.NONE.belongingTo(new UUID(3, 4), Set.of(1L, 2L, 10L)));
    }
  }

  @Test
  void aDamagedFileIsNamedWithItsRemedy() throws IOException {
    try (DataDirectory directory = open()) {
      for (String damaged : new String[] {"", TEXT.replace("id 0000", "id x")}) {
        Files.writeString(root.resolve("FOUNDING"), damaged);
        assertThatThrownBy(() -> IncarnationFile.read(directory))
            .isInstanceOf(DataDirectoryException.class)
            .hasMessageContainingAll("FOUNDING is damaged", "remove it");
      }
    }
  }
}
