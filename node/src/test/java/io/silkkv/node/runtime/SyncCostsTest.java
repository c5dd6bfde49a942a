package io.silkkv.node.runtime;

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
    Files.createSymbolicLink(
        Files.createDirectories(sysfs.resolve("dev/block")).resolve("259:2"),
        sysfs.resolve("nvme0n1/p2"));

    assertThat(new SyncCosts(sysfs).of(type, 66306))
        .isEqualTo(new SyncCost(bytes, requests, flushes));
  }

  @Test
  void anotherOperatingSystemTellsNothing() {
    assertThat(new SyncCosts(sysfs).of("apfs", 1)).isEqualTo(SyncCost.UNKNOWN);
  }
}
