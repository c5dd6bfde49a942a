package io.silkkv.raftsm.ratis.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.ratis.previous.GrpcPeers;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** One end of the Raft port's protocol, without Raft. */
public final class TestPeer implements AutoCloseable {
  /** For what only a hang would exceed. */
  public static final Duration PATIENCE = Duration.ofMinutes(3);

  public static final int MAX_BODY_BYTES = 5 << 20;

  private final Network network;
  private final GrpcPeers fallback;
  private final AtomicLong skipped = new AtomicLong();
  private final List<Long> promises = new CopyOnWriteArrayList<>();
  private volatile Session session = (_, request) -> echo(request);
  private int port;

  public TestPeer(String id) {
    this(id, IncarnationCheck.NONE, NodeTls.OFF);
  }

  public TestPeer(String id, IncarnationCheck check, NodeTls tls) {
    Identity identity = new Identity(id, check, Duration.ofMillis(1500), promises::add);
    fallback = new GrpcPeers(identity, () -> session, MAX_BODY_BYTES);
    var endpoint =
        new Endpoint(identity, new RaftTls(tls), fallback, MAX_BODY_BYTES, Runnable::run);
    network = new Network(endpoint, Loops.NONE, skipped::get);
  }

  private static CompletableFuture<Payload> echo(ByteBuffer request) {
    byte[] bytes = new byte[request.remaining()];
    request.get(bytes);
    return CompletableFuture.completedFuture(new Payload.Bytes(bytes));
  }

  /** New connections are answered by this, in place of an echo. */
  public TestPeer answering(Session answers) {
    session = answers;
    return this;
  }

  /**
   * @param wanted 0 for any port
   */
  public TestPeer listen(int wanted) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), wanted);
    port = network.listen(address, () -> session).getPort();
    return this;
  }

  public int port() {
    return port;
  }

  public Network network() {
    return network;
  }

  /** The election timeouts that peers have announced, in milliseconds. */
  public List<Long> promises() {
    return promises;
  }

  public Peer peer(String id, int at) {
    Peer peer = network.peer(id);
    peer.isAt("127.0.0.1:" + at);
    return peer;
  }

  /** Its clock stands still otherwise. */
  public void allowRedial() {
    skipped.addAndGet(Peer.REDIAL_NANOS);
  }

  public static String ask(Connection connection, String text) throws IOException {
    byte[] answer =
        connection.call(Method.CARRY, new Payload.Bytes(text.getBytes(UTF_8)), PATIENCE);
    return new String(answer, UTF_8);
  }

  @Override
  public void close() {
    network.close();
    fallback.close();
  }
}
