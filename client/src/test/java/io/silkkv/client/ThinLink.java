package io.silkkv.client;

import io.silkkv.router.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Relays connections to a loopback port, and passes on what comes back in small pieces. */
final class ThinLink implements AutoCloseable {
  private static final int PIECE_BYTES = 8 << 10;

  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  /** Runs before each piece on its way to the client, and may wait. */
  private volatile Pace pace = bytes -> {};

  private volatile int port;

  interface Pace {
    void before(int bytes) throws InterruptedException;
  }

  ThinLink(String target) throws IOException {
    port = HostPort.parse(target).port();
    var _ = threads.submit(this::accept);
  }

  /** For the connections to come. */
  void leadTo(String target) {
    port = HostPort.parse(target).port();
  }

  String address() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  void pace(Pace next) {
    pace = next;
  }

  private Void accept() throws IOException {
    while (true) {
      Socket near = listening.accept();
      Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
      sockets.addAll(List.of(near, far));
      var unusedUp = threads.submit(() -> copy(near, far, bytes -> {}));
      var unusedDown = threads.submit(() -> copy(far, near, bytes -> pace.before(bytes)));
    }
  }

  private static Void copy(Socket from, Socket to, Pace pace) throws Exception {
    byte[] piece = new byte[PIECE_BYTES];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int n; (n = from.getInputStream().read(piece)) > 0; ) {
        pace.before(n);
        to.getOutputStream().write(piece, 0, n);
      }
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    listening.close();
    threads.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
