package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.router.SuppressForbidden;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The process behind a {@link FuseVolume}. It serves one file by version 7.31 of the protocol in
 * {@code linux/fuse.h}; its standard input and output are {@code /dev/fuse}. One thread carries out
 * the requests, and another sends each answer when the {@link VolumeThrottle} says so.
 */
public final class FuseServer {
  // Opcodes.
  private static final int FORGET = 2;
  private static final int GETATTR = 3;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int WRITE = 16;
  private static final int INIT = 26;
  private static final int INTERRUPT = 36;

  private static final int ENOSYS = 38;

  /** ASYNC_READ, BIG_WRITES, ASYNC_DIO and MAX_PAGES: many large requests may be under way. */
  private static final int FEATURES = 1 | 1 << 5 | 1 << 15 | 1 << 22;

  /** FOPEN_DIRECT_IO: no page cache. */
  private static final int UNCACHED = 1;

  // Sizes of fuse_in_header, fuse_out_header and fuse_write_in.
  private static final int REQUEST_HEADER = 40;
  private static final int REPLY_HEADER = 16;
  private static final int WRITE_ARGUMENTS = 40;

  private static final int PAGE_BYTES = 4096;

  /** The kernel splits larger requests, and each part counts, as on the common cloud volumes. */
  private static final int REQUEST_BYTES = 256 << 10;

  /** Requests under way; more than a loop device has. */
  private static final int DEPTH = 512;

  /** A read or write whose answer is not due yet. */
  private record Pending(long id, boolean reads, long offset, int bytes, long due) {}

  private final FileChannel requests = new FileInputStream(FileDescriptor.in).getChannel();
  private final FileChannel replies = new FileOutputStream(FileDescriptor.out).getChannel();
  private final BlockingQueue<Pending> pending = new ArrayBlockingQueue<>(DEPTH);
  private final FileChannel image;
  private final VolumeLink link;
  private final LongSupplier nanoTime;

  private FuseServer(FileChannel image, VolumeLink link, LongSupplier nanoTime) {
    this.image = image;
    this.link = link;
    this.nanoTime = nanoTime;
  }

  /** Takes the image and the file of its link. Ends with an I/O error when it is unmounted. */
  @SuppressForbidden(reason = "the clock of this process")
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (FileChannel image =
        FileChannel.open(
            Path.of(arguments[0]), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      var server = new FuseServer(image, VolumeLink.map(Path.of(arguments[1])), System::nanoTime);
      Thread answers = new Thread(server::answerWhenDue, "volume-answers");
      answers.setDaemon(true);
      answers.start();
      server.serve();
    }
  }

  private static ByteBuffer buffer() {
    return ByteBuffer.allocateDirect(REQUEST_BYTES + PAGE_BYTES).order(ByteOrder.nativeOrder());
  }

  private void serve() throws IOException, InterruptedException {
    VolumeThrottle throttle = new VolumeThrottle(link, nanoTime.getAsLong());
    ByteBuffer request = buffer();
    while (requests.read(request.clear()) > 0) {
      int opcode = request.getInt(4);
      long id = request.getLong(8);
      if (opcode == READ || opcode == WRITE) {
        long offset = request.getLong(REQUEST_HEADER + 8);
        int bytes = request.getInt(REQUEST_HEADER + 16);
        long due = throttle.admit(bytes, nanoTime.getAsLong());
        if (opcode == WRITE) {
          bytes = image.write(request.flip().position(REQUEST_HEADER + WRITE_ARGUMENTS), offset);
        }
        pending.put(new Pending(id, opcode == READ, offset, bytes, due));
      } else if (opcode != FORGET && opcode != INTERRUPT) {
        answerAtOnce(id, opcode);
      }
    }
  }

  private void answerAtOnce(long id, int opcode) throws IOException {
    ByteBuffer reply =
        ByteBuffer.allocate(128).order(ByteOrder.nativeOrder()).position(REPLY_HEADER);
    switch (opcode) {
      case INIT -> {
        // fuse_init_out: version, read-ahead, flags, two depths, max_write, time_gran, max_pages.
        reply.putInt(7).putInt(31).putInt(0).putInt(FEATURES);
        reply.putShort((short) DEPTH).putShort((short) DEPTH).putInt(REQUEST_BYTES).putInt(1);
        reply.putShort((short) (REQUEST_BYTES / PAGE_BYTES)).position(REPLY_HEADER + 64);
      }
      case GETATTR -> {
        // fuse_attr_out: seconds of validity, inode and size; further on, mode and links.
        reply.putLong(Integer.MAX_VALUE).putLong(0).putLong(1).putLong(image.size());
        reply.position(REPLY_HEADER + 76).putInt(0100600).putInt(1).position(REPLY_HEADER + 104);
      }
      case OPEN -> reply.putLong(0).putInt(UNCACHED).putInt(0);
      default -> reply.putInt(4, -ENOSYS);
    }
    send(id, reply);
  }

  private void answerWhenDue() {
    ByteBuffer reply = buffer();
    try {
      while (true) {
        Pending next = pending.take();
        reply.clear().position(REPLY_HEADER);
        if (next.reads()) {
          image.read(reply.limit(REPLY_HEADER + next.bytes()), next.offset());
        } else {
          reply.putInt(next.bytes()).putInt(0);
        }
        while (next.due() - nanoTime.getAsLong() > 0) {
          LockSupport.parkNanos(next.due() - nanoTime.getAsLong());
        }
        send(next.id(), reply);
      }
    } catch (IOException | InterruptedException failure) {
      // The kernel then fails the open requests, whose callers could otherwise not even be killed.
      Runtime.getRuntime().halt(ExitCode.FAULT);
    }
  }

  private void send(long id, ByteBuffer reply) throws IOException {
    replies.write(reply.putInt(0, reply.position()).putLong(8, id).flip());
  }
}
