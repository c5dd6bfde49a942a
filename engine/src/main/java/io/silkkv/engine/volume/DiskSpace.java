package io.silkkv.engine.volume;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineIoException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Accounts for the free disk space of a node's volumes. Memtables come first, because their flush
 * lets the Raft log shrink. A compaction reserves from the rest before it starts, and is stopped if
 * that space turns out not to be there. Thread-safe; the monitor is a leaf.
 */
public final class DiskSpace {
  /** What no compaction takes, at most: logs and manifests go on beside it. */
  private static final long MAX_FLOOR_BYTES = 32 << 20;

  /** What must be free for a job that may not fit, at most: the first writes of many threads. */
  private static final long ATTEMPT_FLOOR_BYTES = 4 << 20;

  /** What no flush takes, at most. */
  private static final long FLUSH_FLOOR_BYTES = 1 << 20;

  private static final VolumeSpace UNLIMITED =
      new VolumeSpace(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, 0, false);

  private final LongSupplier unflushedBytes;

  /** Set before the first engine opens. */
  private volatile Supplier<VolumeSpace> space = () -> UNLIMITED;

  /** Written by whoever asks for an offer. */
  private volatile boolean unblocking;

  /** Reserved and not written yet. */
  @GuardedBy("this")
  private long reserved;

  /**
   * What a compaction may write.
   *
   * @param bytes without bringing the node much nearer to refusing writes
   * @param atMost if nothing smaller is possible; may be negative
   * @param toUnblock for jobs that free little, while writes are refused; otherwise 0. It leaves
   *     half of the reserve to deletes, because such a job frees nothing while a checkpoint links
   *     its inputs
   * @param toFinish from the first part of a job to its last. It leaves half of the reserve too
   * @param takesAttempts whether a job may begin that fits only if deletes leave little of it. It
   *     writes before it finds out, and its inputs or outputs are deleted only later, so without
   *     this bound one attempt after the other would fill the volume
   */
  public record Available(
      long bytes, long atMost, long toUnblock, long toFinish, boolean takesAttempts) {
    /** The space of an empty disk. */
    public static final Available AMPLE =
        new Available(Long.MAX_VALUE / 4, Long.MAX_VALUE / 4, 0, Long.MAX_VALUE / 4, true);

    /** For a job that has reserved some bytes already. */
    public Available plus(long reserved) {
      return new Available(bytes, atMost + reserved, toUnblock, toFinish + reserved, takesAttempts);
    }
  }

  /**
   * @param unflushedBytes of all memtables
   */
  public DiskSpace(LongSupplier unflushedBytes) {
    this.unflushedBytes = unflushedBytes;
  }

  /** Until this is called there is no limit. The supplier may ask the file system. */
  public void watch(Supplier<VolumeSpace> volumes) {
    space = volumes;
  }

  /** Whether a flush of so many bytes may begin. */
  public boolean takesFlush(long bytes) {
    VolumeSpace now = space.get();
    return now.freeBytes() - bytes >= Math.min(FLUSH_FLOOR_BYTES, floor(now));
  }

  public Available available() {
    VolumeSpace now = space.get();
    long usable = beyondFloor(now);
    synchronized (this) {
      usable -= reserved;
    }
    long free = usable + floor(now);
    long toFinish = free - now.reserveBytes() / 2;
    long toUnblock = now.full() ? Math.max(0, toFinish) : 0;
    unblocking = toUnblock > 0;
    return new Available(
        Math.min(usable, (free - now.reserveBytes()) / 2),
        usable,
        toUnblock,
        toFinish,
        now.freeBytes() >= Math.min(ATTEMPT_FLOOR_BYTES, floor(now)));
  }

  /**
   * Whether the last answer had space {@link Available#toUnblock}. Does not ask the file system.
   */
  public boolean isUnblocking() {
    return unblocking;
  }

  private long beyondFloor(VolumeSpace now) {
    return now.freeBytes() - unflushedBytes.getAsLong() - floor(now);
  }

  private static long floor(VolumeSpace now) {
    return Math.min(MAX_FLOOR_BYTES, now.reserveBytes() / 4);
  }

  /**
   * Whether the write of a table failed because something else has filled the volume. The table can
   * be written anew, to another file.
   */
  public boolean isCauseOf(Throwable failure) {
    VolumeSpace now = space.get();
    return !now.equals(UNLIMITED)
        && failure instanceof EngineIoException failed
        && isFromFullDisk(failed, now.freeBytes());
  }

  /** Whether a write failed for lack of space, on a volume that now has so many bytes free. */
  public static boolean isFromFullDisk(EngineIoException failure, long freeBytes) {
    // The message depends on the system and the locale, and the space may be free again.
    String message = String.valueOf(failure.getCause());
    return freeBytes < FLUSH_FLOOR_BYTES
        || message.contains("No space left on device")
        || message.contains("There is not enough space on the disk");
  }

  /** Sets bytes aside until they are written, or the reservation is closed. */
  public synchronized Reservation reserve(long bytes) {
    reserved += bytes;
    return new Reservation(bytes);
  }

  /** The disk space of one job. */
  public final class Reservation implements AutoCloseable {
    /** Guarded by the monitor of the enclosing instance. */
    private long left;

    /** Guarded by the monitor of the enclosing instance. */
    private long written;

    /** Never false again. */
    private volatile boolean exhausted;

    private Reservation(long bytes) {
      this.left = bytes;
    }

    /** Takes note of written bytes. More than was reserved is fine while nobody else needs it. */
    public void wrote(long bytes) {
      long usable = beyondFloor(space.get());
      synchronized (DiskSpace.this) {
        long own = Math.min(left, bytes);
        written += bytes;
        left -= own;
        reserved -= own;
        if (usable < (own == bytes ? 0 : reserved)) {
          exhausted = true;
        }
      }
    }

    public long written() {
      synchronized (DiskSpace.this) {
        return written;
      }
    }

    /** Whether the job must stop and delete what it wrote. */
    public boolean isExhausted() {
      return exhausted;
    }

    @Override
    public void close() {
      synchronized (DiskSpace.this) {
        reserved -= left;
        left = 0;
      }
    }
  }
}
