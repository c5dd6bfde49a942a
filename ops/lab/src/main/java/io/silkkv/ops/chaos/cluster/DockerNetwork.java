package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.network.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts with packet filters in the networks of containers, which drop what comes from an address,
 * and by taking containers out of their network. The kernel keeps filters with the container's
 * network, so a container that is started again has none.
 */
final class DockerNetwork implements Network {
  private final DockerCluster cluster;
  private final String name;
  private final List<String> unplugged = new ArrayList<>();

  /**
   * @param name of the engine's network
   */
  DockerNetwork(DockerCluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  @Override
  public void cut(String from, String to) throws IOException, InterruptedException {
    // Dropped where it arrives; clients are not ours, so what goes to them is dropped where it
    // leaves.
    if (to.equals(CLIENTS)) {
      filter(from, "--append", "OUTPUT", "--destination", cluster.gateway(), "--jump", "DROP");
    } else {
      String source = from.equals(CLIENTS) ? cluster.gateway() : cluster.ip(from);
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
        Docker.run(
            "inspect", "--format", "{{.NetworkSettings.SandboxKey}}", cluster.container(node));
    if (!cluster.isAlive(node) || sandbox.isEmpty()) {
      return;
    }
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=" + sandbox, "iptables", "--wait"));
    command.addAll(List.of(rule));
    try {
      String unused = Docker.execute(command);
    } catch (OpsException e) {
      // Any other reason than an end just now is a failure.
      if (cluster.isAlive(node)) {
        throw e;
      }
    }
  }

  @Override
  public synchronized void unplug(String node) throws IOException, InterruptedException {
    String unused = Docker.run("network", "disconnect", name, cluster.container(node));
    unplugged.add(node);
  }

  @Override
  public synchronized void heal() throws IOException, InterruptedException {
    for (String node : List.copyOf(unplugged)) {
      String unused =
          Docker.run("network", "connect", "--ip", cluster.ip(node), name, cluster.container(node));
      unplugged.remove(node);
    }
    for (String node : cluster.nodes()) {
      filter(node, "--flush", "INPUT");
      filter(node, "--flush", "OUTPUT");
    }
  }
}
