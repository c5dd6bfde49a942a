package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.testkit.cluster.SilkKvCluster;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts with packet filters in the networks of containers, which drop what comes from an address,
 * and by taking containers out of their network. The kernel keeps filters with the container's
 * network, so a container that is started again has none.
 */
final class DockerNetwork implements Network {
  private final DockerCluster cluster;
  private final SilkKvCluster containers;

  DockerNetwork(DockerCluster cluster, SilkKvCluster containers) {
    this.cluster = cluster;
    this.containers = containers;
  }

  /** Where this machine, and so each client, is in the nodes' own network. */
  private String gateway() {
    return containers.peerIp("n1").replaceFirst("\\d+$", "1");
  }

  @Override
  public void cut(String from, String to) throws IOException, InterruptedException {
    // Dropped where it arrives; clients are not ours, so what goes to them is dropped where it
    // leaves.
    if (to.equals(CLIENTS)) {
      filter(from, "--append", "OUTPUT", "--destination", gateway(), "--jump", "DROP");
    } else {
      String source = from.equals(CLIENTS) ? gateway() : containers.peerIp(from);
      filter(to, "--append", "INPUT", "--source", source, "--jump", "DROP");
    }
  }

  /**
   * Changes the filters of a node, which need neither rights nor tools in its container, and may be
   * changed while it stands still. A node that has ended has none.
   */
  private void filter(String node, String... rule) throws IOException, InterruptedException {
    // By the name of its network and not by a process id, which may belong to somebody else by now.
    String sandbox =
        cluster.container(node).getCurrentContainerInfo().getNetworkSettings().getSandboxKey();
    if (!cluster.isAlive(node) || sandbox == null || sandbox.isEmpty()) {
      return;
    }
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=" + sandbox, "iptables", "--wait"));
    command.addAll(List.of(rule));
    Process iptables = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(iptables.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    // Any other reason than an end just now is a failure.
    if (iptables.waitFor() != 0 && cluster.isAlive(node)) {
      throw new OpsException(
          ExitCode.FAULT, "'" + String.join(" ", command) + "' failed: " + output.strip());
    }
  }

  /** Chaos' clients use the nodes' own network, so a partition cuts them off too. */
  @Override
  public void unplug(String node) throws InterruptedException {
    DockerCluster.engine(() -> containers.partition(node));
  }

  @Override
  public void heal() throws IOException, InterruptedException {
    for (String node : cluster.nodes()) {
      DockerCluster.engine(() -> containers.reconnect(node));
      filter(node, "--flush", "INPUT");
      filter(node, "--flush", "OUTPUT");
    }
  }
}
