package io.silkkv.ops.bench.frame;

import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.CpuGroup;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.MemoryGroup;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A directory, and the processes and devices of the systems in it. They go when it is closed or the
 * process is told to end, the last one first. For one thread.
 */
public final class Testbed implements AutoCloseable {
  private static final String PREFIX = "silkkv-bench-";

  private final Bench bench;
  private final Path directory;
  private final Leftovers leftovers;

  private Testbed(Bench bench, Path directory) {
    this.bench = bench;
    this.directory = directory;
    this.leftovers = new Leftovers(bench.progress()::note);
  }

  static Testbed kept(Bench bench, Path directory) throws IOException {
    return new Testbed(bench, Files.createDirectories(directory.toAbsolutePath()));
  }

  static Testbed temporary(Bench bench) throws IOException {
    Path root = Files.createTempDirectory(PREFIX);
    Testbed testbed = new Testbed(bench, root);
    testbed.atEnd("directory " + root, () -> LocalCluster.deleteTree(root));
    return testbed;
  }

  public Bench bench() {
    return bench;
  }

  public Path directory() {
    return directory;
  }

  /** See {@link Leftovers#add}. */
  public void atEnd(String what, Leftovers.Removal removal) {
    leftovers.add(what, removal);
  }

  /** Makes a device in memory, whose own files lie beside its mount point. */
  public Path ramDisk(Path mountPoint, long bytes) throws IOException, InterruptedException {
    return disk(mountPoint, bytes).directory();
  }

  /**
   * Uses this much memory and frees it again. A virtual machine has to ask its host for a page that
   * it has not used lately, which takes several times as long as a page that a process just freed.
   */
  public void warmMemory(long bytes) throws IOException, InterruptedException {
    disk(directory.resolve("ballast").resolve("data"), bytes).remove();
  }

  private RamDisk disk(Path mountPoint, long bytes) throws IOException, InterruptedException {
    Path root = Files.createDirectories(Objects.requireNonNull(mountPoint.getParent()));
    RamDisk disk = RamDisk.measured(root, mountPoint);
    atEnd(
        "the RAM disk in " + root + " ('umount' its mounts and 'losetup --detach' its device)",
        disk::remove);
    disk.create(bytes);
    return disk;
  }

  /**
   * What can limit a device. Make it before the processes that join it.
   *
   * @param suffix of its name; groups of one name are one group
   */
  public ControlGroup controlGroup(String suffix, Path device) throws IOException {
    ControlGroup group =
        ControlGroup.create(
            Files.readAllLines(Path.of("/proc/mounts")),
            PREFIX + ProcessHandle.current().pid() + suffix,
            BlockDevice.of(device));
    atEnd("the control group " + group, group::close);
    return group;
  }

  /**
   * What can limit memory. A process that joins both kinds of groups needs the same suffix for
   * them.
   */
  public MemoryGroup memoryGroup(String suffix) throws IOException {
    MemoryGroup group =
        new MemoryGroup(Path.of("/proc"), PREFIX + ProcessHandle.current().pid() + suffix);
    atEnd("the control group " + group, group::close);
    return group;
  }

  /** What can limit CPU time. Make it before the process that joins it. */
  public CpuGroup cpuGroup(String suffix) {
    CpuGroup group =
        new CpuGroup(Path.of("/proc"), PREFIX + ProcessHandle.current().pid() + suffix);
    atEnd("the control group " + group, group::close);
    return group;
  }

  /** Puts the kernel's threads behind devices in memory before all others. */
  public ScheduledThreads deviceThreads() {
    ScheduledThreads threads = ScheduledThreads.ofLoopDevices(Path.of("/proc"));
    atEnd("the priority of the kernel's workers", threads::release);
    return keepArranged(threads);
  }

  /** Arranges threads every second: the kernel and a JVM start new ones when they need them. */
  public ScheduledThreads keepArranged(ScheduledThreads threads) {
    Sampler<ScheduledThreads> again =
        new Sampler<>(
            1,
            () -> {
              threads.arrange();
              return threads;
            });
    atEnd("the watch over threads", () -> again.end(0));
    return threads;
  }

  /**
   * Starts a worker without waiting for it.
   *
   * @param service has one public constructor, of a {@link WorkerLoop.Parent} and these arguments
   */
  public Worker worker(Worker.Launch launch, Class<?> service, Object... arguments)
      throws IOException {
    Worker worker = new Worker(launch, bench.progress());
    atEnd("process " + worker.pid(), worker::kill);
    worker.construct(service, arguments);
    return worker;
  }

  @Override
  public void close() {
    leftovers.close();
  }
}
