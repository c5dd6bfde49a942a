package io.silkkv.testkit.internal.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The two CAs of one cluster, and the certificates of its users and nodes. They are PEM files in a
 * temporary directory, with the names that {@code silkkv certs} gives them. Thread-safe.
 */
public final class Certificates implements AutoCloseable {
  /** The user who has all permissions. */
  public static final String ROOT = "root";

  private static final char[] NO_PASSWORD = {};

  private final Path directory;
  private final SignedCertificate nodeCa = SignedCertificate.authority("SilkKV test node CA");
  private final SSLSocketFactory rootSockets;

  private Certificates(Collection<String> users) throws IOException, GeneralSecurityException {
    SignedCertificate clientCa = SignedCertificate.authority("SilkKV test client CA");
    SignedCertificate root = clientCa.issue(ROOT, List.of());
    rootSockets = sockets(root, nodeCa);
    directory = Files.createTempDirectory("silkkv-certs-");
    Files.writeString(caFile(), nodeCa.certificatePem());
    Files.writeString(clientCaFile(), clientCa.certificatePem());
    write(root, certificateFile(ROOT), keyFile(ROOT));
    for (String user : users) {
      write(clientCa.issue(user, List.of()), certificateFile(user), keyFile(user));
    }
  }

  /** For {@link #ROOT} and these users. */
  public static Certificates create(Collection<String> users) {
    try {
      return new Certificates(users);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot make the cluster's certificates: " + e, e);
    }
  }

  /** Makes a node's certificate, and returns the files of its four settings {@code tls.*}. */
  public Map<String, Path> issueNode(String node, List<String> hosts) {
    Path cert = directory.resolve("node." + node + ".crt");
    Path key = directory.resolve("node." + node + ".key");
    List<String> all =
        Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1")).distinct().toList();
    try {
      write(nodeCa.issue(node, all), cert, key);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a certificate for " + all + ": " + e, e);
    }
    return Map.of(
        "tls.cert", cert, "tls.key", key, "tls.ca", caFile(), "tls.client-ca", clientCaFile());
  }

  /** The CA of the nodes, which clients trust. */
  public Path caFile() {
    return directory.resolve("ca.crt");
  }

  private Path clientCaFile() {
    return directory.resolve("client-ca.crt");
  }

  public Path certificateFile(String user) {
    return directory.resolve("client." + user + ".crt");
  }

  public Path keyFile(String user) {
    return directory.resolve("client." + user + ".key");
  }

  /** For HTTPS as {@link #ROOT}. */
  public SSLSocketFactory rootSockets() {
    return rootSockets;
  }

  private static void write(SignedCertificate identity, Path cert, Path key)
      throws IOException, GeneralSecurityException {
    Files.writeString(cert, identity.certificatePem());
    Files.writeString(key, identity.keyPem());
  }

  private static SSLSocketFactory sockets(SignedCertificate own, SignedCertificate trusted)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, NO_PASSWORD);
    store.setCertificateEntry("ca", trusted.certificate());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    store.setKeyEntry("own", own.key(), NO_PASSWORD, new Certificate[] {own.certificate()});
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NO_PASSWORD);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  /** Deletes the files. */
  @Override
  public void close() {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }
}
