package io.silkkv.router.tls;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A client's side of TLS. Each handshake reads the files again. Thread-safe. */
public final class ClientTls {
  static {
    // The SDK's build relocates this text together with Netty.
    Musl.avoidBoringSsl("io.grpc.netty.shaded.io.netty");
  }

  private final PeerCheck trust;
  private final KeyManager[] keys;

  private ClientTls(PeerCheck trust, KeyManager... keys) {
    this.trust = trust;
    this.keys = keys;
  }

  /**
   * @param ca the CAs of the nodes; null for the JVM's trust store
   * @param cert the client's chain; null, like the key, for none
   * @throws CredentialFileException when a file cannot be used
   */
  public static ClientTls load(@Nullable Path ca, @Nullable Path cert, @Nullable Path key) {
    Reloading<TrustedCas> nodes =
        ca == null
            ? new Reloading<>(List.of(), TrustedCas::ofJvm)
            : new Reloading<>(List.of(ca), () -> TrustedCas.load(ca, ca.toString()));
    if (cert == null && key == null) {
      return new ClientTls((chain, validation) -> nodes.latest().check(chain, validation));
    }
    if (cert == null || key == null) {
      throw new IllegalArgumentException("give both a certificate and its key, or neither");
    }
    var keys = new AdvancedTlsX509KeyManager();
    var own =
        new Reloading<>(List.of(cert, key), () -> TlsIdentity.load(cert, key).presentWith(keys));
    return new ClientTls(
        (chain, validation) -> {
          nodes.latest().check(chain, validation);
          // A client presents its certificate only after it has checked the server's.
          own.latest();
        },
        keys);
  }

  /**
   * Why no handshake with a host can succeed; null if one can. The JDK matches no certificate to a
   * name with an underscore.
   */
  public static @Nullable String unusable(String host) {
    return host.contains("_")
        ? "TLS cannot verify the host name '"
            + host
            + "', because it has an underscore; use an alias without one, or the IP address"
        : null;
  }

  /** For gRPC channels. */
  public ChannelCredentials credentials() {
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder().trustManager(trust.manager());
    return (keys.length == 0 ? tls : tls.keyManager(keys)).build();
  }

  /** For HTTPS. */
  public SSLContext sslContext() {
    return trust.context(keys);
  }

  /**
   * Why this side refused a handshake. gRPC reports that as UNAVAILABLE, but a retry fails alike.
   *
   * @return null for any other failure, such as a connection that broke during the handshake
   */
  public static @Nullable String refusal(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "the node's " + cause.getMessage();
      }
      // By name: this module has no Netty.
      if (cause.getClass().getSimpleName().equals("NotSslRecordException")) {
        return "the node does not use TLS; check the port and its tls.mode";
      }
    }
    return null;
  }
}
