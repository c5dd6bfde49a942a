package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryGroupTest {
  @TempDir private Path dir;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(dir.resolve(file).getParent());
    Files.writeString(dir.resolve(file), text);
  }

  @ParameterizedTest
  @CsvSource({
    "4:memory:/own, 'cgroup rw,memory', own/a, rss, memory.limit_in_bytes",
    "0::/own, cgroup2 rw, a, anon, memory.high"
  })
  void thePageCacheGetsTheRestOfTheBudgetAndAtLeastAQuarter(
      String own, String mount, String path, String field, String limit) throws IOException {
    write("self/cgroup", own);
    write("mounts", "none " + dir + " " + mount + " 0 0");
    MemoryGroup group = new MemoryGroup(dir, "a");
    write(path + "/memory.stat", field + " 1000\n" + field + "_huge 5\n");

    write("7/status", "RssAnon:\t 3 kB");
    assertThat(group.squeeze(7, 8192)).isEqualTo(8192);
    assertThat(dir.resolve(path).resolve(limit)).hasContent("6120");

    write("7/status", "RssAnon:\t 9 kB");
    assertThat(group.squeeze(7, 8192)).isEqualTo(11 << 10);
    assertThat(dir.resolve(path).resolve(limit)).hasContent("3048");

    Files.delete(dir.resolve("7/status"));
    assertThat(group.squeeze(7, 8192)).as("of a process that has ended").isEqualTo(8192);
  }

  @Test
  void withoutAControllerTheMessageSaysWhatToDo() throws IOException {
    write("self/cgroup", "");
    write("mounts", "");
    assertThatThrownBy(() -> new MemoryGroup(dir, "a"))
        .hasMessageContaining("memory needs a control group");
  }
}
