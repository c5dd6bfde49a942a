package io.silkkv.node.platform.disk;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A file system that knows which of its calls have not returned yet. It lies beneath the I/O
 * scheduler, whose throttling so does not count. A call reads no clock: whoever asks {@link
 * #underWay} again and again sees which ones stay. Thread-safe.
 */
public final class DiskCalls extends ForwardingFileSystem {
  /** One call. It equals no other, also none of the same thread for the same file. */
  public static final class Call {
    private final String operation;
    private final Path file;
    private final Thread thread = Thread.currentThread();

    private Call(String operation, Path file) {
      this.operation = operation;
      this.file = file;
    }

    public Path file() {
      return file;
    }

    public String thread() {
      return thread.getName();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }

    /** An identity hash would cost a call into the JVM. */
    @Override
    public int hashCode() {
      return Long.hashCode(thread.threadId());
    }

    @Override
    public String toString() {
      return operation + " of " + file;
    }
  }

  private interface Question<T> {
    T ask() throws IOException;
  }

  private interface Action {
    void run() throws IOException;
  }

  /** Sized for all threads of a node, so that few share a bin. */
  private final Set<Call> underWay = ConcurrentHashMap.newKeySet(512);

  public DiskCalls(FileSystem files) {
    super(files);
  }

  /** In no order. Never waits for the disk. */
  public List<Call> underWay() {
    return List.copyOf(underWay);
  }

  @Override
  public Runnable announce(String operation, Path file) {
    Call call = new Call(operation, file);
    underWay.add(call);
    return () -> underWay.remove(call);
  }

  private <T> T ask(String operation, Path file, Question<T> question) throws IOException {
    Runnable end = announce(operation, file);
    try {
      return question.ask();
    } finally {
      end.run();
    }
  }

  private void run(String operation, Path file, Action action) throws IOException {
    Runnable end = announce(operation, file);
    try {
      action.run();
    } finally {
      end.run();
    }
  }

  @Override
  public WritableFile create(Path file, IoClass why) throws IOException {
    return new Written(file, ask("creation", file, () -> super.create(file, why)));
  }

  @Override
  public WritableFile createUncached(Path file, IoClass why) throws IOException {
    return new Written(file, ask("creation", file, () -> super.createUncached(file, why)));
  }

  @Override
  public ReadableFile open(Path file) throws IOException {
    return new Read(file, ask("open", file, () -> super.open(file)));
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    return new Read(file, ask("open", file, () -> super.openUncached(file)));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    run("rename", from, () -> super.rename(from, to));
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    run("link", existing, () -> super.link(existing, link));
  }

  @Override
  public void delete(Path path) throws IOException {
    run("deletion", path, () -> super.delete(path));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    run("creation", directory, () -> super.createDirectories(directory));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return ask("listing", directory, () -> super.list(directory));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return ask("stat", path, () -> super.exists(path));
  }

  @Override
  public @Nullable Object identity(Path file) throws IOException {
    Runnable end = announce("stat", file);
    try {
      return super.identity(file);
    } finally {
      end.run();
    }
  }

  @Override
  public long size(Path file) throws IOException {
    return ask("stat", file, () -> super.size(file));
  }

  @Override
  public long freeBytes(Path directory) {
    Runnable end = announce("statfs", directory);
    try {
      return super.freeBytes(directory);
    } finally {
      end.run();
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    run("fsync", directory, () -> super.syncDirectory(directory));
  }

  private final class Read extends ForwardingReadableFile {
    private final Path path;

    Read(Path path, ReadableFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
      run("read", path, () -> super.read(offset, target, why));
    }

    @Override
    public void close() throws IOException {
      run("close", path, super::close);
    }
  }

  private final class Written extends ForwardingWritableFile {
    private final Path path;

    Written(Path path, WritableFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      run("write", path, () -> super.write(bytes));
    }

    @Override
    public void sync() throws IOException {
      run("fsync", path, super::sync);
    }

    @Override
    public void close() throws IOException {
      run("close", path, super::close);
    }
  }
}
