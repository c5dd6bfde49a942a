package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.device.HeldFault;
import io.silkkv.ops.environment.Disks;
import io.silkkv.testkit.internal.network.Network;
import io.silkkv.testkit.internal.network.TcpProxy;
import java.io.Closeable;
import java.io.IOException;

/** The faults that every system can suffer. Each is made in one way, whichever scenario has it. */
public final class Events {

  /** Each member in turn stops and starts. */
  public static final Event ROLLING_RESTART =
      cluster ->
          () -> {
            for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
              cluster.system().stop(member);
              cluster.system().restart(member);
            }
          };

  private static final int SLOW_REQUESTS_PER_SECOND = 10;

  /** A fault of one member that lasts until it is undone. */
  @FunctionalInterface
  public interface Harm {
    /** Returns what undoes it. That may be called twice. */
    Closeable begin(BenchCluster cluster, int member) throws IOException;
  }

  private Events() {}

  /** Does harm to the leader or to a follower for a while. */
  public static Event held(Harm harm, boolean toLeader, double seconds) {
    return cluster -> {
      int member = toLeader ? cluster.leader() : cluster.follower();
      return () -> {
        try (Closeable undo = harm.begin(cluster, member)) {
          // At Ctrl-C it goes before the servers: one that waits for a stalled disk cannot end.
          cluster.testbed().atEnd("a fault", undo::close);
          Polling.pause(seconds);
        }
      };
    };
  }

  /** SIGSTOP. */
  public static Closeable pause(BenchCluster cluster, int member) throws IOException {
    return HeldFault.pause(cluster.system().pid(member));
  }

  /** The member runs for a fifth of the time. */
  public static Closeable starve(BenchCluster cluster, int member) throws IOException {
    return HeldFault.starve(cluster.system().pid(member));
  }

  /** The member's disk takes no writes. */
  public static Closeable stallDisk(BenchCluster cluster, int member) throws IOException {
    Disks disks = cluster.machines().hosts();
    disks.stall(place(cluster, member));
    return () -> disks.restoreSpeed(place(cluster, member));
  }

  /** The member's disk takes ten requests a second. */
  public static Closeable throttleDisk(BenchCluster cluster, int member) throws IOException {
    Disks disks = cluster.machines().hosts();
    disks.throttle(place(cluster, member), cluster.system().pid(member), SLOW_REQUESTS_PER_SECOND);
    return () -> disks.restoreSpeed(place(cluster, member));
  }

  /** The member reaches neither clients nor other members. */
  public static Closeable unplug(BenchCluster cluster, int member) {
    TcpProxy links = cluster.machines().hosts().network();
    links.unplug(place(cluster, member));
    return links::heal;
  }

  /** Cuts the link between the member and the clients. */
  public static Closeable cutClients(BenchCluster cluster, int member) {
    return cut(cluster, member, Network.CLIENTS);
  }

  /** Cuts the link between the member and the next one. */
  public static Closeable cutLink(BenchCluster cluster, int member) {
    return cut(cluster, member, place(cluster, (member + 1) % ClusterSystem.MEMBERS));
  }

  private static Closeable cut(BenchCluster cluster, int member, String other) {
    TcpProxy links = cluster.machines().hosts().network();
    links.cut(place(cluster, member), other);
    links.cut(other, place(cluster, member));
    return links::heal;
  }

  private static String place(BenchCluster cluster, int member) {
    return cluster.system().endpoints().get(member);
  }
}
