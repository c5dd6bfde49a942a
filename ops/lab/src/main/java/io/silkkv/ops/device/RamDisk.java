package io.silkkv.ops.device;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A block device in memory with a file system on it: a file in a tmpfs, a loop device over the file
 * (without the page cache in between), and ext4 on that. It answers in microseconds and always
 * alike, so that what is measured is the limit and not the host's disk. A {@link #cloud} disk has a
 * {@link FuseVolume} between the loop device and the file.
 *
 * <pre>
 * ROOT/ram/         tmpfs, just large enough
 * ROOT/ram/image    behind /dev/loopN
 * DIRECTORY/        ext4 on /dev/loopN
 * </pre>
 *
 * <p>Removing takes everything away in reverse order. Thread-safe: it may also be removed when the
 * process is told to end.
 */
public final class RamDisk {
  /** What ext4 and the image's own file system keep for themselves. */
  private static final long OVERHEAD_BYTES = 64L << 20;

  private static final int PIECE_BYTES = 1 << 20;

  /** For the system that is measured, which finds no memory that the device has not used yet. */
  private static final long SYSTEM_BYTES = 2L << 30;

  private static final int UMOUNT_TRIES = 50;
  private static final int RESTORE_TRIES = 3_000;

  private final Path root;
  private final Path directory;
  private final boolean journal;
  private final FileSystemType type;
  private final @Nullable FuseVolume volume;

  /** What to do at the end, the last thing made first. */
  @GuardedBy("this")
  private final Deque<List<String>> undo = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable String loop;

  @GuardedBy("this")
  private boolean removed;

  @GuardedBy("this")
  private @Nullable HeldFault frozen;

  @GuardedBy("this")
  private @Nullable ControlGroup throttled;

  private RamDisk(
      Path root,
      Path directory,
      boolean journal,
      FileSystemType type,
      @Nullable FuseVolume volume) {
    this.type = type;
    this.volume = volume;
    this.root = root;
    this.directory = directory;
    this.journal = journal;
  }

  /**
   * One to be measured: without a journal, whose commits would be a second writer that nobody
   * counts, and with all its memory from the start: a page that is written for the first time takes
   * several times as long, and a virtual machine may have to ask its host for it. Makes nothing
   * yet.
   *
   * @param root an existing, empty directory
   */
  public static RamDisk measured(Path root, Path directory) {
    return new RamDisk(root, directory, false, FileSystemType.EXT4, null);
  }

  /**
   * One whose power can be cut: its journal brings it back to what was synced. Makes nothing yet.
   *
   * @param root an existing, empty directory
   * @param directory where it is mounted; does not exist, or is empty
   */
  public static RamDisk journaled(Path root, Path directory) {
    return new RamDisk(root, directory, true, FileSystemType.EXT4, null);
  }

  /** A {@link #journaled} one that takes a {@link #limit}. Makes nothing yet. */
  public static RamDisk cloud(Path root, Path directory, FileSystemType type) {
    return new RamDisk(
        root, directory, true, type, new FuseVolume(root.resolve("ram").resolve("image")));
  }

