package io.silkkv.engine.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes every operation on to other files. Whoever adds something to a file system extends it and
 * overrides what it changes; so an operation that is new here is never left out by one of them.
 */
public abstract class ForwardingFileSystem implements FileSystem {
  private final FileSystem target;

  protected ForwardingFileSystem(FileSystem target) {
    this.target = target;
  }

  @Override
  public WritableFile create(Path file, IoClass why) throws IOException {
    return target.create(file, why);
  }

  @Override
  public ReadableFile open(Path file) throws IOException {
    return target.open(file);
  }

  @Override
  public WritableFile createUncached(Path file, IoClass why) throws IOException {
    return target.createUncached(file, why);
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    return target.openUncached(file);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    target.rename(from, to);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    target.link(existing, link);
  }

  @Override
  public void delete(Path path) throws IOException {
    target.delete(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    target.createDirectories(directory);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return target.list(directory);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return target.exists(path);
  }

  @Override
  public @Nullable Object identity(Path file) throws IOException {
    return target.identity(file);
  }

  @Override
  public long size(Path file) throws IOException {
    return target.size(file);
  }

  @Override
  public long freeBytes(Path directory) {
    return target.freeBytes(directory);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    target.syncDirectory(directory);
  }

  @Override
  public Runnable announce(String operation, Path file) {
    return target.announce(operation, file);
  }

  /** Forwards every operation of a file that is read. */
  public abstract static class ForwardingReadableFile implements ReadableFile {
    private final ReadableFile file;

    protected ForwardingReadableFile(ReadableFile file) {
      this.file = file;
    }

    @Override
    public void read(long offset, ByteBuffer buffer, IoClass why) throws IOException {
      file.read(offset, buffer, why);
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  /** Forwards every operation of a file that is written. */
  public abstract static class ForwardingWritableFile implements WritableFile {
    private final WritableFile file;

    protected ForwardingWritableFile(WritableFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      file.write(bytes);
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void sync() throws IOException {
      file.sync();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
