package io.silkkv.raftsm.ratis.net;

import static io.silkkv.raftsm.ratis.net.TestPeer.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The peer n1 calls n2. */
class NetworkTest {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final HexFormat HEX = HexFormat.of();

  /** The magic, and the greeting of n1: 1,000 ms, and no incarnation id. */
  private static final String GREETING =
      "53494c4b" + "0000000e" + "00000000" + "00" + "00000000000003e8" + "00026e31" + "0000";

  @AutoClose private final TestPeer n1 = new TestPeer("n1");
  @AutoClose private final TestPeer n2 = new TestPeer("n2");

  private Peer peer() throws IOException {
    return n1.peer("n2", n2.listen(0).port());
  }

  private static CompletableFuture<byte[]> call(Connection connection, byte... request) {
    return connection.call(Method.CARRY, new Payload.Bytes(request));
  }

  @Test
  void framesHaveTheirBytes() throws IOException {
    try (Socket socket = new Socket(HERE, n2.listen(0).port())) {
      String carry = "00000002" + "00000007" + "09" + "cafe";
      String ofALaterRelease = "00000000" + "00000008" + "7f";
      socket.getOutputStream().write(HEX.parseHex(GREETING + carry + ofALaterRelease));

      String greeting = "0000000e" + "00000000" + "00" + "00000000000005dc" + "00026e32" + "0000";
      String unknown = HEX.formatHex("this release has no method 127".getBytes(UTF_8));
      String expected =
          "53494c4b"
              + greeting
              + "00000002"
              + "00000007"
              + "00"
              + "cafe"
              + "0000001e"
              + "00000008"
              + "02"
              + unknown;
      assertThat(HEX.formatHex(socket.getInputStream().readNBytes(expected.length() / 2)))
          .isEqualTo(expected);
    }
  }

  @Test
  void methodsAndRefusalsKeepTheirNumbers() {
    assertThat(List.of(Method.values()).toString())
        .startsWith(
            "[GREET, APPEND, OFFER, VOTE, CAMPAIGN, LEADER_CHECK, BEAT, TAKEOVER_CHECK, SUPPORT, CARRY");
    assertThat(List.of(Refusal.Kind.values()).toString())
        .startsWith("[PLAIN, UNKNOWN_METHOD, STRANGER");
  }

  @Test
  void callsThatWaitForTheDialKeepTheirOrder() throws IOException {
    List<Byte> arrived = new CopyOnWriteArrayList<>();
    n2.answering((_, request) -> {
      arrived.add(request.get());
      return CompletableFuture.completedFuture(new Payload.Bytes(new byte[0]));
    });
    Connection connection = peer().control();

    IntStream.range(0, 100)
        .mapToObj(i -> call(connection, (byte) i))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(arrived).hasSize(100).isSorted();
    assertThat(n1.promises()).containsExactly(1500L);
  }

  @Test
  void aCallThatWaitsHoldsUpNoOtherAndARefusalEndsNothingElse() throws IOException {
    CompletableFuture<Payload> slow = new CompletableFuture<>();
    n2.answering((_, request) -> {
      if (request.hasRemaining()) {
        throw new IllegalStateException("of the test");
      }
      return slow;
    });
    Connection connection = peer().control();

    CompletableFuture<byte[]> waiting = call(connection);
    assertThatThrownBy(() -> ask(connection, "?"))
        .isInstanceOf(Refusal.class)
        .hasMessage("java.lang.IllegalStateException: of the test");
    slow.complete(new Payload.Bytes(new byte[] {7}));

    assertThat(waiting.join()).containsExactly(7);
  }

  @Test
  void theLargestBodyPassesAndALargerOneEndsItsConnection() throws IOException {
    Connection connection = peer().control();
    byte[] largest = new byte[TestPeer.MAX_BODY_BYTES];
    new Random(1).nextBytes(largest);

    assertThat(Arrays.equals(call(connection, largest).join(), largest)).isTrue();
    assertThatThrownBy(() -> call(connection, new byte[largest.length + 1]).join())
        .hasCauseInstanceOf(IOException.class);
    assertThat(connection.hasEnded()).isTrue();
  }

