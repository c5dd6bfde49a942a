package io.silkkv.node.platform.disk;

import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.engine.io.ReadableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The volumes of the operating system. */
public final class LocalMount extends ForwardingFileSystem implements Mount {
  /** One entry per directory of the node. Finding a store reads the whole mount table. */
  private final Map<Path, FileStore> stores = new ConcurrentHashMap<>();

  private final DiskCalls calls;

  /** Set while the node starts; null in offline tools. */
  private volatile @Nullable TableReads reads;

  /** For offline tools, which count no I/O. */
  public LocalMount() {
    this(new LocalFileSystem(new IoCounters()));
  }

  /**
   * @param files a {@link LocalFileSystem}, or a wrapper of one
   */
  public LocalMount(FileSystem files) {
    this(new DiskCalls(files));
  }

  private LocalMount(DiskCalls calls) {
    super(calls);
    this.calls = calls;
  }

  /** A node has a mount for each volume. */
  @Override
  public List<DiskCalls.Call> callsUnderWay(Path directory) {
    return calls.underWay();
  }

  @Override
  public TableReads timeReads(LongSupplier nanoTime) {
    TableReads made = new TableReads(nanoTime);
    reads = made;
    return made;
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    ReadableFile opened = super.openUncached(file);
    TableReads timing = reads;
    return timing == null ? opened : timing.timed(file, opened);
  }

  @Override
  public Usage usage(Path directory) throws IOException {
    FileStore store = stores.get(directory);
    if (store == null) {
      store = Files.getFileStore(directory);
      stores.put(directory, store);
    }
    return new Usage(store.getTotalSpace(), store.getUsableSpace());
  }

  @Override
  public @Nullable Closeable tryLock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      locked = channel.tryLock() != null;
      return locked ? channel : null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return null;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  @Override
  public Object device(Path path) throws IOException {
    // Windows has no numbers of devices, and one store for each volume.
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(path, "unix:dev")
        : Files.getFileStore(path);
  }

  @Override
  public SyncCost syncCost(Path directory) throws IOException {
    return device(directory) instanceof Long number
        ? new SyncCosts(Path.of("/sys")).of(Files.getFileStore(directory).type(), number)
        : SyncCost.UNKNOWN;
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path);
  }

  @Override
  public Path realPath(Path path) throws IOException {
    return path.toRealPath();
  }

  @Override
  public boolean isSame(Path one, Path other) throws IOException {
    return one.equals(other)
        || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
  }

  @Override
  public void append(Path file, byte[] bytes) throws IOException {
    Path directory = Objects.requireNonNull(file.getParent());
    Runnable end = announce("write", file);
    try {
      if (!Files.isDirectory(directory)) {
        PrivateDirectories.createNew(directory);
      }
      Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } finally {
      end.run();
    }
  }
}
