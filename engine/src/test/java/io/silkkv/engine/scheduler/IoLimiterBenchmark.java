package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;

/**
 * Requests for 128 KiB at rates that nobody reaches: what being limited costs a job that is not
 * held back. Eight thousand of them are a gigabyte.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Benchmark)
public class IoLimiterBenchmark {
  private static final long RATE = 1L << 50;
  private static final long NEVER_POLL = Long.MAX_VALUE;

  private final IoLimiter<PriorityTokenPolicy> prioritized = prioritized();
  private final IoLimiter<RefillTokenPolicy> refilled =
      new IoLimiter<>(
          new RefillTokenPolicy(RATE, null, new SplittableRandom(1), System.nanoTime()),
          System::nanoTime,
          NEVER_POLL);

  private static IoLimiter<PriorityTokenPolicy> prioritized() {
    PriorityTokenPolicy policy = new PriorityTokenPolicy(true, System.nanoTime());
    policy.setRates(Rates.both(RATE), System.nanoTime());
    return new IoLimiter<>(policy, System::nanoTime, NEVER_POLL);
  }

  /** SILK's buckets. */
  @Benchmark
  public void prioritizedAlone() {
    prioritized.acquire(IoClass.DEEP, Direction.WRITE, IoRequest.USUAL_BYTES, 0, null);
  }

  /** As many jobs as a node has threads for. */
  @Benchmark
  @Threads(4)
  public void prioritizedTogether() {
    prioritized.acquire(IoClass.DEEP, Direction.WRITE, IoRequest.USUAL_BYTES, 0, null);
  }

  /** RocksDB's refills. */
  @Benchmark
  public void refilledAlone() {
    refilled.acquire(IoClass.DEEP, Direction.WRITE, IoRequest.USUAL_BYTES, 0, null);
  }
}
