package io.silkkv.testkit.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.testkit.internal.network.LinkCommand.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real sockets: this process is node "b" that talks to node "a", whose server is here too. */
class TcpProxyTest {
  private static final int SHORT_MILLIS = 150;
  private static final int LONG_MILLIS = 30_000;

  private ServerSocket server;
  private TcpProxy proxy;
  private Socket near;
  private Socket far;

  @BeforeEach
  void connect() throws IOException {
    server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    InetSocketAddress listener = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    proxy =
        new TcpProxy(
            List.of(
                new TcpProxy.Listener(
                    "a", listener, (InetSocketAddress) server.getLocalSocketAddress())),
            () -> (index, caller) -> "b",
            System::nanoTime,
            new Random(1));
    near = new Socket();
    near.connect(new InetSocketAddress(listener.getAddress(), proxy.port(0)));
    near.setSoTimeout(LONG_MILLIS);
    server.setSoTimeout(LONG_MILLIS);
    far = server.accept();
    far.setSoTimeout(LONG_MILLIS);
  }

  @AfterEach
  void close() throws IOException {
    near.close();
    far.close();
    proxy.close();
    server.close();
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String receive(Socket socket, int length) throws IOException {
    return new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
  }

  private static void hearsNothing(Socket socket) throws IOException {
    socket.setSoTimeout(SHORT_MILLIS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(LONG_MILLIS);
  }

  @Test
  void aLargePacketHoldsUpItsConnectionUntilTheLinkIsHealed() throws IOException {
    proxy.passOnly("b", "a", 5);
    send(near, "small");
    assertThat(receive(far, 5)).isEqualTo("small");

    send(near, "too large");
    hearsNothing(far);
    send(near, "!");
    hearsNothing(far);
    send(far, "the way back");
    assertThat(receive(near, 12)).isEqualTo("the way back");

    proxy.heal();
    assertThat(receive(far, 10)).isEqualTo("too large!");
  }

  @Test
  void bytesPassBothWaysAndSoDoesTheEnd() throws IOException {
    send(near, "question");
    assertThat(receive(far, 8)).isEqualTo("question");
    send(far, "answer");
    assertThat(receive(near, 6)).isEqualTo("answer");
    near.shutdownOutput();
    assertThat(far.getInputStream().read()).isEqualTo(-1);
    send(far, "last words");
    assertThat(receive(near, 10)).isEqualTo("last words");
  }

  @Test
  void aCutHoldsOneDirectionAndHealingDeliversWhatWasHeld() throws IOException {
    proxy.cut("b", "a");
    send(near, "lost?");
    hearsNothing(far);
    send(far, "heard");
    assertThat(receive(near, 5)).isEqualTo("heard");
    proxy.heal();
    assertThat(receive(far, 5)).isEqualTo("lost?");
  }

  @Test
  void noByteSlipsThroughWhileACutBegins() throws IOException {
    for (int i = 0; i < 2_000; i++) {
      proxy.cut("b", "a");
      send(near, "x");
      // The answer comes through the same thread: when it is here, "x" was seen, too.
      send(far, "y");
      assertThat(receive(near, 1)).isEqualTo("y");
      assertThat(far.getInputStream().available()).as("bytes after cut %d", i).isZero();
      proxy.heal();
      assertThat(receive(far, 1)).isEqualTo("x");
    }
  }

  @Test
  void whatANodeSendsToAnotherWaitsForItsUplink() throws IOException {
    proxy.setUplink("b", (bytes, now) -> bytes > 5 ? Duration.ofDays(1).toNanos() : 0);
    send(near, "small");
    assertThat(receive(far, 5)).isEqualTo("small");

    send(near, "too large");
    send(far, "the way back");
    assertThat(receive(near, 12)).isEqualTo("the way back");
    hearsNothing(far);
  }

  @Test
  void rulesOfOtherPlacesDoNotMatter() throws IOException {
    proxy.cut(Network.CLIENTS, "a");
    proxy.cut("c", "a");
    send(near, "through");
    assertThat(receive(far, 7)).isEqualTo("through");
  }

  @Test
  void anUnpluggedNodeHearsAndSaysNothing() throws IOException {
    proxy.unplug("a");
    send(near, "x");
    hearsNothing(far);
    send(far, "y");
    hearsNothing(near);
    proxy.heal();
    assertThat(receive(far, 1)).isEqualTo("x");
    assertThat(receive(near, 1)).isEqualTo("y");
  }

  @Test
  void lateBytesKeepTheirOrder() throws IOException {
    proxy.slow("b", "a", Duration.ofMillis(20), Duration.ofMillis(40), 0.3);
    StringBuilder sent = new StringBuilder();
    for (int i = 0; i < 50; i++) {
      send(near, i + ",");
      sent.append(i).append(',');
    }
    assertThat(receive(far, sent.length())).isEqualTo(sent.toString());
  }

  @Test
  void aThinConnectionTakesItsTime() throws IOException {
    proxy.thin("b", "a", 1_000_000);
    long began = System.nanoTime();
    send(near, "x".repeat(200_000));
    assertThat(receive(far, 200_000)).hasSize(200_000);
    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(200_000_000L);
  }

  @Test
  void onlyConnectionsOfClientsAreReset() throws IOException {
    send(near, "joined");
    assertThat(receive(far, 6)).isEqualTo("joined");
    proxy.resetClients("a");
    send(near, "still here");
    assertThat(receive(far, 10)).isEqualTo("still here");
  }

  private void order(Kind kind, String from, String to, long amount) {
    proxy.apply(
        LinkCommand.parseLine(
            LinkCommand.toLine(List.of(new LinkCommand(kind, from, to, amount)))));
  }

  @Test
  void healingDeliversWhatADelayAndAThrottleHold() throws IOException {
    order(Kind.DELAY, "b", "a", Duration.ofDays(1).toNanos());
    order(Kind.THROTTLE, "b", "a", 1_000_000);
    send(near, "late");
    hearsNothing(far);
    order(Kind.HEAL, "b", "a", 0);
    assertThat(receive(far, 4)).isEqualTo("late");
  }

  @Test
  void aThrottledConnectionTrickles() throws IOException {
    order(Kind.THROTTLE, "b", "a", 1_000);
    // As one chunk, none of it would arrive within a minute.
    send(near, "x".repeat(64_000));
    assertThat(receive(far, 100)).hasSize(100);
  }

  @Test
  void aResetReachesBothSidesWhicheverHasConnected() throws IOException {
    send(near, "joined");
    assertThat(receive(far, 6)).isEqualTo("joined");
    order(Kind.RESET, "a", "b", 0);
    assertThatThrownBy(() -> receive(near, 1)).isInstanceOf(SocketException.class);
    assertThatThrownBy(() -> receive(far, 1)).isInstanceOf(SocketException.class);
  }

  @Test
  void aPartitionOutlastsTheHealingOfALink() throws IOException {
    order(Kind.PARTITION, "a", "a", 1);
    order(Kind.HEAL, "b", "a", 0);
    send(near, "x");
    hearsNothing(far);
    order(Kind.PARTITION, "a", "a", 0);
    assertThat(receive(far, 1)).isEqualTo("x");
  }

  @Test
  void aNodeThatHasEndedLosesItsConnectionsAndGetsNoNewOne() throws IOException {
    order(Kind.END, "a", "a", 1);
    assertThatThrownBy(() -> receive(near, 1)).isInstanceOf(SocketException.class);
    try (Socket next = new Socket(InetAddress.getLoopbackAddress(), proxy.port(0))) {
      next.setSoTimeout(LONG_MILLIS);
      assertThat(next.getInputStream().read()).isEqualTo(-1);
    }
  }
}
