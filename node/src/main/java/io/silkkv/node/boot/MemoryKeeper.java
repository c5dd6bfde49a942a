package io.silkkv.node.boot;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.silkkv.engine.io.LibcFunction;
import io.silkkv.raftsm.runtime.Threads;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the sockets of this process close as soon as it dies. Linux frees the memory of a process
 * before it closes its files, which takes longer the more there is, and peers and clients wait for
 * answers meanwhile. But it frees no memory that another process shares.
 *
 * <p>So a child, the keeper, shares this address space, but no socket. It reads from a pipe with a
 * function of the C library, and never runs Java. When the files of this process close, the read
 * returns. The keeper then ends, and the kernel frees the memory.
 *
 * <p>A child inherits its files, name, signal mask and thread-local storage from the thread that
 * creates it. That thread therefore gives up its share in this process's files first. From then on
 * it must not load a class from a jar, log, or start a thread. It lives as long as the keeper.
 */
public final class MemoryKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryKeeper.class);

  /** As {@code ps} shows it. The kernel cuts a name after 15 bytes. */
  static final String NAME = "silkkv-keeper";

  /** Those on which the numbers below hold, and variadic functions are called as others are. */
  private static final Set<String> PROCESSORS = Set.of("amd64", "aarch64");

  private static final int O_CLOEXEC = 0x80000;
  private static final int CLONE_VM = 0x100;

  /** Refused without {@link #CLONE_VM}. */
  private static final int CLONE_SIGHAND = 0x800;

  private static final int SIGCHLD = 17;
  private static final int SIG_SETMASK = 2;
  private static final int EINTR = 4;
  private static final long SYS_CLOSE_RANGE = 436;
  private static final long CLOSE_RANGE_UNSHARE = 2;
  private static final long LAST_DESCRIPTOR = 0xFFFF_FFFFL;

  /** All but SIGILL, SIGTRAP, SIGBUS, SIGFPE and SIGSEGV, which a thread of the JVM needs. */
  private static final long BLOCKED_SIGNALS = ~(1L << 3 | 1L << 4 | 1L << 6 | 1L << 7 | 1L << 10);

  private static final int SIGNAL_SET_BYTES = 128;
  private static final int STACK_BYTES = 64 << 10;
  private static final int STACK_ALIGNMENT = 16;
  private static final int BUFFER_BYTES = 256;
  private static final int EARLY_DESCRIPTORS = 64;

  private final LibcFunction pipe = LibcFunction.of("pipe2", JAVA_INT, ADDRESS, JAVA_INT);
  private final LibcFunction close = LibcFunction.of("close", JAVA_INT, JAVA_INT);
  private final LibcFunction open = LibcFunction.of("fdopen", JAVA_LONG, JAVA_INT, ADDRESS);
  private final LibcFunction setBuffer =
      LibcFunction.of("setvbuf", JAVA_INT, JAVA_LONG, ADDRESS, JAVA_INT, JAVA_LONG);
  private final LibcFunction mask =
      LibcFunction.of("pthread_sigmask", JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
  private final LibcFunction clone =
      LibcFunction.of("clone", JAVA_INT, ADDRESS, ADDRESS, JAVA_INT, JAVA_LONG);
  private final LibcFunction await =
      LibcFunction.of("waitpid", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

  /** For {@code close_range}, which musl and older versions of glibc lack. */
  private final LibcFunction system =
      LibcFunction.of("syscall", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  /** All that the keeper runs. It takes no lock, for which {@code exit} would wait. */
  private final MemorySegment read = LibcFunction.address("getc_unlocked");

  /** The keeper's process id, or {@code -errno}. */
  private final CompletableFuture<Long> created = new CompletableFuture<>();

  private MemoryKeeper() {}

  /** Starts the keeper in the background. Where the system refuses that, it only logs so. */
  public static void start() {
    if (System.getProperty("os.name").equals("Linux")
        && PROCESSORS.contains(System.getProperty("os.arch"))) {
      Threads.thread("silkkv-start-keeper", MemoryKeeper::startOrLog).start();
    }
  }

  private static void startOrLog() {
    try {
      long pid = new MemoryKeeper().create();
      LOG.info("process {} ({}) shares this node's memory, and ends with it", pid, NAME);
    } catch (IOException | RuntimeException | LinkageError e) {
      LOG.info("if this node is killed, its peers will notice that later: {}", e.toString());
    }
  }

  private long create() throws IOException {
    int jdk = descriptorOfJdk();
    MemorySegment ends = Arena.global().allocate(JAVA_INT, 2);
    check("pipe2", pipe.call(ends, O_CLOEXEC));
    int reading = ends.getAtIndex(JAVA_INT, 0);
    try {
      if (reading < jdk) {
        throw new IOException("one of the process's first files has been closed");
      }
      long stream = open.call(reading, Arena.global().allocateFrom("r"));
      // With a buffer at hand, the keeper allocates nothing.
      if (stream == 0
          || setBuffer.call(stream, Arena.global().allocate(BUFFER_BYTES), 0, (long) BUFFER_BYTES)
              != 0) {
        throw new IOException("cannot open a stream on a pipe");
      }
      rehearse(stream);
      Threads.thread(NAME, () -> beParent(jdk, reading, stream)).start();
      long pid = created.join();
      check("close_range or clone", pid);
      return pid;
    } catch (IOException | RuntimeException failure) {
      close.call(ends.getAtIndex(JAVA_INT, 1));
      throw failure;
    } finally {
      close.call(reading);
    }
  }

  private static void check(String action, long result) throws IOException {
    if (result < 0) {
      throw LibcFunction.failure(action, result);
    }
  }

  /** HotSpot reads the JDK's classes through this descriptor, on the thread that needs them. */
  private static int descriptorOfJdk() throws IOException {
    Path modules = Path.of(System.getProperty("java.home"), "lib", "modules");
    for (int descriptor = 0; descriptor < EARLY_DESCRIPTORS; descriptor++) {
      Path open = Path.of("/proc/self/fd", String.valueOf(descriptor));
      if (Files.exists(open) && Files.isSameFile(open, modules)) {
        return descriptor;
      }
    }
    throw new IOException(modules + " is not among the first open files");
  }

  /** Makes each call once so that it fails, which loads all that it needs. */
  private void rehearse(long stream) {
    system.call(SYS_CLOSE_RANGE, 1L, 0L, 0L);
    var _ = createChild(CLONE_SIGHAND, stream);
    await.call((int) ProcessHandle.current().pid(), MemorySegment.NULL, 0);
  }

  private void beParent(int jdk, int reading, long stream) {
    try {
      long result = keepOnly(jdk, reading);
      long pid = result < 0 ? result : createChild(CLONE_VM | SIGCHLD, stream);
      created.complete(pid);
      while (pid > 0 && await.call((int) pid, MemorySegment.NULL, 0) == -EINTR) {
        Thread.onSpinWait();
      }
    } catch (RuntimeException | LinkageError failure) {
      created.completeExceptionally(failure);
    }
  }

  /**
   * Gives this thread a table of descriptors of its own: those up to the JDK's, which are older
   * than any socket, and the pipe's. Negative if it fails.
   */
  private long keepOnly(int jdk, int reading) {
    long result = system.call(SYS_CLOSE_RANGE, reading + 1L, LAST_DESCRIPTOR, CLOSE_RANGE_UNSHARE);
    return result < 0 || reading == jdk + 1
        ? result
        : system.call(SYS_CLOSE_RANGE, jdk + 1L, reading - 1L, CLOSE_RANGE_UNSHARE);
  }

  /** The child would run the JVM's handlers for a signal to the whole group, so it blocks those. */
  private long createChild(int flags, long stream) {
    MemorySegment stack = Arena.global().allocate(STACK_BYTES, STACK_ALIGNMENT);
    MemorySegment blocked = Arena.global().allocate(SIGNAL_SET_BYTES, Long.BYTES);
    MemorySegment before = Arena.global().allocate(SIGNAL_SET_BYTES, Long.BYTES);
    blocked.set(JAVA_LONG, 0, BLOCKED_SIGNALS);
    long error = mask.call(SIG_SETMASK, blocked, before);
    if (error != 0) {
      return -error;
    }
    try {
      return clone.call(read, stack.asSlice(STACK_BYTES), flags, stream);
    } finally {
      mask.call(SIG_SETMASK, before, MemorySegment.NULL);
    }
  }
}
