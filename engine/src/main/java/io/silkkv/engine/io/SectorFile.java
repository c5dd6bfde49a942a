package io.silkkv.engine.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that is read past the page cache in units of the device, usually 512 bytes. The JDK does
 * that only in blocks of the file system, usually 4 KiB: a table's block of 4 KiB and a little more
 * is then seldom found in fewer than two of them, so a get would move nearly twice the bytes that
 * it wants. Linux 6.1 or newer, which tells the unit. Interrupts mean nothing to it. Thread-safe.
 */
final class SectorFile implements DirectReads {
  private static final Logger LOG = LoggerFactory.getLogger(SectorFile.class);

  /** {@code O_DIRECT}, which differs between processors; 0 for those that we do not know. */
  private static final int DIRECT =
      Map.of("amd64", 0x4000, "aarch64", 0x10000).getOrDefault(System.getProperty("os.arch"), 0);

  /** {@code O_CLOEXEC}, with {@code O_RDONLY} being 0. */
  private static final int CLOSE_ON_EXEC = 0x80000;

  private static final boolean AVAILABLE = link();

  private final Path file;
  private final int descriptor;
  private final Status status;

  /** The owner, until it closes the file, and the reads under way. The last one out closes. */
  private final AtomicInteger users = new AtomicInteger(1);

  private SectorFile(Path file, int descriptor, Status status) {
    this.file = file;
    this.descriptor = descriptor;
    this.status = status;
  }

  private static boolean link() {
    if (!System.getProperty("os.name").equals("Linux") || DIRECT == 0) {
      return false;
    }
    try {
      // Fails harmlessly.
      return Calls.CLOSE.call(-1) < 0;
    } catch (LinkageError e) {
      LOG.info("direct reads take whole blocks of the file system: {}", e.toString());
      return false;
    }
  }

  /**
   * Opens a file that exists.
   *
   * @return null where this way is closed, for whatever reason: the JDK's way then works or says
   *     what is wrong
   */
  @SuppressWarnings("ReferenceEquality")
  static @Nullable SectorFile open(Path file) {
    if (!AVAILABLE || file.getFileSystem() != FileSystems.getDefault()) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(file.toString());
      int descriptor = (int) Calls.OPEN.call(name, CLOSE_ON_EXEC | DIRECT);
      if (descriptor < 0) {
        return null;
      }
      Status status = Status.of(descriptor, arena);
      if (status.unit() == 0) {
        Calls.CLOSE.call(descriptor);
        return null;
      }
      return new SectorFile(file, descriptor, status);
    }
  }

  @Override
  public int unit() {
    return status.unit();
  }

  @Override
  public void readAtLeast(int needed, ByteBuffer target, long offset) throws IOException {
    int unit = status.unit();
    enter();
    try {
      int done = read(target, offset);
      while (done < needed) {
        // It came short, which happens at the end of the file. The next one starts at a unit again.
        int whole = done & -unit;
        int more = read(target.slice(whole, target.limit() - whole), offset + whole);
        if (whole + more <= done) {
          throw new EOFException(
              file + " ends before offset " + (offset + needed) + ", as long as it was");
        }
        done = whole + more;
      }
      target.position(done);
    } finally {
      leave();
    }
  }

  private int read(ByteBuffer target, long offset) throws IOException {
    MemorySegment memory = MemorySegment.ofBuffer(target);
    long read = Calls.PREAD.call(descriptor, memory, memory.byteSize(), offset);
    if (read < 0) {
      throw LibcFunction.failure("reading " + file + " at " + offset, read);
    }
    return (int) read;
  }

  @Override
  public long size() {
    return status.size();
  }

  private void enter() throws ClosedChannelException {
    if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw new ClosedChannelException();
    }
  }

  private void leave() {
    if (users.decrementAndGet() == 0) {
      Calls.CLOSE.call(descriptor);
    }
  }

  /** To be called once; reads under way end first. */
  @Override
  public void close() {
    leave();
  }

  /**
   * What the system said of a file when it was opened.
   *
   * @param size bytes
   * @param unit of direct reads; 0 when it does not say, or wants more than {@link AlignedBuffers}
   *     have
   */
  private record Status(long size, int unit) {
    // Parts of struct statx.
    private static final int BYTES = 256;
    private static final int KNOWN = 0;
    private static final int SIZE = 0x28;
    private static final int MEMORY_UNIT = 0x98;
    private static final int OFFSET_UNIT = 0x9c;

    private static final int WANT_SIZE = 0x200;
    private static final int WANT_UNITS = 0x2000;

    /** {@code AT_EMPTY_PATH}: the descriptor itself is meant. */
    private static final int OF_DESCRIPTOR = 0x1000;

    static Status of(int descriptor, Arena arena) {
      // If the call fails, it stays zero, so nothing is known.
      MemorySegment status = arena.allocate(BYTES, Long.BYTES);
      Calls.STATX.call(
          descriptor, arena.allocateFrom(""), OF_DESCRIPTOR, WANT_SIZE | WANT_UNITS, status);
      int offsetUnit = status.get(JAVA_INT, OFFSET_UNIT);
      boolean fits =
          (status.get(JAVA_INT, KNOWN) & WANT_UNITS) != 0
              && offsetUnit <= AlignedBuffers.ALIGNMENT
              && status.get(JAVA_INT, MEMORY_UNIT) <= AlignedBuffers.ALIGNMENT;
      return new Status(status.get(JAVA_LONG, SIZE), fits ? offsetUnit : 0);
    }
  }

  /** Linked at their first use, because other systems lack some. */
  private static final class Calls {
    static final LibcFunction OPEN = LibcFunction.of("open", JAVA_INT, ADDRESS, JAVA_INT);
    static final LibcFunction STATX =
        LibcFunction.of("statx", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS);
    static final LibcFunction PREAD =
        LibcFunction.of("pread", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_LONG);
    static final LibcFunction CLOSE = LibcFunction.of("close", JAVA_INT, JAVA_INT);

    private Calls() {}
  }
}
