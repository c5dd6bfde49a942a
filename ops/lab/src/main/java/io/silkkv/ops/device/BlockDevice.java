package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The disk behind a directory, as control groups name it: whole disks only, so a partition stands
 * for the disk that it is on.
 *
 * @param number {@code major:minor}
 */
public record BlockDevice(String number) {
  private static final Path SYSFS = Path.of("/sys/dev/block");

  // Fields of a disk's stat file, and the size of its sectors on any disk.
  private static final int READS = 0;
  private static final int SECTORS_READ = 2;
  private static final int WRITES = 4;
  private static final int SECTORS_WRITTEN = 6;
  private static final int SECTOR_BYTES = 512;

  /** What disks have carried for all processes, by the kernel's counters. */
  public record Traffic(double readBytes, double writtenBytes, double requests) {
    Traffic plus(Traffic more) {
      return new Traffic(
          readBytes + more.readBytes, writtenBytes + more.writtenBytes, requests + more.requests);
    }

    public Traffic since(Traffic earlier) {
      return new Traffic(
          readBytes - earlier.readBytes,
          writtenBytes - earlier.writtenBytes,
          requests - earlier.requests);
    }

    public double bytes() {
      return readBytes + writtenBytes;
    }
  }

  /**
   * @throws OpsException when no block device is behind the directory, as with tmpfs, overlay and
   *     network file systems
   */
  public static BlockDevice of(Path directory) throws IOException {
    long device = ((Number) Files.getAttribute(directory, "unix:dev")).longValue();
    return of(directory, numberOf(device), SYSFS);
  }

  static BlockDevice of(Path directory, String number, Path sysfs) throws IOException {
    Path entry = sysfs.resolve(number);
    if (!Files.exists(entry)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          directory
              + " is on a file system without a block device of its own ("
              + number
              + "), which cannot be limited. Name a directory on a disk with --dir, or let"
              + " 'device: ram' make a device");
    }
    if (!Files.exists(entry.resolve("partition"))) {
      return new BlockDevice(number);
    }
    Path diskNumber = entry.toRealPath().resolveSibling("dev");
    return new BlockDevice(Files.readString(diskNumber).strip());
  }

  /**
   * The traffic of the disks behind these directories, each disk counted once; NaN when a directory
   * has none.
   */
  public static Traffic traffic(List<Path> directories) {
    try {
      Set<BlockDevice> disks = new HashSet<>();
      Traffic sum = new Traffic(0, 0, 0);
      for (Path directory : directories) {
        BlockDevice disk = of(directory);
        sum = disks.add(disk) ? sum.plus(disk.traffic(SYSFS)) : sum;
      }
      return sum;
    } catch (IOException | OpsException noDisk) {
      return new Traffic(Double.NaN, Double.NaN, Double.NaN);
    }
  }

  Traffic traffic(Path sysfs) throws IOException {
    String[] fields =
        Files.readString(sysfs.resolve(number).resolve("stat")).strip().split(" +", -1);
    return new Traffic(
        Double.parseDouble(fields[SECTORS_READ]) * SECTOR_BYTES,
        Double.parseDouble(fields[SECTORS_WRITTEN]) * SECTOR_BYTES,
        Double.parseDouble(fields[READS]) + Double.parseDouble(fields[WRITES]));
  }

  /** Linux packs 12 and 20 bits of major and minor into the halves of a device number. */
  static String numberOf(long device) {
    long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & ~0xfffL);
    long minor = (device & 0xff) | ((device >>> 12) & ~0xffL);
    return major + ":" + minor;
  }
}
