package io.silkkv.node.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * Where something listens.
 *
 * @param host name or address
 * @param port 1 to 65535
 */
public record NodeAddress(String host, int port) {
  /** Wide, but without what URLs and pasted lists bring along. */
  private static final Pattern HOST = Pattern.compile("[^\\s/,@]+");

  /**
   * Reads {@code host:port}.
   *
   * @throws IllegalArgumentException when the text has another shape
   */
  public static NodeAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon > 0 ? text.substring(0, colon) : "";
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      if (HOST.matcher(host).matches() && port > 0 && port <= 65535) {
        return new NodeAddress(host, port);
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(shape(text), e);
    }
    throw new IllegalArgumentException(shape(text));
  }

  private static String shape(String text) {
    return "'" + text + "' is not host:port, e.g. 127.0.0.1:7400";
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
