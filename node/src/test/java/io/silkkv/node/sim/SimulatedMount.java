package io.silkkv.node.sim;

import com.google.common.base.Throwables;
import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.node.platform.disk.DiskCalls;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.raftsm.sim.DiskLatency;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The volumes of a simulated machine, as one process sees them. Each top directory is a device.
 * Writes fail when it is full.
 */
final class SimulatedMount extends ForwardingFileSystem implements Mount {
  static final Path DATA = Path.of("/data");
  static final Path LOGS = Path.of("/logs");
  static final Path TABLES = Path.of("/more");
  static final List<Path> VOLUMES = List.of(DATA, LOGS, TABLES);

  private static final long TOTAL_BYTES = 8L << 30;

  private final DiskCalls calls;
  private final World world;
  private final DiskLatency latency;
  private final MemFileSystem disk;
  private final Map<Path, Long> quotas;
  private final Set<Path> locked = new HashSet<>();
  private boolean failed;

  /**
   * @param faulty the disk with its faults
   * @param quotas what other programs leave of each volume that they have filled; a live view
   */
  SimulatedMount(Host host, DiskCalls faulty, MemFileSystem disk, Map<Path, Long> quotas) {
    super(faulty);
    this.calls = faulty;
    this.world = host.world();
    this.latency = host.disk();
    this.disk = disk;
    this.quotas = quotas;
  }

  /** Whether a failure comes from a fault of the disk, and not from the product. */
  static boolean explains(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause ->
            cause instanceof NoSpaceException
                || cause instanceof FaultInjectingFileSystem.InjectedFault);
  }

  /** Whether a write has failed that a node cannot do without. It can write an SST file again. */
  boolean hasRefusedMetadata() {
    return failed;
  }

  private static final class NoSpaceException extends FileSystemException {
    NoSpaceException(Path file) {
      super(file.toString(), null, "No space left on device");
    }
  }

  @Override
  public Usage usage(Path directory) {
    return new Usage(TOTAL_BYTES, freeBytes(directory));
  }

  @Override
  public List<DiskCalls.Call> callsUnderWay(Path directory) {
    return calls.underWay().stream()
        .filter(call -> call.file().startsWith(device(directory)))
        .toList();
  }

  @Override
  public long freeBytes(Path directory) {
    Path volume = device(directory);
    Long quota = quotas.get(volume);
    return quota == null ? TOTAL_BYTES / 2 : Math.max(0, quota - disk.usedBytes(volume));
  }

  @Override
  public ReadableFile openUncached(Path path) throws IOException {
    ReadableFile file = super.openUncached(path);
    return new ReadableFile() {
      @Override
      public long size() {
        return file.size();
      }

      @Override
      public void read(long position, ByteBuffer target, IoClass why) throws IOException {
        latency.read();
        file.read(position, target, why);
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public WritableFile createUncached(Path file, IoClass why) throws IOException {
    return create(file, why);
  }

  @Override
  public WritableFile create(Path file, IoClass why) throws IOException {
    return new ForwardingWritableFile(super.create(file, why)) {
      private boolean syncFailed;

      @Override
      public void write(ByteBuffer bytes) throws IOException {
        long free = freeBytes(file);
        if (bytes.remaining() > free) {
          super.write(bytes.duplicate().limit(bytes.position() + (int) free));
          failed |= !file.toString().endsWith(".sst");
          throw new NoSpaceException(file);
        }
        super.write(bytes);
      }

      @Override
      public void sync() throws IOException {
        if (syncFailed && world.runsLiveHost()) {
          world.found("a failed fsync of " + file + " is retried");
        }
        syncFailed = true;
        super.sync();
        syncFailed = false;
      }
    };
  }

  /** Keeps the last line only: nothing reads such a file. */
  @Override
  public void append(Path file, byte[] bytes) throws IOException {
    createDirectories(file.getParent());
    new AtomicFile(this, file).write(bytes);
  }

  @Override
  public @Nullable Closeable tryLock(Path file) {
    return locked.add(file) ? () -> locked.remove(file) : null;
  }

  @Override
  public Path device(Path path) {
    return path.getRoot().resolve(path.getName(0));
  }

  @Override
  public boolean isDirectory(Path path) {
    try {
      var _ = disk.list(path);
      return true;
    } catch (IOException missingOrAFile) {
      return false;
    }
  }

  @Override
  public Path realPath(Path path) {
    return path;
  }

  @Override
  public boolean isSame(Path one, Path other) {
    return one.equals(other);
  }
}
