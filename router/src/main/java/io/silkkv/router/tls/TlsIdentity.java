package io.silkkv.router.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.List;
import java.util.Set;

/** A certificate chain, leaf first, and the leaf's key. */
record TlsIdentity(List<X509Certificate> chain, PrivateKey key) {
  /** Others pass here but fail in BoringSSL's handshake. */
  private static final Set<Integer> CURVE_BITS = Set.of(256, 384);

  static TlsIdentity load(Path cert, Path key) {
    TlsIdentity identity = new TlsIdentity(Pem.certificates(cert), Pem.privateKey(key));
    if (identity.key instanceof ECKey ec
        && !CURVE_BITS.contains(ec.getParams().getOrder().bitLength())) {
      throw new CredentialFileException(key, "unsupported curve; use P-256, P-384 or RSA");
    }
    if (!identity.isPair()) {
      throw new CredentialFileException(key, "not the key of the first certificate in " + cert);
    }
    return identity;
  }

  /** For the handshakes that begin from now on. */
  TlsIdentity presentWith(AdvancedTlsX509KeyManager manager) {
    manager.updateIdentityCredentials(chain.toArray(X509Certificate[]::new), key);
    return this;
  }

  X509Certificate leaf() {
    return chain.get(0);
  }

  private boolean isPair() {
    try {
      Signature signature =
          Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : "SHA256withRSA");
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(leaf().getPublicKey());
      return signature.verify(signed);
    } catch (GeneralSecurityException otherAlgorithm) {
      return false;
    }
  }

  @Override
  public String toString() {
    return CertificateNames.describe(leaf());
  }
}
