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

class CpuGroupTest {
  @TempDir private Path dir;

  private void mount(String own, String mounts) throws IOException {
    Files.writeString(Files.createDirectory(dir.resolve("self")).resolve("cgroup"), own);
    Files.writeString(dir.resolve("mounts"), mounts);
  }

  @ParameterizedTest
  @CsvSource({
    "'1:cpu,cpuacct:/own', 'cgroup rw,cpu,cpuacct', own/a, cpu.cfs_quota_us, 3000",
    "0::/own, cgroup2 rw, a, cpu.max, 3000 20000"
  })
  void aProcessGetsItsShareOfEachPeriod(
      String own, String mount, String path, String file, String quota) throws IOException {
    mount(
        "3:cpuset:/other\n" + own,
        "none " + dir + "/set cgroup rw,cpuset 0 0\nnone " + dir + " " + mount + " 0 0");

    new CpuGroup(dir, "a").limit(7, 15);

    assertThat(dir.resolve(path).resolve(file)).hasContent(quota);
    assertThat(dir.resolve(path).resolve("cgroup.procs")).hasContent("7");
  }

  @Test
  void withoutAControllerTheMessageSaysWhatToDo() throws IOException {
    mount("", "");
    assertThatThrownBy(() -> new CpuGroup(dir, "a"))
        .hasMessageContaining("overload-cpu needs a control group");
  }
}
