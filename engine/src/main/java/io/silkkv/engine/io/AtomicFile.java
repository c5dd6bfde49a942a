package io.silkkv.engine.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A small file that is replaced as a whole: a crash leaves the old or the new content. Each attempt
 * writes a new draft, so no failed fsync is repeated. One writer at a time.
 *
 * @param draft in the same directory; a crash may leave it behind
 */
public record AtomicFile(FileSystem files, Path file, Path draft) {
  /** With a draft whose name ends in {@code .new}. */
  public AtomicFile(FileSystem files, Path file) {
    this(files, file, file.resolveSibling(file.getFileName() + ".new"));
  }

  /** Durable when it returns. */
  public void write(byte[] content) throws IOException {
    prepare(content, IoClass.LOG);
    publish();
  }

  /** The first half of {@link #write}, for a caller with more to make durable in between. */
  public void prepare(byte[] content, IoClass why) throws IOException {
    if (files.exists(draft)) {
      files.delete(draft);
    }
    try (WritableFile out = files.create(draft, why)) {
      out.write(ByteBuffer.wrap(content));
      out.sync();
    }
  }

  /** The second half. */
  public void publish() throws IOException {
    files.rename(draft, file);
    files.syncDirectory(Objects.requireNonNull(file.getParent()));
  }
}
