package io.silkkv.ops.bench.failover;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.io.Closeable;
import java.io.IOException;

/**
 * A way in which callers lose their leader. A run has them in this order: those that end the
 * process come last, so that all others meet a leader that has run for long.
 */
enum LeaderLoss {
  TRANSFER("leader transfer"),
  CUT_CLIENT("the client cannot reach the leader"),
  FREEZE("the leader freezes"),
  CUT_OFF("the leader is cut off"),
  STALLED_DISK("the leader's disk stalls"),
  STOP("clean stop of the leader"),
  KILL("kill -9 of the leader");

  /** The member that a transfer makes leader. */
  private static final int SUCCESSOR = 0;

  private final String title;

  LeaderLoss(String title) {
    this.title = title;
  }

  /** How the manual calls it. */
  String title() {
    return title;
  }

  /** Its name in a report. */
  String workload(int groups) {
    return ScenarioFile.name(this) + "-groups" + groups;
  }

  /** Whether it needs a proxy or a RAM disk, for which the other events must not pay. */
  boolean needsDevices() {
    return this == CUT_CLIENT || this == CUT_OFF || this == STALLED_DISK;
  }

  boolean endsProcess() {
    return this == STOP || this == KILL;
  }

  /** Strikes the member that leads, and returns what brings it back. */
  Bench.Action strike(BenchCluster cluster, int leader) throws IOException, InterruptedException {
    return switch (this) {
      case TRANSFER -> {
        cluster.lead(SUCCESSOR);
        yield () -> {};
      }
      case CUT_CLIENT -> held(cluster, Events.cutClients(cluster, leader));
      case FREEZE -> held(cluster, Events.pause(cluster, leader));
      case CUT_OFF -> held(cluster, Events.unplug(cluster, leader));
      case STALLED_DISK -> held(cluster, Events.stallDisk(cluster, leader));
      case STOP -> {
        cluster.system().stop(leader);
        yield () -> cluster.system().restart(leader);
      }
      case KILL -> {
        cluster.system().kill(leader);
        yield () -> cluster.system().restart(leader);
      }
    };
  }

  /** At Ctrl-C a fault goes before the servers: one that waits for a stalled disk cannot end. */
  private static Bench.Action held(BenchCluster cluster, Closeable fault) {
    cluster.testbed().atEnd("a fault", fault::close);
    return fault::close;
  }
}
