package io.silkkv.node.platform.log;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.LibcFunction;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * File descriptor 1 or 2. The JVM writes to these past {@link System#err}, as when it runs out of
 * heap or threads, and all its threads stop while such a write waits. So a descriptor that takes
 * nothing is pointed at {@code /dev/null}, except for the writes of this class. Thread-safe, for
 * one writer.
 */
final class Descriptor extends OutputStream {
  private static final int O_WRONLY = 1;
  private static final int POLLOUT = 4;

  private final int number;
  private final OutputStream file;

  /** A duplicate of the real descriptor while that is diverted; else negative. */
  @GuardedBy("this")
  private int saved = -1;

  @GuardedBy("this")
  private boolean writing;

  /** How many checks have seen the write that is under way. */
  @GuardedBy("this")
  private long checksOfWrite;

  Descriptor(int number) {
    this.number = number;
    this.file = new FileOutputStream(number == 1 ? FileDescriptor.out : FileDescriptor.err);
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    synchronized (this) {
      restore();
      writing = true;
      checksOfWrite = 0;
    }
    try {
      file.write(bytes, offset, length);
    } finally {
      synchronized (this) {
        writing = false;
      }
    }
  }

  /**
   * Diverts or restores it. A write that waits in the kernel keeps the file that it began with.
   *
   * @param stuck whether a write to either descriptor waits; only that shows a stalled disk
   */
  synchronized void check(boolean stuck) {
    if (writing) {
      if (++checksOfWrite > 1) {
        divert();
      }
    } else if (stuck || isFull()) {
      divert();
    } else {
      restore();
    }
  }

  @GuardedBy("this")
  private boolean isFull() {
    try (Arena arena = Arena.ofConfined()) {
      // A struct pollfd on a little-endian machine.
      MemorySegment question = arena.allocateFrom(JAVA_INT, saved < 0 ? number : saved, POLLOUT);
      return Calls.POLL.call(question, 1L, 0) == 0;
    }
  }

  @GuardedBy("this")
  private void divert() {
    int nowhere = saved < 0 ? (int) Calls.OPEN.call(Calls.NOWHERE, O_WRONLY) : -1;
    if (nowhere >= 0) {
      saved = (int) Calls.DUP.call(number);
      if (saved >= 0) {
        Calls.DUP2.call(nowhere, number);
      }
      Calls.CLOSE.call(nowhere);
    }
  }

  @GuardedBy("this")
  private void restore() {
    if (saved >= 0) {
      Calls.DUP2.call(saved, number);
      Calls.CLOSE.call(saved);
      saved = -1;
    }
  }

  /** Linked at their first use, because Windows lacks some. */
  private static final class Calls {
    static final MemorySegment NOWHERE = Arena.global().allocateFrom("/dev/null");
    static final LibcFunction POLL =
        LibcFunction.of("poll", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    static final LibcFunction OPEN = LibcFunction.of("open", JAVA_INT, ADDRESS, JAVA_INT);
    static final LibcFunction DUP = LibcFunction.of("dup", JAVA_INT, JAVA_INT);
    static final LibcFunction DUP2 = LibcFunction.of("dup2", JAVA_INT, JAVA_INT, JAVA_INT);
    static final LibcFunction CLOSE = LibcFunction.of("close", JAVA_INT, JAVA_INT);

    private Calls() {}
  }
}