  /**
   * Makes the device and mounts it. After a failure, {@link #remove} takes away what was made.
   *
   * @param bytes space for data; a device to be measured takes it from memory at once, others as
   *     they are filled
   * @throws OpsException when this is not root, a tool is missing or a step fails
   */
  public synchronized void create(long bytes) throws IOException, InterruptedException {
    if (removed) {
      throw new IllegalStateException("the RAM disk in " + root + " is removed");
    }
    requireRoot(Path.of("/proc/self"));
    // Whole megabytes: a device has whole sectors.
    long imageBytes = ((bytes + OVERHEAD_BYTES + bytes / 20) >> 20) << 20;
    long needed = journal ? bytes : imageBytes + SYSTEM_BYTES;
    requireMemory(Path.of("/proc/meminfo"), bytes, needed);
    Path ram = Files.createDirectory(root.resolve("ram"));
    Files.createDirectories(directory);
    String size = "size=" + (imageBytes + OVERHEAD_BYTES);
    SystemTools.run(List.of("mount", "-t", "tmpfs", "-o", size, "none", ram.toString()));
    // A mount namespace made meanwhile keeps the loop device, and so its image, until it ends.
    undo.push(List.of("umount", "--lazy", ram.toString()));
    Path image = ram.resolve("image");
    try (SeekableByteChannel channel =
        Files.newByteChannel(image, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
      for (long at = journal ? imageBytes - PIECE_BYTES : 0; at < imageBytes; at += PIECE_BYTES) {
        channel.position(at).write(piece.clear());
      }
    }
    if (volume != null) {
      volume.mount();
      image = volume.file();
      undo.push(List.of("umount", "--lazy", image.toString()));
    }
    loop =
        SystemTools.run(List.of("losetup", "--find", "--show", "--direct-io=on", image.toString()));
    undo.push(List.of("losetup", "--detach", loop));
    if (volume != null) {
      // A cloud volume has no volatile cache, so it gets no flushes. The setting outlives a detach.
      SystemTools.run(setWriteCache(loop, "write through"));
      undo.push(setWriteCache(loop, "write back"));
    }
    SystemTools.run(type.make(loop, journal));
    mount(loop);
    undo.push(List.of("umount", directory.toString()));
    Files.deleteIfExists(directory.resolve("lost+found"));
  }

  private static List<String> setWriteCache(String device, String mode) {
    return List.of("sh", "-c", "echo $1 >/sys/block/${0##*/}/queue/write_cache", device, mode);
  }

  /** Sets the speed of a {@link #cloud} disk, for all who use it. */
  public void limit(VolumeLimits limits) throws IOException {
    link().limit(limits);
  }

  /** What carries the bytes of a {@link #cloud} disk. */
  public VolumeLink link() throws IOException {
    return Objects.requireNonNull(volume, "only a cloud disk has a link").link();
  }

  private void mount(String device) throws InterruptedException {
    SystemTools.run(
        List.of("mount", "-t", type.toString(), "-o", "noatime", device, directory.toString()));
  }

  /**
   * The file system is gone as after a power cut: nothing that is not synced reaches the device any
   * more, and every call fails. Who uses it must be ended before {@link #restorePower}.
   */
  public synchronized void cutPower() throws InterruptedException {
    SystemTools.run(List.of("xfs_io", "-x", "-c", "shutdown", directory.toString()));
  }

  /**
   * The file system is back, with what had been synced. A process that got copies of all mounts
   * when it began, as containers do, may keep the dead one for a while; until then the device comes
   * back as dead as it was.
   *
   * @throws OpsException when that takes minutes
   */
  public synchronized void restorePower() throws InterruptedException {
    for (int left = RESTORE_TRIES; left > 0; left--) {
      runWhenFree(List.of("umount", directory.toString()));
      mount(Objects.requireNonNull(loop));
      if (takesFiles()) {
        return;
      }
      pause();
    }
    throw new OpsException(
        ExitCode.FAULT,
        "the file system at "
            + directory
            + " stays dead: another process has a copy of the mount; look for it with 'grep "
            + loop
            + " /proc/*/mountinfo'");
  }

  /** Every write waits until {@link #restoreSpeed}, and its process cannot even be killed. */
  public synchronized void stall() throws IOException {
    frozen = HeldFault.freeze(directory);
  }

  /** Limits the reads and the writes of one process, until {@link #restoreSpeed}. */
  public synchronized void throttle(long pid, int requestsPerSecond) throws IOException {
    BlockDevice device = BlockDevice.of(directory);
    throttled =
        ControlGroup.create(
            Files.readAllLines(Path.of("/proc/mounts")),
            "silkkv-bench-" + ProcessHandle.current().pid() + "-" + device.number(),
            device);
    throttled.add(pid);
    throttled.limitRequests(requestsPerSecond);
  }

  /** Ends a stall and a limit, if there is one. */
  public synchronized void restoreSpeed() throws IOException {
    if (frozen != null) {
      frozen.close();
      frozen = null;
    }
    if (throttled != null) {
      throttled.limitRequests(0);
    }
  }

  private boolean takesFiles() {
    try {
      Files.delete(Files.createTempFile(directory, "power", ""));
      return true;
    } catch (IOException dead) {
      return false;
    }
  }

  /**
   * @param meminfo of the process file system; without one, nothing is checked
   * @param bytes space for data on the device
   * @param needed by the device, and by what must run beside it
   * @throws OpsException when there is less
   */
  static void requireMemory(Path meminfo, long bytes, long needed) throws IOException {
    if (!Files.isReadable(meminfo)) {
      return;
    }
    for (String line : Files.readAllLines(meminfo)) {
      if (line.startsWith("MemAvailable:")) {
        long available = Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
        if (available < needed) {
          throw new OpsException(
              ExitCode.BAD_INPUT,
              "a device of "
                  + ByteSize.text(bytes)
                  + " in memory may need "
                  + ByteSize.text(needed)
                  + " with what runs beside it, more than the "
                  + ByteSize.text(available)
                  + " that are free. Lower the prefill, seconds or rate of the scenario, or its device-size");
        }
      }
    }
  }

  /**
   * @param own something that belongs to the user of this process
   * @throws OpsException when that is not root
   */
  static void requireRoot(Path own) throws IOException {
    if (((Number) Files.getAttribute(own, "unix:uid")).intValue() != 0) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "this run mounts a device in memory, which needs root. Run as root, or without --disks, --containers, a profile, a device-limit or disk faults");
    }
  }

  /** Where its own files lie. */
  public Path root() {
    return root;
  }

  /** Where the file system is mounted. */
  public Path directory() {
    return directory;
  }

  /** Takes away what was made; does nothing the second time. */
  public synchronized void remove() throws IOException, InterruptedException {
    removed = true;
    if (volume != null && loop != null && !undo.isEmpty()) {
      // Unmounting writes all dirty pages.
      volume.link().limit(VolumeLimits.NONE);
    }
    restoreSpeed();
    while (!undo.isEmpty()) {
      List<String> step = undo.peek();
      runWhenFree(step);
      undo.pop();
    }
    if (throttled != null) {
      throttled.close();
      throttled = null;
    }
    Files.deleteIfExists(directory);
    Files.deleteIfExists(root.resolve("ram"));
  }

  /** A process that was just killed may hold its files for a moment. */
  private static void runWhenFree(List<String> step) throws InterruptedException {
    for (int left = UMOUNT_TRIES; ; left--) {
      try {
        SystemTools.run(step);
        return;
      } catch (OpsException e) {
        if (left == 0) {
          throw e;
        }
        pause();
      }
    }
  }

  private static void pause() throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean _ = new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS);
  }
}
