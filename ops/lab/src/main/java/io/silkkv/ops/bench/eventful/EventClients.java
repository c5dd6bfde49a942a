package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.cluster.Quiescence;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.load.Polling;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The clients of a system under events, and the events that are the same for every system. For one
 * thread.
 */
final class EventClients {
  /** Begins the keys of the bulk load. */
  static final String BULK = "n/";

  /** Begins the keys that expire. */
  static final String EXPIRING = "e/";

  private static final int GREEDY_IN_FLIGHT = 64;
  private static final int NEIGHBOUR_KEYS = 10_000;
  private static final double BURST_SECONDS = 3;

  private final EventfulPlan plan;
  private final Testbed testbed;
  private final BenchCluster live;

  EventClients(EventfulPlan plan, BenchCluster live) {
    this.plan = plan;
    this.testbed = live.testbed();
    this.live = live;
  }

  EventfulPlan plan() {
    return plan;
  }

  Testbed testbed() {
    return testbed;
  }

  /** The member that leads the lowest keys. */
  int leader() throws IOException, InterruptedException {
    return live.leader();
  }

  /**
   * Freezes a member, and puts until the log no longer has what it lacks. Returns what lets it go
   * on.
   */
  Closeable outrun(int member, BooleanSupplier logIsCut) throws IOException, InterruptedException {
    Closeable frozen = Events.pause(live, member);
    testbed.atEnd("a pause", frozen::close);
    long began = testbed.bench().nanos();
    while (!logIsCut.getAsBoolean()) {
      if (testbed.bench().secondsSince(began) > EventScript.LIMIT_SECONDS) {
        throw new OpsException(ExitCode.UNAVAILABLE, "gave up waiting for the log to be cut");
      }
      live.drive("absence", 1, Drive.closed(ClusterOp.PUT, GREEDY_IN_FLIGHT, BURST_SECONDS));
    }
    Quiescence.await(live.system());
    return frozen;
  }

  /** Loads by puts. The event is what the servers do afterwards. */
  Bench.Action backlog() throws IOException, InterruptedException {
    BenchCluster loader =
        live.neighbour(new LoadGenerator.Client(live.system().name(), BULK), plan.bulkKeys());
    Prefill.put(loader);
    return () -> Polling.pause(plan.seconds());
  }

  /**
   * @param system the name that decides its client's options
   */
  Bench.Action neighbour(String system) throws IOException, InterruptedException {
    BenchCluster greedy = live.neighbour(new LoadGenerator.Client(system, "g/"), NEIGHBOUR_KEYS);
    Drive drive = Drive.closed(ClusterOp.MIXED, GREEDY_IN_FLIGHT, plan.seconds());
    Prefill.put(greedy);
    double alone = greedy.drive("neighbour alone", 1, drive).load().rate();
    Quiescence.await(live.system());
    return () -> {
      double beside = greedy.drive("neighbour", 1, drive).load().rate();
      testbed.bench().note("  the neighbour made %,.0f calls/s, and %,.0f alone", beside, alone);
    };
  }

  /**
   * @param what completes "gave up waiting for"
   */
  void await(String what, BooleanSupplier done) throws InterruptedException {
    Polling.find(
        what,
        () -> Optional.of(what).filter(_ -> done.getAsBoolean()),
        testbed.bench()::nanos,
        EventScript.LIMIT_SECONDS);
  }

  /** A moment on the benchmark's clock by which the expiring keys can have been put. */
  long expiryMoment() {
    return testbed.bench().nanos() + TimeUnit.SECONDS.toNanos(5 + plan.expiringKeys() / 10_000);
  }

  /** Waits until shortly before a moment, so that it falls into the event. */
  Bench.Action at(long moment, Bench.Action event) throws InterruptedException {
    Polling.pause(-testbed.bench().secondsSince(moment) - 2 * EventfulPlan.LEAD_SECONDS);
    return event;
  }
}
