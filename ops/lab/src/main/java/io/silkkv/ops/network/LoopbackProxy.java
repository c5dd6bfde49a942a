package io.silkkv.ops.network;

import io.silkkv.testkit.internal.network.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Starts a {@link TcpProxy} before processes of this machine, which must run Linux. */
public final class LoopbackProxy {
  /** Where nodes listen behind {@link #before}. Only Linux has a second loopback address. */
  public static final String LISTEN_HOST = "127.0.0.2";

  private LoopbackProxy() {}

  /**
   * Listens at 127.0.0.1, and forwards to the same ports of {@link #LISTEN_HOST}.
   *
   * @param addresses the {@code host:port} that each node advertises
   * @param pids of the nodes that run; called on a thread of the proxy
   */
  public static TcpProxy before(
      Map<String, List<String>> addresses,
      Supplier<Map<String, Long>> pids,
      LongSupplier nanoClock,
      Random random)
      throws IOException {
    InetAddress behind = InetAddress.getAllByName(LISTEN_HOST)[0];
    List<TcpProxy.Listener> doors = new ArrayList<>();
    for (var node : addresses.entrySet()) {
      for (String address : node.getValue()) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        doors.add(
            new TcpProxy.Listener(
                node.getKey(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                new InetSocketAddress(behind, port)));
      }
    }
    return new TcpProxy(doors, new ProcessOrigins(Path.of("/proc"), pids), nanoClock, random);
  }

  /** Where a node listens that advertises this {@code host:port}. */
  public static String behind(String address) {
    return LISTEN_HOST + address.substring(address.lastIndexOf(':'));
  }
}
