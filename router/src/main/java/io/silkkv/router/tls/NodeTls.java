package io.silkkv.router.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of TLS, shared by all its ports and channels. Thread-safe.
 *
 * <p>Between nodes a bad certificate fails the handshake. Towards clients the handshake only proves
 * that the client has the key, and {@link #identify} validates the chain before any request is
 * served. A TLS alert carries no text and often loses the race against the connection reset; an
 * answer tells the client what is wrong.
 */
public final class NodeTls {
  /** Has no certificates, and refuses nobody. */
  public static final NodeTls OFF = new NodeTls(TlsMode.OFF, ClientAuth.OPTIONAL, null);

  public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** The first byte of a TLS connection. HTTP/2 in plaintext begins with a letter. */
  public static final byte HANDSHAKE_RECORD = 22;

  private static final PeerCheck DEFERRED = (chain, validation) -> {};

  private final TlsMode mode;
  private final ClientAuth clientAuth;
  private final @Nullable Reloading<NodeCertificates> certificates;
  private final AdvancedTlsX509KeyManager key = new AdvancedTlsX509KeyManager();
  private final List<Consumer<Refusal>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger plaintext = new AtomicInteger();

  /** Bounded by the ports' limits on connections. */
  private final Set<Runnable> rechecks = ConcurrentHashMap.newKeySet();

  /** PEM files: the node's chain and key, the CAs of nodes, and those of clients. */
  public record Files(Path cert, Path key, Path ca, @Nullable Path clientCa) {}

  /** Where a peer was refused. */
  public enum Port {
    CLIENT,
    RAFT,
    HTTP,
    /** On a connection that this node opened. */
    OUTBOUND
  }

  /** A peer that was turned away. */
  public record Refusal(Port port, String remote, String reason) {}

  private NodeTls(
      TlsMode mode, ClientAuth clientAuth, @Nullable Reloading<NodeCertificates> certificates) {
    this.mode = mode;
    this.clientAuth = clientAuth;
    this.certificates = certificates;
    if (certificates != null) {
      certificates.current().own().presentWith(key);
    }
  }

  /**
   * @param hosts under which others reach this node; its certificate must name them
   * @throws CredentialFileException when the files cannot be used
   */
  public static NodeTls load(TlsMode mode, Files files, ClientAuth clientAuth, List<String> hosts) {
    if (mode == TlsMode.OFF) {
      return OFF;
    }
    List<Path> paths = new ArrayList<>(List.of(files.cert(), files.key(), files.ca()));
    Optional.ofNullable(files.clientCa()).ifPresent(paths::add);
    return new NodeTls(
        mode, clientAuth, new Reloading<>(paths, () -> NodeCertificates.load(files, hosts)));
  }

  public TlsMode mode() {
    return mode;
  }

  /**
   * Uses changed files for handshakes from now on. Open connections stay, unless a CA has gone:
   * then those end that would now be refused.
   *
   * @return whether anything changed
   * @throws CredentialFileException when they are broken; the old ones stay in use
   */
  public synchronized boolean reload() {
    if (certificates == null) {
      return false;
    }
    NodeCertificates before = current();
    if (!certificates.reload()) {
      return false;
    }
    current().own().presentWith(key);
    // Not at each renewal: nodes whose certificates have expired live on their open connections.
    if (!current().keepsCasOf(before)) {
      rechecks.forEach(Runnable::run);
    }
    return true;
  }

  /** When the first certificate expires in {@code cert}, {@code ca} and {@code client-ca}. */
  public Map<String, Instant> expiries() {
    Map<String, Instant> byFile = new HashMap<>();
    if (certificates != null) {
      NodeCertificates used = certificates.current();
      byFile.put("cert", expiry(used.own().chain()));
      byFile.put("ca", expiry(used.nodes().anchors()));
      if (used.clients() != null) {
        byFile.put("client-ca", expiry(used.clients().anchors()));
      }
    }
    return byFile;
  }

  private static Instant expiry(List<X509Certificate> file) {
    return file.stream()
        .map(one -> one.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  public KeyManager keyManager() {
    return key;
  }

  /** For a port that admits nodes only. */
  public TrustManager inboundTrust() {
    PeerCheck check = (chain, validation) -> current().checkNode(chain, validation);
    return check.manager();
  }

  /** For connections to nodes. Reports its refusals, which gRPC shows as mere I/O errors. */
  public TrustManager outboundTrust() {
    PeerCheck check =
        (chain, validation) -> {
          try {
            current().checkNode(chain, validation);
          } catch (CertificateException e) {
            refused(Port.OUTBOUND, "another node", String.valueOf(e.getMessage()));
            throw e;
          }
        };
    return check.manager();
  }

  /** Passes every chain: the port must call {@link #identify} before it serves anything. */
  public TrustManager deferredTrust() {
    return DEFERRED.manager();
  }

  /** For the HTTP port, with {@link #deferredTrust}. */
  public SSLContext httpsContext() {
    return DEFERRED.context(key);
  }

  /** For gRPC channels to the client ports of other nodes. */
  public ChannelCredentials credentials() {
    return mode.connectsWithTls()
        ? TlsChannelCredentials.newBuilder().keyManager(key).trustManager(outboundTrust()).build()
        : InsecureChannelCredentials.create();
  }

  /** Who has completed a handshake. */
  public Peer identify(SSLSession session) {
    List<X509Certificate> chain = chain(session);
    if (!chain.isEmpty()) {
      return current().identify(chain);
    }
    return clientAuth == ClientAuth.OPTIONAL
        ? new Peer.Anonymous()
        : new Peer.Refused("no client certificate; this node requires one (tls.client-auth)");
  }

  private static List<X509Certificate> chain(SSLSession session) {
    try {
      return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException none) {
      return List.of();
    }
  }

  /**
   * Closes an admitted connection once the CA of its certificate is taken away. Replacing a CA is
   * the only remedy for a node's leaked key, and its holder would never connect anew.
   *
   * @param close must not block
   * @return to be run when the connection has ended
   */
  public Runnable closeWhenDistrusted(
      Port port, @Nullable SocketAddress remote, SSLSession session, Runnable close) {
    List<X509Certificate> chain = chain(session);
    if (chain.isEmpty()) {
      return () -> {};
    }
    Runnable recheck =
        () -> {
          if (current().identify(chain) instanceof Peer.Refused refusal) {
            refused(port, remote, refusal.reason());
            close.run();
          }
        };
    rechecks.add(recheck);
    // The files may have changed since it was admitted.
    recheck.run();
    return () -> rechecks.remove(recheck);
  }

  /** Who has connected without TLS. */
  public Peer identifyPlaintext() {
    return mode == TlsMode.REQUIRE
        ? new Peer.Refused("this node requires TLS, but the connection is plaintext")
        : new Peer.Plaintext();
  }

  /** Counts an admitted plaintext connection until the result is run. */
  public Runnable countPlaintext() {
    plaintext.incrementAndGet();
    return plaintext::decrementAndGet;
  }

  /** The open connections that {@link TlsMode#REQUIRE} would refuse; not counted when off. */
  public int plaintextConnections() {
    return plaintext.get();
  }

  /** The listener runs on network threads and must not block. */
  public void onRefusal(Consumer<Refusal> listener) {
    if (mode != TlsMode.OFF) {
      listeners.add(listener);
    }
  }

  /** Notifies the listeners. */
  public void refused(Port port, @Nullable Object remote, String reason) {
    Refusal refusal = new Refusal(port, String.valueOf(remote).replaceFirst("^.*/", ""), reason);
    listeners.forEach(listener -> listener.accept(refusal));
  }

  /** Reports a handshake that failed, unless the peer just went away. */
  public void handshakeFailed(Port port, @Nullable SocketAddress remote, Throwable failure) {
    if (failure.getCause() instanceof CertificateException refusal) {
      refused(port, remote, String.valueOf(refusal.getMessage()));
    } else if (String.valueOf(failure.getMessage()).contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
      refused(port, remote, "no certificate; a node needs one from tls.ca");
    } else if (failure instanceof SSLException) {
      refused(port, remote, "the TLS handshake failed: " + failure.getMessage());
    }
  }

  private NodeCertificates current() {
    return Objects.requireNonNull(certificates, "TLS is off").current();
  }
}
