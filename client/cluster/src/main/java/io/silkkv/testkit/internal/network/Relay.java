package io.silkkv.testkit.internal.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.testkit.internal.SuppressForbidden;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A {@link TcpProxy} as a program, for a container beside those of the nodes. It needs only the
 * JDK. It tells nodes from clients by their IP addresses. At {@link #COMMAND_PORT}, each connection
 * brings one line of {@link LinkCommand}s, and gets a line back once they hold.
 */
public final class Relay {
  /** Where it accepts commands. */
  public static final int COMMAND_PORT = 7399;

  private static final String DONE = "done";
  private static final int TIMEOUT_MILLIS = 60_000;

  private Relay() {}

  /** Each argument is {@code NODE,IP,PORT}: that port here leads to the same port of the node. */
  @SuppressForbidden
  public static void main(String[] arguments) throws IOException {
    List<TcpProxy.Listener> listeners = new ArrayList<>();
    Map<String, String> nodeByIp = new HashMap<>();
    for (String argument : arguments) {
      String[] parts = argument.split(",", -1);
      int port = Integer.parseInt(parts[2]);
      nodeByIp.put(parts[1], parts[0]);
      listeners.add(
          new TcpProxy.Listener(
              parts[0], new InetSocketAddress(port), new InetSocketAddress(parts[1], port)));
    }
    Origins.Lookup byIp =
        (listener, caller) ->
            nodeByIp.getOrDefault(caller.getAddress().getHostAddress(), Network.CLIENTS);
    try (TcpProxy proxy = new TcpProxy(listeners, () -> byIp, System::nanoTime, new Random(0));
        ServerSocket orders = new ServerSocket(COMMAND_PORT)) {
      while (!orders.isClosed()) {
        try (Socket sender = orders.accept()) {
          proxy.apply(LinkCommand.parseLine(readLine(sender)));
          writeLine(sender, DONE);
        } catch (IOException | IllegalArgumentException e) {
          System.getLogger(Relay.class.getName()).log(System.Logger.Level.WARNING, "bad order", e);
        }
      }
    }
  }

  /** Returns when the relay at an address has applied the commands. */
  public static void send(InetSocketAddress address, List<LinkCommand> orders) throws IOException {
    try (Socket relay = new Socket(Proxy.NO_PROXY)) {
      relay.connect(address, TIMEOUT_MILLIS);
      writeLine(relay, LinkCommand.toLine(orders));
      if (!readLine(relay).equals(DONE)) {
        throw new IOException("no relay answers at " + address);
      }
    }
  }

  private static void writeLine(Socket socket, String line) throws IOException {
    socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
  }

  /** Empty if the other side closes without one. */
  private static String readLine(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    String line =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    return line == null ? "" : line;
  }
}
