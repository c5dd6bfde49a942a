package io.silkkv.testkit.cluster;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network.Ipam;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.testcontainers.containers.Network;

/**
 * The network in which nodes talk to each other, with the addresses {@code 172.29.subnet.0/24}.
 * Clients come through another one, so a node that is taken out of this one still gets their calls.
 */
record PeerNetwork(Network network, int subnet) {
  private static final int FIRST_SUBNET = 238;
  private static final int LAST_SUBNET = 253;
  private static final int FIRST_HOST = 11;

  static PeerNetwork create() {
    return inFirstFreeSubnet(PeerNetwork::internalNetwork);
  }

  /**
   * Other clusters may hold some subnets, and so may the leftovers of killed tests. Each container
   * engine words that refusal differently, so any refusal leads to the next subnet.
   */
  static PeerNetwork inFirstFreeSubnet(Function<String, Network> create) {
    DockerException last = null;
    for (int subnet = FIRST_SUBNET; subnet <= LAST_SUBNET; subnet++) {
      try {
        return new PeerNetwork(create.apply(address(subnet, 0) + "/24"), subnet);
      } catch (DockerException e) {
        last = e;
      }
    }
    throw new IllegalStateException(
        "the container engine refused every subnet from "
            + address(FIRST_SUBNET, 0)
            + " to "
            + address(LAST_SUBNET, 255)
            + ". If other networks use them, remove one, such as a network silkkv-peers-* that a"
            + " killed test has left. The last refusal: "
            + Objects.requireNonNull(last).getMessage(),
        last);
  }

  /** The engine publishes no port through an internal network. */
  private static Network internalNetwork(String range) {
    Network network =
        Network.builder()
            .createNetworkCmdModifier(create ->
                create
                    .withName("silkkv-peers-" + UUID.randomUUID())
                    .withInternal(true)
                    .withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(range))))
            .build();
    // Testcontainers creates it when it is first asked for its id.
    String _ = network.getId();
    return network;
  }

  /**
   * A node's address is fixed, so that its peers find it at once after a restart or a partition.
   */
  String ip(int nodeIndex) {
    return address(subnet, FIRST_HOST + nodeIndex);
  }

  /** Just before those of the nodes. */
  String relayIp() {
    return address(subnet, FIRST_HOST - 1);
  }

  private static String address(int subnet, int host) {
    return "172.29." + subnet + "." + host;
  }
}
