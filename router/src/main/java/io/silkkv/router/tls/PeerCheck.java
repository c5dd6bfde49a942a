package io.silkkv.router.tls;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Verifies the peer of a handshake against the current CAs. */
@FunctionalInterface
interface PeerCheck extends SslSocketAndEnginePeerVerifier {
  /** Throws to fail the handshake. The validation of a server includes its host name. */
  void run(List<X509Certificate> chain, TrustedCas.Validation validation)
      throws CertificateException;

  @Override
  default void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    run(
        List.of(chain),
        engine.getUseClientMode()
            ? (jdk, array) -> jdk.checkServerTrusted(array, type, engine)
            : (jdk, array) -> jdk.checkClientTrusted(array, type, engine));
  }

  @Override
  default void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    run(
        List.of(chain),
        ((SSLSocket) socket).getUseClientMode()
            ? (jdk, array) -> jdk.checkServerTrusted(array, type, socket)
            : (jdk, array) -> jdk.checkClientTrusted(array, type, socket));
  }

  /**
   * Leaves the whole verification to this check. The library's own would come first, and refuse
   * without a reason that a user can act on. It would also name its CAs to clients, some of which
   * then withhold a certificate of another CA.
   */
  default TrustManager manager() {
    try {
      return AdvancedTlsX509TrustManager.newBuilder()
          .setVerification(Verification.INSECURELY_SKIP_ALL_VERIFICATION)
          .setSslSocketAndEnginePeerVerifier(this)
          .build();
    } catch (CertificateException e) {
      throw new IllegalStateException("this JVM cannot validate certificates", e);
    }
  }

  /** A context of the JDK's own TLS with this check. */
  default SSLContext context(KeyManager... keys) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {manager()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }
}
