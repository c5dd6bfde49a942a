package io.silkkv.node.platform.disk;

import io.silkkv.engine.api.SyncCost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds a volume's {@link SyncCost} from what Linux tells of its file system and its device.
 *
 * @param sysfs where that is mounted; without it, a volume has a journal and no volatile cache
 */
record SyncCosts(Path sysfs) {
  /**
   * Ext4 journals whole blocks: a descriptor, the inode, the block bitmap and the group's
   * descriptor. The commit block follows in a second request, which carries the flush.
   */
  private static final int EXT4_COMMIT_BYTES = 5 * 4096;

  /** XFS logs only the changed bytes, in a few sectors. */
  private static final int XFS_COMMIT_BYTES = 1024;

  /**
   * @param type of the file system
   * @param device {@code st_dev} of one of its files
   */
  SyncCost of(String type, long device) {
    long major = (device >>> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
    Path block = sysfs.resolve("dev/block/" + major + ":" + minor);
    int flushes = hasVolatileCache(block) ? 1 : 0;
    if (type.equals("ext4") && hasJournal(block)) {
      return new SyncCost(EXT4_COMMIT_BYTES, 2, flushes);
    }
    return new SyncCost(
        type.equals("xfs") ? XFS_COMMIT_BYTES : SyncCost.UNKNOWN.commitBytes(),
        1 + flushes,
        flushes);
  }

  /**
   * Whether a flush reaches a disk. A stacked device may claim a cache whatever its members have:
   * md always does, and so does dm above it. Linux drops the flush at a member without one.
   */
  private static boolean hasVolatileCache(Path block) {
    // A partition has the queue and the members of its disk.
    Path disk = Files.isDirectory(block.resolve("queue")) ? block : block.resolve("..");
    if (!lines(disk.resolve("queue/write_cache")).contains("write back")) {
      return false;
    }
    List<Path> members = children(disk.resolve("slaves"));
    return members.isEmpty() || members.stream().anyMatch(SyncCosts::hasVolatileCache);
  }

  private static List<Path> children(Path directory) {
    try (Stream<Path> all = Files.list(directory)) {
      return all.toList();
    } catch (IOException absent) {
      return List.of();
    }
  }

  private boolean hasJournal(Path block) {
    return lines(block.resolve("uevent")).stream()
        .filter(line -> line.startsWith("DEVNAME="))
        .map(line -> sysfs.resolve("fs/ext4").resolve(line.substring(line.indexOf('=') + 1)))
        .noneMatch(system -> lines(system.resolve("journal_task")).contains("<none>"));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
