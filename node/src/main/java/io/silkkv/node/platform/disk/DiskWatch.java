package io.silkkv.node.platform.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.platform.disk.DiskStatistics.Hang;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.fault.FaultProbation;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the volume of a directory: how much is free, from once a second to far more often when that
 * is little, because a fast disk fills in a second, and every second how long a small write and a
 * read of an SST file take. A disk that takes no write any more ends the node, also when nobody
 * else writes: it would stand for election, lead, and find out with the first write of a client. A
 * thread of its own does it, so that a disk that hangs holds up nobody who asks.
 *
 * <p>A second thread, which never touches the disk, polls each second the calls under way. One that
 * stays for five polls <em>hangs</em>: it is logged, and the volume is slow. After twelve times as
 * long the volume is dead. Time is counted in polls, so a pause of the process or its machine is no
 * hang.
 *
 * <p>Thread-safe; the lock is a leaf and not held during I/O.
 */
public final class DiskWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  public static final String PROBE_FILE = "DISK_PROBE";

  private static final long PERIOD_MILLIS = 100;

  private static final long SHORTEST_PERIOD_MILLIS = 5;

  /** No volume is expected to fill faster. */
  private static final long BYTES_PER_MILLI = 1 << 20;

  private static final long PROBE_MILLIS = 1_000;

  /** A volume that cannot fill sooner is only polled when it is probed. */
  private static final long AMPLE_MILLIS = 10 * PROBE_MILLIS;

  /** Entries of that size may be deletes, which get the last bytes of a volume. */
  private static final long SMALL_BYTES = 64 << 10;

  private static final long LAST_BYTES = 2 << 20;
  private static final long MAX_FLOOR_BYTES = 16 << 20;

  /** So many failures in a row, and the disk is dead. */
  private static final int MAX_FAILURES = 3;

  /** So many late probes in a row, and the disk is slow. A pause of the process delays one. */
  private static final int MAX_LATE_PROBES = 2;

  private static final long CALLS_MILLIS = 1_000;
  private static final long MIN_HANG_MILLIS = 5_000;

  /** A call that hangs for so many times its limit has found the volume dead. */
  private static final int DEAD_TIMES = 12;

  private static final long STOP_SECONDS = 2;

  private final Mount files;
  private final Path directory;
  private final Consequences consequences;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService thread;
  private final ScheduledExecutorService callsThread;
  private final long slowMillis;
  private final long hangMillis;
  private final AtomicBoolean dead = new AtomicBoolean();
  private final Path probeFile;
  private final DiskProbe probe;
  private final TableReads tables;

  // Set while the node starts.
  private volatile LongSupplier expected = () -> 0;
  private volatile Runnable whenChanged = () -> {};

  /** As of the last poll; written by the thread. */
  private volatile DiskStatistics seen = DiskStatistics.UNKNOWN;

  /** Used by the thread alone, once started. */
  private final SplittableRandom jitter;

  /** Since the last probe; used by the thread alone. */
  private long waitedMillis;

  /** Since the last probe that succeeded; used by the thread alone. */
  private int failures;

  /** In a row; used by the thread alone. */
  private int lateProbes;

  /** For how many milliseconds each call has been seen; used by the second thread alone. */
  private Map<DiskCalls.Call, Long> calls = Map.of();

  @GuardedBy("this")
  private final FreeSpace space;

  @GuardedBy("this")
  private final FaultProbation slowness = new FaultProbation();

  @GuardedBy("this")
  private @Nullable Hang hang;

  @GuardedBy("this")
  private DiskStatistics last = DiskStatistics.UNKNOWN;

  @GuardedBy("this")
  private long expectedBytes;

  /** Begin of the probe under way; 0 when there is none. */
  @GuardedBy("this")
  private long begun;

  /**
   * What the state of a volume means to the node.
   *
   * @param whenFull for the log
   * @param whenDead told once, with what failed and why
   * @param faults told when a dead volume keeps a thread of the node, which nothing can take back
   */
  public record Consequences(
      String whenFull, BiConsumer<String, Throwable> whenDead, FaultHandler faults) {}

  /**
   * @param directory on the volume; the probe's file goes there
   * @param reserveBytes what writes of clients must leave free; negative: see {@link FreeSpace}
   * @param slowMillis longest time of a probe that is not slow; 0: none is. No quicker call hangs
   * @param faults told when the disk is dead
   */
  public DiskWatch(
      Mount files,
      Path directory,
      long reserveBytes,
      long slowMillis,
      FaultHandler faults,
      Platform platform) {
    this(
        files,
        directory,
        reserveBytes,
        slowMillis,
        new Consequences("writes that need space are refused", faults::fatal, faults),
        platform);
  }

  /** For a volume that the node can do without. */
  public DiskWatch(
      Mount files,
      Path directory,
      long reserveBytes,
      long slowMillis,
      Consequences consequences,
      Platform platform) {
    this.files = files;
    this.directory = directory;
    this.consequences = consequences;
    this.nanoTime = platform.nanoTime();
    this.probeFile = directory.resolve(PROBE_FILE);
    this.probe = new DiskProbe(files, probeFile);
    this.tables = files.timeReads(nanoTime);
    this.jitter = new SplittableRandom(nanoTime.getAsLong());
    this.space = new FreeSpace(reserveBytes);
    this.slowMillis = slowMillis;
    this.hangMillis = Math.max(MIN_HANG_MILLIS, slowMillis);
    this.thread = platform.timer("silkkv-disk");
    this.callsThread = platform.timer("silkkv-disk-calls");
  }

  /** Polls the free space once, and then periodically. */
  public void start() throws IOException {
    new PeriodicTask("polling disk calls", this::pollCalls)
        .repeat(callsThread, CALLS_MILLIS, CALLS_MILLIS);
    poll();
    schedule();
  }

  /** Bytes that are as good as written count against the free space from now on. */
  public void expect(LongSupplier bytes) {
    expected = bytes;
  }

  /** What runs, on the watch's thread, when the volume has become full or has free space again. */
  public void whenChanged(Runnable task) {
    whenChanged = task;
  }

  private void schedule() {
    long untilFull = seen.full() ? PERIOD_MILLIS : usableBytes() / BYTES_PER_MILLI;
    long longest = untilFull > AMPLE_MILLIS && failures == 0 ? PROBE_MILLIS : PERIOD_MILLIS;
    long millis = Math.max(SHORTEST_PERIOD_MILLIS, Math.min(longest, untilFull));
    waitedMillis += millis;
    // A throttle frees its requests at a fixed beat, and probes in step with it would never wait.
    long early = jitter.nextLong(millis / 10 + 1);
    var _ = thread.schedule(this::round, millis - early, TimeUnit.MILLISECONDS);
  }

  private void round() {
    if (dead.get()) {
      return;
    }
    try {
      boolean full = poll();
      if (waitedMillis >= PROBE_MILLIS) {
        waitedMillis = 0;
        if (!full) {
          probe();
          failures = 0;
        }
        tables.probe();
      }
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
    schedule();
  }

  private void failed(Exception cause) {
    failures++;
    if (failures == MAX_FAILURES) {
      die("failed " + MAX_FAILURES + " times in a row", cause);
    } else {
      // Whoever needs the disk meets the same failure, and knows what it means there.
      LOG.warn("the disk of {} failed", directory, cause);
    }
  }

  private void die(String how, Exception cause) {
    if (dead.compareAndSet(false, true)) {
      consequences.whenDead().accept("the disk of " + directory + " " + how, cause);
    }
  }

  private void pollCalls() {
    Map<DiskCalls.Call, Long> before = calls;
    calls = new HashMap<>();
    for (DiskCalls.Call call : files.callsUnderWay(directory)) {
      calls.put(call, before.getOrDefault(call, -CALLS_MILLIS) + CALLS_MILLIS);
    }
    before.forEach((call, millis) -> {
      if (millis >= hangMillis && !calls.containsKey(call)) {
        LOG.info("the {} has returned after {} s", call, millis / 1_000);
      }
    });
    List<Map.Entry<DiskCalls.Call, Long>> hanging =
        calls.entrySet().stream()
            .filter(call -> call.getValue() >= hangMillis)
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .toList();
    synchronized (this) {
      if (!hanging.isEmpty()) {
        slowness.fault(nanoTime.getAsLong());
      }
      hang =
          hanging.stream()
              .filter(call -> !call.getKey().file().equals(probeFile))
              .map(call -> hangOf(call.getKey(), call.getValue()))
              .findFirst()
              .orElse(null);
    }
    hanging.forEach(call -> hangs(call.getKey(), call.getValue()));
  }

  private static Hang hangOf(DiskCalls.Call call, long millis) {
    return new Hang(call.toString(), Duration.ofMillis(millis));
  }

  private void hangs(DiskCalls.Call call, long millis) {
    String what = hangOf(call, millis).toString();
    long deadMillis = DEAD_TIMES * hangMillis;
    if (millis - CALLS_MILLIS < hangMillis) {
      LOG.warn(
          "{}, in thread {}; its volume counts as dead after {} s",
          what,
          call.thread(),
          deadMillis / 1_000);
    } else if (millis >= 2 * deadMillis && !call.file().equals(probeFile)) {
      consequences.faults().fatal("a dead volume holds up work", new IOException(what));
    } else if (millis >= deadMillis) {
      die("does not answer: " + what, new IOException("thread " + call.thread() + " hangs"));
    }
  }

  private Mount.Usage usage() throws IOException {
    Runnable end = files.announce("statfs", probeFile);
    try {
      return files.usage(directory);
    } finally {
      end.run();
    }
  }

  /** Whether there is no space; not even for the probe, perhaps. */
  private boolean poll() throws IOException {
    Mount.Usage usage = usage();
    long total = usage.totalBytes();
    long free = usage.freeBytes();
    long coming = expected.getAsLong();
    boolean before = seen.full();
    boolean full;
    synchronized (this) {
      expectedBytes = coming;
      full = space.isFull(free - coming, total);
      last =
          new DiskStatistics(
              total, free, space.reserve(total), full, last.slow(), last.probeNanos(), hang);
      seen = last;
      if (full != before) {
        tell(full);
      }
    }
    if (full != before) {
      whenChanged.run();
    }
    return full || free < DiskProbe.MAX_BYTES;
  }

  @GuardedBy("this")
  private void tell(boolean full) {
    if (full) {
      LOG.error(
          "the disk of {} is nearly full: {} bytes are free and {} are kept in reserve; {}"
              + " until there is more",
          directory,
          last.freeBytes(),
          last.reserveBytes(),
          consequences.whenFull());
    } else {
      LOG.info("the disk of {} has free space again: {} bytes", directory, last.freeBytes());
    }
  }

  private void probe() throws IOException {
    long start = nanoTime.getAsLong();
    synchronized (this) {
      begun = start;
    }
    try {
      probe.run();
    } finally {
      long end = nanoTime.getAsLong();
      tables.times().diskProbed(end - start);
      boolean late = slowMillis > 0 && end - start > TimeUnit.MILLISECONDS.toNanos(slowMillis);
      lateProbes = late ? lateProbes + 1 : 0;
      synchronized (this) {
        if (lateProbes >= MAX_LATE_PROBES) {
          slowness.fault(end);
        }
        begun = 0;
        last =
            new DiskStatistics(
                last.totalBytes(),
                last.freeBytes(),
                last.reserveBytes(),
                last.full(),
                last.slow(),
                end - start,
                hang);
      }
    }
  }

  /**
   * How many bytes may be written besides what clients write, e.g. received checkpoints: as many as
   * are free without the reserve, as of the last poll. Never waits for the disk.
   */
  public synchronized long usableBytes() {
    return Math.max(0, last.freeBytes() - expectedBytes - last.reserveBytes());
  }

  /** Whether a log can take so many bytes, which a leader has accepted already. Takes no lock. */
  public boolean takesEntries(long bytes) {
    DiskStatistics now = seen;
    long floor =
        Math.min(bytes <= SMALL_BYTES ? LAST_BYTES : MAX_FLOOR_BYTES, now.reserveBytes() / 2);
    return now.freeBytes() - bytes >= floor;
  }

  /** Asks the volume. */
  public long freeBytesNow() {
    return files.freeBytes(directory);
  }

  /** Of the volume's SST and blob files. */
  ReadTimes readTimes() {
    return tables.times();
  }

  /** What is known now; never waits for the disk. */
  public synchronized DiskStatistics statistics() {
    long now = nanoTime.getAsLong();
    boolean slow = slowness.holds(now);
    if (slow != last.slow()) {
      LOG.warn("the disk of {} is {} for leaders", directory, slow ? "too slow" : "fast enough");
    }
    last =
        new DiskStatistics(
            last.totalBytes(),
            last.freeBytes(),
            last.reserveBytes(),
            last.full(),
            slow,
            begun == 0 ? last.probeNanos() : Math.max(last.probeNanos(), now - begun),
            hang);
    return last;
  }

  @Override
  public void close() {
    callsThread.shutdownNow();
    thread.shutdownNow();
    try {
      if (thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        probe.close();
      }
    } catch (IOException e) {
      LOG.debug("the probe's file could not be closed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
