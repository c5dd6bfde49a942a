package io.silkkv.ops.device;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The link between a machine and its cloud volume: the volume's limits, and a token bucket for its
 * bytes. Both lie in a mapped file, so that the {@link FuseServer} and the network of another
 * process can use up the same bandwidth. Times are those of {@link System#nanoTime}, which the
 * processes of a Linux machine share. Thread-safe.
 */
public final class VolumeLink {
  /** The limits, and then the time at which the bucket will have paid for all bytes so far. */
  static final int BYTES = VolumeLimits.BYTES + Long.BYTES;

  private static final VarHandle LONGS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final ByteBuffer shared;

  /**
   * @param shared direct memory of {@link #BYTES}
   */
  VolumeLink(ByteBuffer shared) {
    this.shared = shared;
  }

  /** Creates the file if it is missing; it then has no limits. */
  static VolumeLink map(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return new VolumeLink(channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES));
    }
  }

  VolumeLimits limits() {
    return VolumeLimits.readFrom(shared);
  }

  /** Holds from the next request on. */
  void limit(VolumeLimits limits) {
    shared.put(0, limits.encoded());
  }

  /** Sends bytes behind all that came before them, and tells how long they take to pass. */
  public long waitNanos(int bytes, long now) {
    while (true) {
      long before = (long) LONGS.getVolatile(shared, VolumeLimits.BYTES);
      long paid = VolumeThrottle.paid(before, bytes, limits().bytesPerSecond(), now);
      if ((boolean) LONGS.compareAndSet(shared, VolumeLimits.BYTES, before, paid)) {
        return Math.max(0, paid - now);
      }
    }
  }
}
