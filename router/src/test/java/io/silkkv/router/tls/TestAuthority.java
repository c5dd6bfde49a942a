package io.silkkv.router.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A CA for tests. Its leaves name localhost and 127.0.0.1, and each gets new files. */
public final class TestAuthority {
  public static final Instant END = Instant.parse("2200-01-01T00:00:00Z");
  private static final Instant START = Instant.parse("2000-01-01T00:00:00Z");
  private static final AtomicLong SERIALS = new AtomicLong();
  private static final KeyPurposeId[] BOTH = {
    KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
  };

  private final Path dir;
  private final String name;
  private final KeyPair keys = keys("EC", 256);
  private final Path file;

  /** What follows a leaf in its file. */
  private final String intermediates;

  /** A chain and its key. */
  public record Issued(Path cert, Path key) {
    /** Overwrites the files of another, as a rotation does. */
    public void replace(Issued old) throws IOException {
      Files.write(old.cert, Files.readAllBytes(cert));
      Files.write(old.key, Files.readAllBytes(key));
    }
  }

  private TestAuthority(Path dir, String name, TestAuthority parent) {
    this.dir = dir;
    this.name = name;
    String own = (parent == null ? this : parent).sign(name, keys, END);
    this.file = write(".crt", own);
    this.intermediates = parent == null ? "" : own + parent.intermediates;
  }

  public static TestAuthority create(Path dir, String name) {
    return new TestAuthority(dir, name, null);
  }

  public TestAuthority intermediate(String child) {
    return new TestAuthority(dir, child, this);
  }

  public Path file() {
    return file;
  }

  public Issued issue(String subject) {
    return issue(subject, "EC", 256);
  }

  public Issued issue(String subject, String algorithm, int bits) {
    return leaf(subject, keys(algorithm, bits), END, BOTH);
  }

  public Issued issueExpired(String subject) {
    return leaf(subject, keys("EC", 256), Instant.parse("2001-01-01T00:00:00Z"), BOTH);
  }

  public Issued issueForServersOnly(String subject) {
    return leaf(subject, keys("EC", 256), END, KeyPurposeId.id_kp_serverAuth);
  }

  /** Whether a peer has shown a client's certificate with a name. */
  public static Predicate<Object> isClient(String name) {
    return peer -> peer instanceof Peer.Client client && client.name().equals(name);
  }

  /** A node of this CA. */
  public NodeTls nodeTls(TlsMode mode, String node, TestAuthority clients, ClientAuth auth) {
    return nodeTls(mode, issue(node), clients, auth);
  }

  public NodeTls nodeTls(TlsMode mode, Issued own, TestAuthority clients, ClientAuth auth) {
    return NodeTls.load(
        mode,
        new NodeTls.Files(own.cert(), own.key(), file, clients.file),
        auth,
        List.of("127.0.0.1"));
  }

  /** A client that trusts this CA. */
  public ClientTls clientTls(@Nullable Issued own) {
    return own == null
        ? ClientTls.load(file, null, null)
        : ClientTls.load(file, own.cert(), own.key());
  }

  private Issued leaf(String subject, KeyPair pair, Instant end, KeyPurposeId... purposes) {
    return new Issued(
        write(".crt", sign(subject, pair, end, purposes) + intermediates),
        write(".key", pem("PRIVATE KEY", pair.getPrivate().getEncoded())));
  }

  /** Without purposes it is a CA. */
  private String sign(String subject, KeyPair pair, Instant end, KeyPurposeId... purposes) {
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            new X500Principal("CN=" + name),
            BigInteger.valueOf(SERIALS.incrementAndGet()),
            Date.from(START),
            Date.from(end),
            new X500Principal("CN=" + subject),
            pair.getPublic());
    try {
      builder.addExtension(
          Extension.basicConstraints, true, new BasicConstraints(purposes.length == 0));
      if (purposes.length > 0) {
        GeneralName[] hosts = {
          new GeneralName(GeneralName.dNSName, "localhost"),
          new GeneralName(GeneralName.dNSName, "*.silkkv.test"),
          new GeneralName(GeneralName.iPAddress, "127.0.0.1")
        };
        builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      }
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
      return pem("CERTIFICATE", builder.build(signer).getEncoded());
    } catch (IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  static KeyPair keys(String algorithm, int bits) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static String pem(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private Path write(String suffix, String text) {
    try {
      Files.createDirectories(dir);
      return Files.writeString(dir.resolve(name + "-" + SERIALS.incrementAndGet() + suffix), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
