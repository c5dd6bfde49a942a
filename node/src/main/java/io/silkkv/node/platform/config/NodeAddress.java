package io.silkkv.node.platform.config;

import io.silkkv.router.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * Where something listens.
 *
 * @param host name or address
 * @param port 1 to 65535
 */
public record NodeAddress(String host, int port) {
  /**
   * Reads {@code host:port}.
   *
   * @throws IllegalArgumentException when the text has another shape
   */
  public static NodeAddress parse(String text) {
    HostPort address = HostPort.parseWithOptionalBrackets(text);
    // As it was written, because stored addresses are compared as text.
    String host = text.startsWith("[") ? "[" + address.host() + "]" : address.host();
    return new NodeAddress(host, address.port());
  }

  /** Whether only this machine reaches it; a name that does not resolve counts as reachable. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether its host has an IP address now. Waits for the name server. */
  public boolean resolves() {
    return !toSocketAddress().isUnresolved();
  }

  /** Whether it stands for all addresses of a machine, so that nobody can connect to it. */
  boolean isWildcard() {
    return host.matches("0\\.0\\.0\\.0|\\[?::0?]?");
  }

  NodeAddress plus(int ports) {
    return new NodeAddress(host, port + ports);
  }

  public InetSocketAddress toSocketAddress() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
