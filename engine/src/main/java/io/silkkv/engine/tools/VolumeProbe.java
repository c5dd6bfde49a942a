package io.silkkv.engine.tools;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Measures the bandwidth and IOPS of a volume, in requests like those of the engine (128 KiB, past
 * the page cache, some at a time): writes alone, reads alone, then both. Last come many small
 * random reads at once, for its IOPS. Each of the four ends after the time given or after {@value
 * #MAX_BYTES} bytes, so it is done in a few seconds and takes half a gigabyte of space for as long,
 * at most. Nothing else should use the volume meanwhile; what does, is missing in the result. For
 * one thread.
 */
public final class VolumeProbe {
  /** Most bytes that each part moves. */
  public static final long MAX_BYTES = 256L << 20;

  private static final int REQUEST_BYTES = 128 << 10;

  /** Requests at a time: flush, level 0, a deeper compaction and a client. */
  private static final int DEPTH = 4;

  /** A working volume ends some request within this time. */
  private static final long STALL_NANOS = 200_000_000;

  private static final int ATTEMPTS = 3;

  private static final int SMALL_BYTES = 4 << 10;

  /** Small reads at a time. At a millisecond each, they find a limit of up to 32,000 IOPS. */
  private static final int SMALL_DEPTH = 32;

  private final FileSystem files;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;

  /**
   * What was found, in bytes per second.
   *
   * @param writes of writes alone
   * @param reads of reads alone
   * @param both of both at the same time, together
   * @param iops small reads per second; 0 when they were not measured
   */
  public record Result(double writes, double reads, double both, double iops) {
    /** These measurements as a budget. */
    public DeviceBudget budget() {
      return DeviceBudget.measured(reads, writes, both)
          .withIops(
              iops > 0
                  ? (long)
                      Math.max(
                          DeviceBudget.MIN_IOPS, Math.min(iops, (double) DeviceBudget.MAX_RATE))
                  : 0);
    }
  }

  /**
   * @param files of the volume, without a scheduler in between
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @param random makes bytes that no volume can compress
   */
  public VolumeProbe(FileSystem files, LongSupplier nanoTime, RandomGenerator random) {
    this.files = files;
    this.nanoTime = nanoTime;
    this.random = random;
  }

  /**
   * Measures. The files that it needs are gone afterwards, also after a failure.
   *
   * @param directory a directory of the volume that exists
   * @param millis how long each of the four parts may take
   * @throws IOException when the volume fails or is full
   */
  public Result run(Path directory, int millis) throws IOException {
    List<Path> made = new ArrayList<>();
    try {
      List<Path> first = new ArrayList<>();
      for (int i = 0; i < DEPTH; i++) {
        first.add(directory.resolve("volume-probe-" + i));
      }
      List<Path> second =
          List.of(directory.resolve("volume-probe-a"), directory.resolve("volume-probe-b"));
      made.addAll(first);
      made.addAll(second);
      for (Path left : made) {
        // Of a probe that a crash has ended.
        deleteIfThere(left);
      }
      warmUp(first.get(0));
      double writes =
          measure(millis, first.stream().map(file -> (Part) quota -> write(file, quota)).toList());
      double reads =
          measure(millis, first.stream().map(file -> (Part) quota -> read(file, quota)).toList());
      double both =
          measure(
              millis,
              List.of(
                  quota -> read(first.get(0), quota),
                  quota -> read(first.get(1), quota),
                  quota -> write(second.get(0), quota),
                  quota -> write(second.get(1), quota)));
      return new Result(writes, reads, both, iops(first, millis));
    } finally {
      for (Path file : made) {
        deleteIfThere(file);
      }
    }
  }

  /**
   * The first round is not counted: it loads code, and uses up what the volume has saved for a
   * burst.
   */
  private double iops(List<Path> written, int millis) throws IOException {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < SMALL_DEPTH; i++) {
      Path file = written.get(i % written.size());
      SplittableRandom places = new SplittableRandom(random.nextLong());
      parts.add(quota -> readSmall(file, places, quota));
    }
    runTogether(parts, new Quota(millis / 2));
    return measure(millis / 2, parts) / SMALL_BYTES;
  }

  private void readSmall(Path path, RandomGenerator places, Quota quota) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(SMALL_BYTES);
    try (ReadableFile file = files.openUncached(path)) {
      long blocks = file.size() / SMALL_BYTES;
      while (blocks > 0 && quota.isLeft()) {
        file.read(places.nextLong(blocks) * SMALL_BYTES, target.clear(), IoClass.METADATA);
        quota.moved.add(SMALL_BYTES);
      }
    }
  }

  /** The first use of direct I/O loads code. On a busy CPU that can take a part's whole time. */
  private void warmUp(Path path) throws IOException {
    try (WritableFile file = files.createUncached(path, IoClass.METADATA)) {
      file.write(ByteBuffer.allocate(REQUEST_BYTES));
      file.sync();
    }
    try (ReadableFile file = files.openUncached(path)) {
      file.read(0, ByteBuffer.allocate(REQUEST_BYTES), IoClass.METADATA);
    }
    files.delete(path);
  }

  private void deleteIfThere(Path file) throws IOException {
    if (files.exists(file)) {
      files.delete(file);
    }
  }

  /** One of the threads that keep a volume busy. */
  @FunctionalInterface
  private interface Part {
    void move(Quota quota) throws IOException;
  }

  /** What may still be moved; shared by all threads. */
  private final class Quota {
    private final LongAdder moved = new LongAdder();
    private final long began = nanoTime.getAsLong();
    private final long allowedNanos;

    @GuardedBy("this")
    private long elapsedNanos;

    @GuardedBy("this")
    private long longestGapNanos;

    Quota(int millis) {
      this.allowedNanos = millis * 1_000_000L;
    }

    /** Returns the nanoseconds since the start. */
    synchronized long noteProgress() {
      long before = elapsedNanos;
      elapsedNanos = nanoTime.getAsLong() - began;
      longestGapNanos = Math.max(longestGapNanos, elapsedNanos - before);
      return elapsedNanos;
    }

    /** Not if all bytes were moved: without direct I/O, the long gap is then their sync. */
    synchronized boolean hasStalled(long nanos) {
      return moved.sum() < MAX_BYTES && longestGapNanos > Math.max(STALL_NANOS, nanos / 2);
    }

    boolean isLeft() {
      return moved.sum() < MAX_BYTES && noteProgress() < allowedNanos;
    }
  }

  /**
   * Bytes per second of all parts at the same time. The result limits flushes permanently, so a
   * measurement during which the volume stalled is repeated.
   */
  private double measure(int millis, List<Part> parts) throws IOException {
    double best = 0;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Quota quota = new Quota(millis);
      runTogether(parts, quota);
      long nanos = Math.max(1, quota.noteProgress());
      best = Math.max(best, quota.moved.sum() * 1e9 / nanos);
      if (!quota.hasStalled(nanos)) {
        break;
      }
    }
    return best;
  }

  private static void runTogether(List<Part> parts, Quota quota) throws IOException {
    AtomicInteger number = new AtomicInteger();
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (Part part : parts) {
      running.add(
          CompletableFuture.runAsync(
              () -> {
                try {
                  part.move(quota);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              },
              task -> {
                Thread thread = new Thread(task, "silkkv-probe-" + number.incrementAndGet());
                thread.setDaemon(true);
                thread.start();
              }));
    }
    try {
      CompletableFuture.allOf(running.toArray(CompletableFuture[]::new)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  private void write(Path path, Quota quota) throws IOException {
    byte[] bytes = new byte[REQUEST_BYTES];
    synchronized (random) {
      random.nextBytes(bytes);
    }
    deleteIfThere(path);
    try (WritableFile file = files.createUncached(path, IoClass.METADATA)) {
      while (quota.isLeft()) {
        file.write(ByteBuffer.wrap(bytes));
        quota.moved.add(bytes.length);
      }
      // Without direct I/O this is when the bytes reach the volume.
      file.sync();
    }
  }

  /** From the start again when the file is at its end. */
  private void read(Path path, Quota quota) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(REQUEST_BYTES);
    try (ReadableFile file = files.openUncached(path)) {
      long requests = file.size() / REQUEST_BYTES;
      for (long next = 0; requests > 0 && quota.isLeft(); next++) {
        file.read(next % requests * REQUEST_BYTES, target.clear(), IoClass.METADATA);
        quota.moved.add(REQUEST_BYTES);
      }
    }
  }
}
