package io.silkkv.node.platform.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.SyncCost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncCostsTest {
  @TempDir Path sysfs;

  private void write(String name, String line) throws IOException {
    Files.createDirectories(sysfs.resolve(name).getParent());
    Files.writeString(sysfs.resolve(name), line + "\n");
  }

  private void link(String name, String target) throws IOException {
    Files.createDirectories(sysfs.resolve(name).getParent());
    Files.createSymbolicLink(sysfs.resolve(name), sysfs.resolve(target));
  }

  @ParameterizedTest
  @CsvSource({
    "ext4, 77, write through, 20480, 2, 0",
    "ext4, 77, write back, 20480, 2, 1",
    "ext4, <none>, write back, 4096, 2, 1",
    "xfs, 77, write through, 1024, 1, 0",
    "zfs, 77, write through, 4096, 1, 0"
  })
  void theCostFollowsFileSystemJournalAndCache(
      String type, String journal, String cache, int bytes, int requests, int flushes)
      throws IOException {
    write("nvme0n1/queue/write_cache", cache);
    write("nvme0n1/p2/uevent", "DEVNAME=nvme0n1p2");
    write("fs/ext4/nvme0n1p2/journal_task", journal);
    link("dev/block/259:2", "nvme0n1/p2");

    assertThat(new SyncCosts(sysfs).of(type, 66306))
        .isEqualTo(new SyncCost(bytes, requests, flushes));
  }

  /** A partition of dm, on md, on a partition of one disk and on a whole one. */
  @ParameterizedTest
  @CsvSource({
    "write back, write through, write through, 0",
    "write back, write back, write through, 1",
    "write back, write through, write back, 1",
    "write through, write back, write back, 0"
  })
  void aStackedDeviceHasACacheOnlyIfAMemberHas(String top, String one, String other, int flushes)
      throws IOException {
    write("dm-0/queue/write_cache", top);
    write("dm-0/p1/uevent", "DEVNAME=dm-0p1");
    write("md0/queue/write_cache", "write back");
    write("sda/queue/write_cache", one);
    write("sda/sda1/uevent", "DEVNAME=sda1");
    write("sdb/queue/write_cache", other);
    Files.createDirectory(sysfs.resolve("sdb/slaves"));
    link("dev/block/253:1", "dm-0/p1");
    link("dm-0/slaves/md0", "md0");
    link("md0/slaves/sda1", "sda/sda1");
    link("md0/slaves/sdb", "sdb");

    assertThat(new SyncCosts(sysfs).of("xfs", (253 << 8) | 1).flushRequests()).isEqualTo(flushes);
  }

  @Test
  void anotherOperatingSystemTellsNothing() {
    assertThat(new SyncCosts(sysfs).of("apfs", 1)).isEqualTo(SyncCost.UNKNOWN);
  }
}
