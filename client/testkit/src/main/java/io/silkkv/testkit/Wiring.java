package io.silkkv.testkit;

import io.silkkv.testkit.internal.SuppressForbidden;
import io.silkkv.testkit.internal.network.Network;
import io.silkkv.testkit.internal.network.TcpProxy;
import io.silkkv.testkit.internal.nodes.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * The ports of an embedded cluster, and its proxy. The proxy has a listener for each caller and
 * each port of a node, so the listener tells who calls. A node advertises its listener for clients,
 * and so no client goes around the proxy. Thread-safe.
 */
final class Wiring implements AutoCloseable {
  /** Where a node listens. */
  record Ports(int client, int raft, int http) {}

  /** A listener: the caller, and the node's port behind it. */
  private record Route(String from, String to, int port) {}

  private final List<String> nodes;

  // The constructor fills these two.
  private final Map<String, Ports> ports = new HashMap<>();
  private final List<Route> routes = new ArrayList<>();

  private final TcpProxy proxy;

  /** Finds free ports, and starts the proxy. */
  @SuppressForbidden
  Wiring(List<String> nodes) throws IOException {
    this.nodes = nodes;
    InetAddress host = NodeDirectory.host();
    // Held until the proxy has its own ports, which could otherwise be the same.
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (String node : nodes) {
        Ports own = new Ports(hold(held), hold(held), hold(held));
        ports.put(node, own);
        routes.add(new Route(Network.CLIENTS, node, own.client()));
        for (String caller : nodes) {
          routes.add(new Route(caller, node, own.client()));
          routes.add(new Route(caller, node, own.raft()));
        }
      }
      proxy =
          new TcpProxy(
              routes.stream().map(way -> listener(host, way)).toList(),
              () -> (listener, caller) -> routes.get(listener).from(),
              System::nanoTime,
              new Random(0));
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  private static int hold(List<ServerSocket> held) throws IOException {
    ServerSocket socket = NodeDirectory.freePort();
    held.add(socket);
    return socket.getLocalPort();
  }

  private static TcpProxy.Listener listener(InetAddress host, Route way) {
    return new TcpProxy.Listener(
        way.to(), new InetSocketAddress(host, 0), new InetSocketAddress(host, way.port()));
  }

  TcpProxy proxy() {
    return proxy;
  }

  Ports ports(String node) {
    return Objects.requireNonNull(ports.get(node));
  }

  /** What a node advertises. */
  Member member(String node) {
    Ports own = ports(node);
    return new Member(
        node,
        address(new Route(Network.CLIENTS, node, own.client())),
        NodeDirectory.address(own.raft()),
        NodeDirectory.address(own.http()));
  }

  /** The listeners for a calling node, by the advertised addresses that they stand for. */
  Map<String, String> detours(String caller) {
    Map<String, String> detours = new HashMap<>();
    for (String node : nodes) {
      Member member = member(node);
      detours.put(member.address(), address(new Route(caller, node, ports(node).client())));
      detours.put(member.raftAddress(), address(new Route(caller, node, ports(node).raft())));
    }
    return detours;
  }

  private String address(Route way) {
    return NodeDirectory.address(proxy.port(routes.indexOf(way)));
  }

  @Override
  public void close() throws IOException {
    proxy.close();
  }
}
