package io.silkkv.raftsm;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The link from one node to a port of another. Its faults spare the answers. Thread-safe. */
final class Relay implements AutoCloseable {
  private static final int PACKET_BYTES = 1_400;

  private final ServerSocket door = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile boolean losesLargePackets;
  private volatile boolean lostAPacket;
  private volatile long nanosPerByte;

  Relay(int port) throws IOException {
    threads.execute(() -> accept(port));
  }

  String address() {
    return "127.0.0.1:" + door.getLocalPort();
  }

  /** A connection that has lost a packet stays stuck, as it does in TCP for minutes. */
  void loseLargePackets(boolean loses) {
    losesLargePackets = loses;
  }

  boolean hasLostAPacket() {
    return lostAPacket;
  }

  /** Of each connection. */
  void limit(long bytesPerSecond) {
    nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  private void accept(int port) {
    while (!door.isClosed()) {
      try {
        Socket near = door.accept();
        Socket far = new Socket();
        sockets.addAll(List.of(near, far));
        threads.execute(() -> join(near, far, port));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void join(Socket near, Socket far, int port) {
    try {
      far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      threads.execute(() -> copy(far, near, false));
      copy(near, far, true);
    } catch (IOException refused) {
      end(near);
    }
  }

  private void copy(Socket from, Socket to, boolean faulty) {
    byte[] buffer = new byte[16 << 10];
    try {
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (faulty && losesLargePackets && count > PACKET_BYTES) {
          lostAPacket = true;
          return;
        }
        LockSupport.parkNanos(faulty ? count * nanosPerByte : 0);
        to.getOutputStream().write(buffer, 0, count);
      }
      end(to);
    } catch (IOException reset) {
      end(to);
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    door.close();
    sockets.forEach(Relay::end);
    threads.shutdownNow();
  }
}