  @Test
  void theEndOfAPeerFailsItsCallsAndIsToldAndALaterDialFindsItAgain() throws IOException {
    Peer peer = n1.peer("n2", n2.answering((_, _) -> new CompletableFuture<>()).listen(0).port());
    Connection first = peer.control();
    CompletableFuture<byte[]> open = call(first);
    CompletableFuture<IOException> told = new CompletableFuture<>();
    var _ = first.whenEnded(told::complete);
    await().until(peer::isReached);

    n2.close();

    assertThatThrownBy(open::join).hasCause(told.join());
    assertThat(peer.isReached()).isFalse();
    try (TestPeer _ = new TestPeer("n2").listen(n2.port())) {
      assertThat(peer.control()).as("too soon for another dial").isSameAs(first);
      n1.allowRedial();
      assertThat(ask(peer.control(), "back")).isEqualTo("back");
    }
  }

  @Test
  void anotherPeerAtTheAddressIsSentNothing() throws IOException {
    Connection connection = n1.peer("n2-before", n2.listen(0).port()).control();

    assertThatThrownBy(() -> ask(connection, "?")).hasMessage("this is peer n2, not n2-before");
    assertThat(connection.hasEnded()).isTrue();
  }

  @Test
  void anAddressFromALogDoesNotReplaceTheCurrentOne() throws IOException {
    Peer peer = n1.network().peer("n2");
    assertThatThrownBy(() -> ask(peer.separate(), "?")).hasMessage("its address is unknown");
    peer.foundAt("127.0.0.1:" + n2.listen(0).port());
    Connection before = peer.control();
    assertThat(ask(before, "old")).isEqualTo("old");

    try (TestPeer moved = new TestPeer("n2").listen(0)) {
      peer.isAt("127.0.0.1:" + moved.port());
      peer.foundAt("127.0.0.1:" + n2.port());
      await().until(before::hasEnded);
      n2.close();

      assertThat(ask(peer.control(), "new")).isEqualTo("new");
    }
  }

  @Test
  void whoSpeaksAnotherProtocolOrDoesNotGreetIsToldAndLeft() throws IOException {
    int port = n2.listen(0).port();

    assertThat(lastWords(port, "GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8)))
        .endsWith("for Raft peers only");
    assertThat(lastWords(port, HEX.parseHex("53494c4b" + "00000000" + "00000000" + "09")))
        .endsWith("begins with its only greeting");
    assertThat(lastWords(port, HEX.parseHex("53494c4b" + "00001001" + "00000000" + "00")))
        .as("a stranger's frame is not buffered")
        .isEmpty();
  }

  private static String lastWords(int port, byte[] sent) throws IOException {
    try (Socket socket = new Socket(HERE, port)) {
      socket.getOutputStream().write(sent);
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void aSocketBeyondTheLimitIsClosedUntilAnotherLeaves() throws IOException {
    var identity = new Identity("n2", IncarnationCheck.NONE, Duration.ofSeconds(1), _ -> {});
    var endpoint = new Endpoint(identity, new RaftTls(NodeTls.OFF), null, 100, Runnable::run);
    EventLoopGroup loops = Threads.loops("port", 1, Loops.polling());
    try {
      Session none = (_, _) -> new CompletableFuture<>();
      int port =
          new RaftPort(endpoint, () -> none, 1)
              .listen(new InetSocketAddress(HERE, 0), loops)
              .getPort();
      try (Socket first = new Socket(HERE, port);
          Socket second = new Socket(HERE, port)) {
        assertThat(isGreeted(first)).isTrue();
        assertThat(isGreeted(second)).isFalse();
      }
      await()
          .until(() -> {
            try (Socket next = new Socket(HERE, port)) {
              return isGreeted(next);
            }
          });
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private static boolean isGreeted(Socket socket) {
    try {
      socket.getOutputStream().write(HEX.parseHex(GREETING));
      return socket.getInputStream().read() >= 0;
    } catch (IOException reset) {
      return false;
    }
  }
}
