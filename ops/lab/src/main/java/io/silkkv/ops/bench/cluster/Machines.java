package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.CpuGroup;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.environment.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hardware} of one system's members, without limits at first. Disks and network know the
 * members by their end points. For one thread.
 */
public final class Machines {
  private final Testbed testbed;
  private final ClusterSystem system;
  private final Hardware hardware;
  private final Hosts hosts;
  private final MemoryLimit memory;

  /** The members by the control groups that limit their disks. */
  private final Map<ControlGroup, Integer> diskGroups = new LinkedHashMap<>();

  private final List<CpuGroup> quotas = new ArrayList<>();

  /** Make them before the system starts, so that all is removed after its processes. */
  Machines(Testbed testbed, ClusterSystem system, Hardware hardware, @Nullable CloudProfile cloud)
      throws IOException, InterruptedException {
    this.testbed = testbed;
    this.system = system;
    this.hardware = hardware;
    this.hosts = new Hosts(cloud);
    this.memory = new MemoryLimit(testbed, system, hardware.scale().memoryBytes());
    testbed.atEnd(
        "the RAM disks in "
            + testbed.directory()
            + " ('umount' them and 'losetup --detach' their devices)",
        hosts::close);
    Hardware.Devices devices = hardware.devices();
    for (int member = 0; member < system.members(); member++) {
      Path data = system.dataDirectory(member);
      if (cloud == null && devices.limit() > 0) {
        diskGroups.put(
            testbed.controlGroup("-" + member, testbed.ramDisk(data, devices.bytes())), member);
      } else if (devices.bytes() > 0) {
        hosts.addDisk(
            system.endpoints().get(member), Objects.requireNonNull(data.getParent()), data);
      }
      if (hardware.cpuPercent() > 0) {
        quotas.add(testbed.cpuGroup("-" + member));
      }
    }
    hosts.createDisks(devices.bytes());
    Duration roundTrip = hardware.roundTrip();
    if (cloud != null || roundTrip != null) {
      hosts.addNetwork(system.behindProxy(testbed.bench()::nanos));
    }
    if (roundTrip != null && !roundTrip.isZero()) {
      setRoundTrip(roundTrip);
    }
  }

  Hosts hosts() {
    return hosts;
  }

  public MemoryLimit memory() {
    return memory;
  }

  /** From now on, the running members have the limits of their disks, network and memory. */
  void limit() throws IOException {
    memory.join();
    for (Map.Entry<ControlGroup, Integer> each : diskGroups.entrySet()) {
      ControlGroup group = each.getKey();
      // A process that waits for its device does not die before it is served.
      testbed.atEnd("the limit of " + group, () -> group.limit(0));
      group.add(system.pid(each.getValue()));
      group.limit(hardware.devices().limit());
    }
    hosts.applyProfile();
  }

  /** From now on, the running members have their CPU quota. */
  public void limitCpu() throws IOException {
    for (int member = 0; member < quotas.size(); member++) {
      quotas.get(member).limit(system.pid(member), hardware.cpuPercent());
    }
  }

  /** Between the members. Clients pass the proxy too, but without delay. */
  public void setRoundTrip(Duration roundTrip) {
    setLinks(roundTrip, 0);
  }

  /** From now on, this share of what members send each other waits for its retransmission. */
  public void setLoss(double share) {
    setLinks(Duration.ZERO, share);
  }

  private void setLinks(Duration roundTrip, double loss) {
    for (String from : system.endpoints()) {
      for (String to : system.endpoints()) {
        if (!from.equals(to)) {
          hosts.network().slow(from, to, roundTrip.dividedBy(2), Duration.ZERO, loss);
        }
      }
    }
  }
}
