package io.silkkv.ops.bench.cluster;

import com.google.common.collect.Streams;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.CpuTime;
import java.util.List;

/**
 * Tells when servers have done what loads left behind: flushes, compactions, and those that begin
 * only when a tree has not been written to for some 10 to 20 seconds. Else a round would also
 * measure the debts of the round before, which was another system's.
 */
public final class Quiescence {
  /** A system that uses more has work; three idle nodes of SilkKV use a fifth of a processor. */
  private static final double IDLE_CORES = 0.4;

  private static final int CALM_SECONDS = 12;

  /** What has not ended by then belongs to the system. */
  private static final int MAX_SECONDS = 60;

  private final int calmSeconds;
  private int seconds;
  private int calm;

  public Quiescence() {
    this(CALM_SECONDS);
  }

  /**
   * @param calmSeconds in a row that end it
   */
  Quiescence(int calmSeconds) {
    this.calmSeconds = calmSeconds;
  }

  /**
   * Takes the next second.
   *
   * @param cores processors that each system has kept busy in it; NaN when that is not known
   * @return whether the next round may begin
   */
  boolean isOver(List<Double> cores) {
    seconds++;
    calm = cores.stream().anyMatch(busy -> busy > IDLE_CORES) ? 0 : calm + 1;
    return calm >= calmSeconds || seconds >= MAX_SECONDS;
  }

  /** Waits until the servers of one system have done what a load left, or for a bounded time. */
  public static void await(ClusterSystem system) throws InterruptedException {
    new Quiescence(3).await(List.of(system));
  }

  public void await(List<ClusterSystem> systems) throws InterruptedException {
    List<Double> cores;
    do {
      List<Double> before = cpuSeconds(systems);
      Polling.pause(1);
      cores =
          Streams.zip(cpuSeconds(systems).stream(), before.stream(), (now, then) -> now - then)
              .toList();
    } while (!isOver(cores));
  }

  private static List<Double> cpuSeconds(List<ClusterSystem> systems) {
    return systems.stream().map(system -> CpuTime.read(system.pids()).cpuSeconds()).toList();
  }
}
