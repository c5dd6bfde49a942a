package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RamDiskTest {
  @TempDir private Path dir;

  @Test
  void whoIsNotRootIsToldWhatToDo() throws Exception {
    Path own = Files.createFile(dir.resolve("own"));
    int uid = (Integer) Files.getAttribute(own, "unix:uid");
    if (uid == 0) {
      Files.setAttribute(own, "unix:uid", 65_534);
    }
    assertThatThrownBy(() -> RamDisk.requireRoot(own))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("device in memory")
        .hasMessageContaining("Run as root");
  }

  @Test
  void aDeviceThatDoesNotFitIntoTheMemoryIsRefused() throws Exception {
    Path meminfo = dir.resolve("meminfo");
    Files.writeString(meminfo, "MemTotal:  9000000 kB\nMemAvailable:    1000 kB\n");
    RamDisk.requireMemory(meminfo, 500_000, 1_024_000);
    assertThatThrownBy(() -> RamDisk.requireMemory(meminfo, 500_000, 2_000_000))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("a device of 500KB in memory may need 2MB")
        .hasMessageContaining("more than the 1MB that are free")
        .hasMessageContaining("device-size");
  }

  @Test
  void aToolThatIsMissingIsNamedWithItsPackage() {
    assertThatThrownBy(() -> SystemTools.run(List.of("silkkv-no-such-tool")))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("silkkv-no-such-tool does not run")
        .hasMessageContaining("apt-get install");
  }

  @Test
  void aToolThatFailsIsQuoted() {
    assumeTrue(Files.isExecutable(Path.of("/bin/sh")));
    assertThatThrownBy(() -> SystemTools.run(List.of("/bin/sh", "-c", "echo broken; exit 3")))
        .hasMessageContaining("ended with 3: broken");
  }

  @Test
  @Tag("system")
  @Needs(Tool.LOOP_DEVICES)
  void powerComesBackAlsoWhenAnotherProcessHoldsTheDeadFileSystemForAWhile() throws Exception {
    RamDisk disk = RamDisk.journaled(Files.createDirectory(dir.resolve("ram")), dir.resolve("d"));
    try {
      disk.create(64L << 20);
      // With copies of all mounts, as a container has them while it begins.
      Process holder =
          new ProcessBuilder("unshare", "-m", "sh", "-c", "echo here; exec sleep 2").start();
      assertThat(holder.inputReader().readLine()).isEqualTo("here");
      disk.cutPower();
      assertThatThrownBy(() -> Files.createFile(disk.directory().resolve("dead")))
          .isInstanceOf(IOException.class);
      disk.restorePower();
      Files.createFile(disk.directory().resolve("alive"));
    } finally {
      disk.remove();
    }
  }

  @Test
  void nothingIsMadeAfterItsRemoval() throws Exception {
    RamDisk disk = RamDisk.measured(dir, dir.resolve("disk"));
    disk.remove();
    assertThatThrownBy(() -> disk.create(1)).isInstanceOf(IllegalStateException.class);
  }
}
