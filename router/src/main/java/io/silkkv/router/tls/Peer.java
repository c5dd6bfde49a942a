package io.silkkv.router.tls;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.silkkv.v1.CertificateId;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Objects;

/** Who is at the other end of an accepted connection. Settled once, before its first call. */
public sealed interface Peer {
  /** Among the attributes of a server call, unless TLS is off. */
  Attributes.Key<Peer> KEY = Attributes.Key.create("silkkv.peer");

  static Peer of(Attributes call) {
    return Objects.requireNonNullElseGet(call.get(KEY), Plaintext::new);
  }

  /** Has a certificate from the CA of nodes; the name is its CN. */
  record Node(String name) implements Peer {}

  /** Has a certificate from the CA of clients; the name is its CN, or empty. */
  record Client(String name, CertificateId certificate) implements Peer {
    /** The holder of a certificate, which this does not check. */
    public static Client of(X509Certificate certificate) {
      return new Client(
          CertificateNames.commonName(certificate),
          CertificateId.newBuilder()
              .setKeySha256(sha256(certificate.getPublicKey().getEncoded()))
              .setNotBeforeUnixSeconds(certificate.getNotBefore().toInstant().getEpochSecond())
              .build());
    }

    private static ByteString sha256(byte[] bytes) {
      try {
        return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(bytes));
      } catch (NoSuchAlgorithmException e) {
        throw new AssertionError("every JDK has SHA-256", e);
      }
    }
  }

  /** Uses TLS without a certificate, where that is allowed. */
  record Anonymous() implements Peer {}

  /** Uses no TLS, where that is allowed. */
  record Plaintext() implements Peer {}

  /** Gets nothing but the reason. */
  record Refused(String reason) implements Peer {}
}
