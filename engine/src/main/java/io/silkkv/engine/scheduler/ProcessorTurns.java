package io.silkkv.engine.scheduler;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets threads of internal work give way to requests where processors are short. Linux only.
 *
 * <p>A request whose thread wakes up beside a compaction waits for the end of the compaction's
 * turn, which the kernel looks at every few milliseconds. It takes the processor at once from a
 * thread that has asked for longer turns than its own (Linux 6.12 or newer) and has had its share.
 * So internal work asks for the longest turns there are; and what no writer waits for asks for a
 * smaller share. The share holds when requests want all processors; a thread of the idle class
 * would stand still then, and with it whoever waits for a lock or a safepoint.
 */
public final class ProcessorTurns {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessorTurns.class);

  /** Numbers of {@code sched_setattr}; that of {@code sched_getattr} is the next. */
  private static final Map<String, Long> SET_ATTRIBUTES = Map.of("x86-64", 314L, "aarch64", 274L);

  /** The kernel's bound. */
  private static final long LONGEST_NANOS = 100_000_000;

  /** For work that no writer waits for: a third of the share of a request's thread. */
  private static final int NICENESS = 5;

  private static final int MOST_NICE = 19;

  // The first version of struct sched_attr, and where some of its fields are.
  private static final int BYTES = 48;
  private static final int POLICY = 4;
  private static final int NICE = 16;
  private static final int RUNTIME = 24;

  /** The policy of threads without a special one. */
  private static final int SCHED_OTHER = 0;

  /** Null where the kernel cannot be asked. */
  private final @Nullable Function syscall = find();

  private static @Nullable Function find() {
    try {
      return Platform.isLinux() && SET_ATTRIBUTES.containsKey(Platform.ARCH)
          ? NativeLibrary.getProcess().getFunction("syscall")
          : null;
    } catch (LinkageError e) {
      LOG.info("flushes and compactions take processors like requests do: {}", e.toString());
      return null;
    }
  }

  /** The calling thread gives way from now on. */
  public void giveWay(Lane lane) {
    giveWay(lane, 0);
  }

  /** The same for a thread of this process, by the kernel's id of it. */
  public void giveWay(Lane lane, long thread) {
    Long set = SET_ATTRIBUTES.get(Platform.ARCH);
    if (syscall == null || set == null || lane == Lane.NOTICE) {
      return;
    }
    try (Memory attributes = new Memory(BYTES)) {
      attributes.clear();
      long failed =
          syscall.invokeLong(new Object[] {set + 1, thread, attributes, (long) BYTES, 0L});
      if (failed != 0 || attributes.getInt(POLICY) != SCHED_OTHER) {
        return;
      }
      boolean holdsWritersUp = lane == Lane.FLUSH || lane == Lane.L0;
      int nice = attributes.getInt(NICE) + (holdsWritersUp ? 0 : NICENESS);
      attributes.setInt(NICE, Math.min(nice, MOST_NICE));
      attributes.setLong(RUNTIME, LONGEST_NANOS);
      if (syscall.invokeLong(new Object[] {set, thread, attributes, 0L}) != 0) {
        LOG.info("the system does not let {} jobs give way to requests", lane);
      }
    }
  }
}
