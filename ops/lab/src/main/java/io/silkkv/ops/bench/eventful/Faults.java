package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.ClusterLoad;
import io.silkkv.ops.bench.cluster.ClusterSystem;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.device.HeldFault;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.network.Network;
import io.silkkv.ops.network.TcpProxy;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Slow nodes and cut links, made in the same way for every system. For one thread. */
final class Faults {
  /** Of load before a fault: what the fault is compared with. */
  static final int LEAD_SECONDS = 3;

  private static final int LEAST_SECONDS = 10;
  private static final int SLOW_REQUESTS_PER_SECOND = 10;

  /** For logs, beside the data. A disk takes memory only as it fills. */
  private static final long SPARE_BYTES = 2L << 30;

  private final Site site;
  private final ClusterSystem system;
  private final double seconds;
  private final List<RamDisk> disks = new ArrayList<>();
  private @Nullable TcpProxy network;

  /** Makes the disks or the proxy of a system that has not started yet. */
  Faults(EventfulBench plan, Rig rig, Site site, ClusterSystem system)
      throws IOException, InterruptedException {
    this.site = site;
    this.system = system;
    this.seconds = Math.max(LEAST_SECONDS, plan.seconds());
    if (rig == Rig.CUT_LINKS) {
      this.network = system.behindProxy(site);
    } else if (rig == Rig.STALLED_DISK || rig == Rig.SLOW_DISK) {
      ClusterLoad load = plan.load();
      long bytes = SPARE_BYTES + 4L * load.keys() * load.valueBytes();
      for (int member = 0; member < system.members(); member++) {
        disks.add(site.journaledDisk(system.dataDirectory(member), bytes));
      }
    }
  }

  /** The action makes the fault, holds it, and undoes it. */
  Bench.Action prepare(Event event, int leader) {
    int follower = (leader + 1) % system.members();
    return () -> {
      try (Closeable undo = begin(event, leader, follower)) {
        // At Ctrl-C it goes before the servers: one that waits for a stalled disk cannot end.
        site.atEnd("the fault " + event.optionName(), undo::close);
        Settling.pause(seconds);
      }
    };
  }

  private Closeable begin(Event event, int leader, int follower) throws IOException {
    List<String> places = system.endpoints();
    return switch (event) {
      case STALLED_DISK -> stall(leader);
      case SLOW_DISK -> throttle(leader);
      case SLOW_DISK_FOLLOWER -> throttle(follower);
      case SLOW_CPU -> HeldFault.starve(system.pid(leader));
      case SLOW_CPU_FOLLOWER -> HeldFault.starve(system.pid(follower));
      case CUT_CLIENT -> cut(places.get(leader), Network.CLIENTS);
      case CUT_LINK -> cut(places.get(leader), places.get(follower));
      default -> throw new IllegalArgumentException(event.optionName() + " is no fault");
    };
  }

  private Closeable stall(int member) throws IOException {
    disks.get(member).stall();
    return disks.get(member)::restoreSpeed;
  }

  private Closeable throttle(int member) throws IOException {
    disks.get(member).throttle(system.pid(member), SLOW_REQUESTS_PER_SECOND);
    return disks.get(member)::restoreSpeed;
  }

  private Closeable cut(String one, String other) {
    TcpProxy links = Objects.requireNonNull(network);
    links.cut(one, other);
    links.cut(other, one);
    return links::heal;
  }
}
