package io.silkkv.ops.bench.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.device.Commands;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sees when processors of this machine stand still, as those of a virtual machine do while its host
 * runs something else or has used up what it grants. Nothing that is measured can be quick then.
 *
 * <p>On each processor a thread that goes before all others sleeps for two milliseconds and looks
 * how late it wakes up. So it also sees times for which the kernel lets no thread run. It belongs
 * into another process than the measured one, whose pauses would hold it up. Linux only, and only
 * for those who may ask for such threads. Thread-safe.
 */
final class MachineWatch implements AutoCloseable {
  private static final Path THREAD = Path.of("/proc/thread-self");

  private static final long SLEEP_NANOS = 2_000_000;

  /** Every second has shorter ones. */
  private static final long SHORTEST_NANOS = 1_000_000;

  /** Of the newest, 40 bytes each. */
  private static final int MOST = 100_000;

  /** One more than the kernel's threads behind a loop device have. */
  private static final String PRIORITY = "2";

  private final LongSupplier nanoClock;
  private volatile boolean closed;

  @GuardedBy("this")
  private final Deque<Standstill> standstills = new ArrayDeque<>();

  /** Why nothing is seen; null while all is well. */
  @GuardedBy("this")
  private @Nullable String complaint;

  /** When the load began, as far as is known. */
  @GuardedBy("this")
  private long loadBegan = Long.MAX_VALUE;

  /** On the clock. */
  private record Standstill(long begin, long end) {}

  MachineWatch(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Watches all processors from now on. */
  static MachineWatch start(LongSupplier nanoClock) {
    MachineWatch watch = new MachineWatch(nanoClock);
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      String processor = Integer.toString(i);
      Thread thread = new Thread(() -> watch.watch(processor), "bench-watch-" + processor);
      thread.setDaemon(true);
      thread.start();
    }
    return watch;
  }

  private void watch(String processor) {
    try {
      String id = Files.readSymbolicLink(THREAD).getFileName().toString();
      Commands.run(List.of("taskset", "--cpu-list", "--pid", processor, id));
      Commands.run(List.of("chrt", "--fifo", "--pid", PRIORITY, id));
    } catch (IOException | OpsException | InterruptedException e) {
      complain(e.toString());
      return;
    }
    long collections = collections();
    long before = nanoClock.getAsLong();
    while (!closed) {
      LockSupport.parkNanos(SLEEP_NANOS);
      long now = nanoClock.getAsLong();
      long late = now - before - SLEEP_NANOS;
      before = now;
      if (late >= SHORTEST_NANOS) {
        // A pause of this JVM is none of the machine.
        long collected = collections();
        if (collected == collections) {
          add(now - late, now);
        }
        collections = collected;
      }
    }
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  private synchronized void complain(String text) {
    complaint = text;
  }

  /** A processor stood still between two times of the clock. */
  synchronized void add(long begin, long end) {
    if (standstills.size() == MOST) {
      standstills.removeFirst();
    }
    standstills.addLast(new Standstill(begin, end));
  }

  /** The load says how long it has run. It always said so a little earlier than it is heard. */
  synchronized void heard(double elapsedSeconds) {
    long began = nanoClock.getAsLong() - Math.round(elapsedSeconds * 1e9);
    loadBegan = Math.min(loadBegan, began);
  }

  /** Whether processors are watched, for the notes of the run. */
  synchronized String state() {
    return complaint == null ? "yes" : "no: " + complaint;
  }

  /**
   * The longest standstill of a processor that reached into each second of the load.
   *
   * @return nanoseconds, 0 for none; empty when processors are not watched
   */
  synchronized List<Long> perSecond(int seconds) {
    if (complaint != null) {
      return List.of();
    }
    long second = TimeUnit.SECONDS.toNanos(1);
    List<Long> longest = new ArrayList<>(Collections.nCopies(seconds, 0L));
    for (Standstill one : standstills) {
      long from = Math.max(0, Math.floorDiv(one.begin - loadBegan, second));
      long to = Math.min(seconds - 1, Math.floorDiv(one.end - loadBegan, second));
      for (int i = (int) from; i <= to; i++) {
        longest.set(i, Math.max(longest.get(i), one.end - one.begin));
      }
    }
    return longest;
  }

  @Override
  public void close() {
    closed = true;
  }
}
