package io.silkkv.router.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A bundle of trusted CAs. The JDK validates chains; this adds reasons that a user can act on. */
final class TrustedCas {
  /** Bounds the signatures that an unauthenticated peer can have checked. */
  private static final int MAX_CHAIN_LENGTH = 10;

  /** The key exchange, as the JDK names it for TLS 1.3. */
  static final String ANY_EXCHANGE = "UNKNOWN";

  private final String name;
  private final X509ExtendedTrustManager validator;
  private final List<X509Certificate> anchors;

  /** One of the checks of a trust manager. */
  @FunctionalInterface
  interface Validation {
    void run(X509ExtendedTrustManager validator, X509Certificate[] chain)
        throws CertificateException;
  }

  private TrustedCas(String name, @Nullable List<X509Certificate> certificates) {
    this.name = name;
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(certificates == null ? null : store(certificates));
      this.validator = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM cannot validate certificates", e);
    }
    this.anchors = List.of(validator.getAcceptedIssuers());
  }

  /**
   * @param name stands for the file in reasons
   */
  static TrustedCas load(Path file, String name) {
    return new TrustedCas(name, Pem.certificates(file));
  }

  static TrustedCas ofJvm() {
    return new TrustedCas("the JVM's trust store", null);
  }

  private static KeyStore store(List<X509Certificate> certificates)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate certificate : certificates) {
      store.setCertificateEntry(Integer.toString(store.size()), certificate);
    }
    return store;
  }

  List<X509Certificate> anchors() {
    return anchors;
  }

  /** Whether one of the CAs has signed a certificate or shares its key. Not a validation. */
  boolean vouchesFor(X509Certificate certificate) {
    return anchors.stream()
        .anyMatch(
            ca -> ca.getPublicKey().equals(certificate.getPublicKey()) || signed(ca, certificate));
  }

  /** Whether a chain claims to come from here. Not a validation. */
  boolean occursIn(List<X509Certificate> chain) {
    return chain.stream().limit(MAX_CHAIN_LENGTH).anyMatch(this::vouchesFor);
  }

  private static boolean signed(X509Certificate ca, X509Certificate certificate) {
    if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /** Validates the chain of the side that connects. */
  void checkCaller(List<X509Certificate> chain) throws CertificateException {
    check(chain, (jdk, array) -> jdk.checkClientTrusted(array, ANY_EXCHANGE));
  }

  void check(List<X509Certificate> chain, Validation validation) throws CertificateException {
    X509Certificate leaf = chain.get(0);
    if (chain.size() > MAX_CHAIN_LENGTH) {
      throw refusal(leaf, "has a chain of more than " + MAX_CHAIN_LENGTH);
    }
    if (!occursIn(chain)) {
      throw refusal(
          leaf,
          "is from an unknown CA: its issuer "
              + CertificateNames.quote(leaf.getIssuerX500Principal())
              + " is not in "
              + name);
    }
    try {
      leaf.checkValidity();
      validation.run(validator, chain.toArray(X509Certificate[]::new));
    } catch (CertificateExpiredException e) {
      throw refusal(leaf, "expired at " + leaf.getNotAfter().toInstant() + "; renew it");
    } catch (CertificateNotYetValidException e) {
      throw refusal(
          leaf, "is not valid before " + leaf.getNotBefore().toInstant() + "; check the clocks");
    } catch (CertificateException e) {
      throw refusal(leaf, "is not valid here: " + e.getMessage());
    }
  }

  static CertificateException refusal(X509Certificate leaf, String why) {
    return new CertificateException(CertificateNames.describe(leaf) + " " + why);
  }
}
