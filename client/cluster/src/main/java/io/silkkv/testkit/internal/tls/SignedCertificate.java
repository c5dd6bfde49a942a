package io.silkkv.testkit.internal.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * An X.509 certificate with its key, in ECDSA P-256. It is encoded here, because a library for that
 * would be on the application's class path.
 */
record SignedCertificate(X509Certificate certificate, PrivateKey key) {
  private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.identifier("2a8648ce3d040302"));
  private static final byte[] BASIC_CONSTRAINTS = Der.identifier("551d13");
  private static final byte[] ALTERNATIVE_NAMES = Der.identifier("551d11");
  private static final byte[] VERSION_3 = Der.tagged(0xa0, Der.integer(BigInteger.TWO));

  /** From 2020 to 2049, so that the clock of a container engine does not matter. */
  private static final byte[] VALIDITY =
      Der.sequence(utcTime("200101000000Z"), utcTime("491231000000Z"));

  private static final SecureRandom RANDOM = new SecureRandom();

  /** A CA that has signed itself. */
  static SignedCertificate authority(String name) throws GeneralSecurityException {
    byte[] isCa = Der.sequence(BASIC_CONSTRAINTS, Der.TRUE, Der.octets(Der.sequence(Der.TRUE)));
    return create(name, null, List.of(isCa));
  }

  /**
   * Lets this CA sign a new identity.
   *
   * @param hosts names and IP addresses of a node; empty for a user
   */
  SignedCertificate issue(String name, List<String> hosts)
      throws GeneralSecurityException, UnknownHostException {
    List<byte[]> extensions = new ArrayList<>();
    extensions.add(Der.sequence(BASIC_CONSTRAINTS, Der.TRUE, Der.octets(Der.sequence())));
    if (!hosts.isEmpty()) {
      byte[][] names = new byte[hosts.size()][];
      for (int i = 0; i < names.length; i++) {
        names[i] = hostName(hosts.get(i));
      }
      extensions.add(Der.sequence(ALTERNATIVE_NAMES, Der.octets(Der.sequence(names))));
    }
    return create(name, this, extensions);
  }

  private static byte[] hostName(String host) throws UnknownHostException {
    return host.matches("[\\d.]+|.*:.*")
        ? Der.tagged(0x87, InetAddress.getAllByName(host)[0].getAddress())
        : Der.tagged(0x82, host.getBytes(US_ASCII));
  }

  private static SignedCertificate create(
      String name, @Nullable SignedCertificate ca, List<byte[]> extensions)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    KeyPair keys = generator.generateKeyPair();
    X500Principal subject = new X500Principal("CN=" + name);
    byte[] body =
        Der.sequence(
            VERSION_3,
            Der.integer(new BigInteger(126, RANDOM).setBit(126)),
            ECDSA_WITH_SHA256,
            (ca == null ? subject : ca.certificate.getSubjectX500Principal()).getEncoded(),
            VALIDITY,
            subject.getEncoded(),
            keys.getPublic().getEncoded(),
            Der.tagged(0xa3, Der.sequence(extensions.toArray(byte[][]::new))));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(ca == null ? keys.getPrivate() : ca.key);
    signature.update(body);
    byte[] signed = Der.sequence(body, ECDSA_WITH_SHA256, Der.bits(signature.sign()));
    return new SignedCertificate(
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(signed)),
        keys.getPrivate());
  }

  private static byte[] utcTime(String text) {
    return Der.tagged(0x17, text.getBytes(US_ASCII));
  }

  String certificatePem() throws CertificateEncodingException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  String keyPem() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String label, byte[] bytes) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
