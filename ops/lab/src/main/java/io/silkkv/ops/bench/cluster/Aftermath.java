package io.silkkv.ops.bench.cluster;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Tells when servers have done what loads left behind: flushes, compactions, and those that begin
 * only when a tree has not been written to for some 10 to 20 seconds. Else a round would also
 * measure the debts of the round before, which was another system's.
 */
final class Aftermath {
  /** A system that uses more has work; three idle nodes of SilkKV use a fifth of a processor. */
  private static final double IDLE_CORES = 0.4;

  private static final int CALM_SECONDS = 12;

  /** What has not ended by then belongs to the system. */
  private static final int MOST_SECONDS = 60;

  private final int calmSeconds;
  private int seconds;
  private int calm;

  Aftermath() {
    this(CALM_SECONDS);
  }

  /**
   * @param calmSeconds in a row that end it
   */
  Aftermath(int calmSeconds) {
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
    return calm >= calmSeconds || seconds >= MOST_SECONDS;
  }

  /** Waits until the servers of one system have done what a load left, or for a bounded time. */
  static void await(ClusterSystem system) throws IOException, InterruptedException {
    Aftermath aftermath = new Aftermath(3);
    double cores;
    do {
      ServerFigures before = ServerFigures.read(system.pids());
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean unused = new CountDownLatch(1).await(1, TimeUnit.SECONDS);
      cores = ServerFigures.read(system.pids()).since(before).cpuSeconds();
    } while (!aftermath.isOver(List.of(cores)));
  }
}
