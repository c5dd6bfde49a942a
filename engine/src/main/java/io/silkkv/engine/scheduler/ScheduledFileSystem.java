package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Files of a volume that is shared: internal work waits for tokens before each piece that it reads
 * or writes and before it deletes a file, clients pass. How long requests take in the volume is
 * told to the scheduler. Holds no lock.
 */
final class ScheduledFileSystem extends ForwardingFileSystem {
  /**
   * What freeing space costs a volume is unknown. At this price, the hundredth of the volume that
   * is reserved for deletions keeps up with all that is written, however small the files are.
   */
  private static final int FREED_PER_TOKEN = 128;

  private final IoScheduler scheduler;
  private final boolean limitsReads;

  ScheduledFileSystem(FileSystem files, IoScheduler scheduler, boolean limitsReads) {
    super(files);
    this.scheduler = scheduler;
    this.limitsReads = limitsReads;
  }

  @Override
  public WritableFile create(Path file, IoClass why) throws IOException {
    return scheduled(super.create(file, why), why);
  }

  @Override
  public WritableFile createUncached(Path file, IoClass why) throws IOException {
    return scheduled(super.createUncached(file, why), why);
  }

  private WritableFile scheduled(WritableFile created, IoClass why) {
    return why.isThrottled() ? new ScheduledWritableFile(created, why) : created;
  }

  @Override
  public ReadableFile open(Path file) throws IOException {
    return scheduled(super.open(file));
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    return scheduled(super.openUncached(file));
  }

  private ReadableFile scheduled(ReadableFile opened) {
    return limitsReads ? new ScheduledReadableFile(opened) : opened;
  }

  @Override
  public void delete(Path path) throws IOException {
    if (scheduler.isDeleting()) {
      long cost = Math.min(size(path) / FREED_PER_TOKEN + 1, IoRequest.USUAL_BYTES);
      scheduler.acquire(IoClass.DELETE, Direction.WRITE, (int) cost);
    }
    super.delete(path);
  }

  /** What may be done with one piece of a buffer. */
  @FunctionalInterface
  private interface Piece {
    /**
     * @param done bytes of the buffer that came before
     */
    void move(int done) throws IOException;
  }

  /** Goes through the rest of a buffer in pieces, each of them granted before it moves. */
  private void inPieces(ByteBuffer buffer, IoClass why, Direction direction, Piece piece)
      throws IOException {
    int start = buffer.position();
    int end = buffer.limit();
    try {
      for (int at = start; at < end; at = buffer.position()) {
        int length = Math.min(scheduler.requestBytes(), end - at);
        scheduler.acquire(why, direction, length);
        buffer.limit(at + length);
        timed(why, direction, piece, at - start);
      }
    } finally {
      buffer.limit(end);
    }
  }

  private void timed(IoClass why, Direction direction, Piece piece, int done) throws IOException {
    scheduler.moving(why);
    long began = scheduler.nanoTime();
    piece.move(done);
    scheduler.moved(why, direction, scheduler.nanoTime() - began);
  }

  private final class ScheduledReadableFile extends ForwardingReadableFile {
    ScheduledReadableFile(ReadableFile file) {
      super(file);
    }

    @Override
    public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
      if (why.isThrottled()) {
        inPieces(target, why, Direction.READ, done -> super.read(offset + done, target, why));
      } else {
        timed(why, Direction.READ, done -> super.read(offset, target, why), 0);
      }
    }
  }

  private final class ScheduledWritableFile extends ForwardingWritableFile {
    private final IoClass why;

    ScheduledWritableFile(WritableFile file, IoClass why) {
      super(file);
      this.why = why;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      inPieces(bytes, why, Direction.WRITE, done -> super.write(bytes));
    }
  }
}
