package io.silkkv.ops.certs;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.tls.CredentialFileException;
import io.silkkv.router.tls.Pem;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CAs and what they have issued; the only place that knows the names of their files.
 *
 * <pre>
 * ca.crt          ca.key            the CA of nodes
 * client-ca.crt   client-ca.key     the CA of clients
 * gateway-ca.crt  gateway-ca.key    the CA of gateways, once there is one
 * node.ID.crt     node.ID.key
 * client.USER.crt client.USER.key
 * gateway.ID.crt  gateway.ID.key
 * </pre>
 *
 * <p>During a rotation a CA's file has several certificates. The one that fits the key signs. A
 * change that was killed can be run again. Changes return the files that they wrote, and fail with
 * {@link OpsException}. For one writer at a time.
 */
public final class CertificateDirectory {
  public static final int CA_DAYS = 3650;
  public static final int LEAF_DAYS = 365;

  /** The built-in administrator. */
  public static final Subject ROOT = Subject.client("root");

  private static final Duration RENEW_BEFORE = Duration.ofDays(30);

  private final Path dir;
  private final Clock clock;

  /** Whether a certificate can be used now. */
  public enum State {
    VALID,
    EXPIRES_SOON,
    EXPIRED,
    NOT_YET_VALID,
    UNKNOWN_CA
  }

  /** One certificate of a file. */
  public record Entry(Path file, Subject subject, Instant expiry, State state) {}

  public CertificateDirectory(Path dir, Clock clock) {
    this.dir = dir;
    this.clock = clock;
  }

  public Path ca(CertificateKind holder) {
    return dir.resolve(holder.caName() + ".crt");
  }

  Path caKey(CertificateKind holder) {
    return dir.resolve(holder.caName() + ".key");
  }

  public Path certificate(Subject subject) {
    return dir.resolve(subject.holder().word() + "." + subject.name() + ".crt");
  }

  public Path key(Subject subject) {
    return dir.resolve(subject.holder().word() + "." + subject.name() + ".key");
  }

  /** For calls as this subject. */
  public Credentials credentials(Subject subject) {
    return new Credentials(ca(CertificateKind.NODE), certificate(subject), key(subject), null);
  }

  /** Creates what is missing of the two CAs and root's certificate. */
  public List<Path> init(Duration caLife) {
    return collect(written -> {
      for (CertificateKind holder : holders()) {
        written.addAll(provideCa(holder, caLife));
      }
      if (!Files.exists(certificate(ROOT))) {
        written.addAll(issue(ROOT, Duration.ofDays(LEAF_DAYS)));
      }
    });
  }

  /** Those that have a CA, or must have one. */
  private List<CertificateKind> holders() {
    return Stream.of(CertificateKind.values())
        .filter(holder -> holder != CertificateKind.GATEWAY || Files.exists(ca(holder)))
        .toList();
  }

  private List<Path> provideCa(CertificateKind holder, Duration life)
      throws GeneralSecurityException, IOException {
    if (Files.exists(ca(holder))) {
      return List.of();
    }
    if (Files.exists(caKey(holder))) {
      throw bad(caKey(holder) + " has no " + ca(holder) + "; put that back, or delete the key");
    }
    if (!Files.isDirectory(dir)) {
      Files.createDirectories(dir);
    }
    CertificateAuthority ca = CertificateAuthority.create(holder, clock.instant(), life);
    PemWriter.write(caKey(holder), ca.key());
    PemWriter.write(ca(holder), List.of(ca.certificate()));
    return List.of(ca(holder), caKey(holder));
  }

  /** Makes a new key and its certificate, in place of any that the subject has. */
  public List<Path> issue(Subject subject, Duration life) {
    return collect(written -> {
      if (subject.holder() == CertificateKind.GATEWAY) {
        written.addAll(provideCa(CertificateKind.GATEWAY, Duration.ofDays(CA_DAYS)));
      }
      KeyPair keys = CertificateAuthority.newKeys();
      X509Certificate issued =
          signer(subject.holder()).issue(subject, keys.getPublic(), clock.instant(), life);
      PemWriter.write(key(subject), keys.getPrivate());
      PemWriter.write(certificate(subject), List.of(issued));
      written.addAll(List.of(certificate(subject), key(subject)));
    });
  }

  /** Sees to it that root and these subjects have certificates that last a while. */
  public List<Path> provide(List<Subject> subjects) {
    Duration life = Duration.ofDays(LEAF_DAYS);
    return collect(written -> {
      written.addAll(init(Duration.ofDays(CA_DAYS)));
      for (Subject subject : Stream.concat(Stream.of(ROOT), subjects.stream()).toList()) {
        Path file = certificate(subject);
        if (!Files.exists(file) || !Files.exists(key(subject))) {
          written.addAll(issue(subject, life));
        } else if (age(leaf(file)) != State.VALID) {
          renew(subject.holder(), file, life);
          written.add(file);
        }
      }
    });
  }

  /** Issues all certificates but the CAs' again. Keys stay, so only one file changes. */
  public List<Path> renew(Duration life) {
    return collect(written -> {
      for (Entry entry : list()) {
        // Signing it would turn a stray file into a credential.
        if (entry.state() == State.UNKNOWN_CA) {
          throw bad(
              entry.file()
                  + " is not from "
                  + ca(entry.subject().holder())
                  + "; delete it or issue it anew");
        }
      }
      for (CertificateKind holder : holders()) {
        for (Path file : leaves(holder)) {
          renew(holder, file, life);
          written.add(file);
        }
      }
    });
  }

  private void renew(CertificateKind holder, Path file, Duration life)
      throws GeneralSecurityException, IOException {
    X509Certificate old = leaf(file);
    PemWriter.write(
        file,
        List.of(
            signer(holder)
                .issue(Subject.of(holder, old), old.getPublicKey(), clock.instant(), life)));
  }

  /** Adds new CAs, which sign from now on. The old ones stay trusted. */
  public List<Path> rotateCa(Duration life) {
    return collect(written -> {
      for (CertificateKind holder : holders()) {
        List<X509Certificate> bundle = new ArrayList<>(trusted(holder));
        CertificateAuthority ca = CertificateAuthority.create(holder, clock.instant(), life);
        bundle.add(0, ca.certificate());
        // The bundle first: it has the certificates of both keys.
        PemWriter.write(ca(holder), bundle);
        PemWriter.write(caKey(holder), ca.key());
        written.addAll(List.of(ca(holder), caKey(holder)));
      }
    });
  }

  /** Drops the CAs that no longer sign, unless a certificate here needs one. */
  public List<Path> retireCa() {
    return collect(written -> {
      Map<CertificateKind, X509Certificate> kept = new EnumMap<>(CertificateKind.class);
      for (CertificateKind holder : holders()) {
        X509Certificate ca = signer(holder).certificate();
        for (Path file : leaves(holder)) {
          if (!CertificateAuthority.hasIssued(ca, leaf(file))) {
            throw bad(
                file
                    + " is not from the newest CA; run 'silkkv certs renew' and install the results first");
          }
        }
        if (trusted(holder).size() > 1) {
          kept.put(holder, ca);
        }
      }
      for (Map.Entry<CertificateKind, X509Certificate> one : kept.entrySet()) {
        PemWriter.write(ca(one.getKey()), List.of(one.getValue()));
        written.add(ca(one.getKey()));
      }
    });
  }

  /** Each CA, followed by its certificates. Reads no key. */
  public List<Entry> list() {
    return collect(entries -> {
      for (CertificateKind holder : holders()) {
        List<X509Certificate> cas = trusted(holder);
        for (X509Certificate ca : cas) {
          entries.add(new Entry(ca(holder), Subject.of(holder, ca), expiry(ca), age(ca)));
        }
        for (Path file : leaves(holder)) {
          X509Certificate leaf = leaf(file);
          boolean known = cas.stream().anyMatch(ca -> CertificateAuthority.hasIssued(ca, leaf));
          entries.add(
              new Entry(
                  file,
                  Subject.of(holder, leaf),
                  expiry(leaf),
                  known ? age(leaf) : State.UNKNOWN_CA));
        }
      }
    });
  }

  private State age(X509Certificate certificate) {
    Instant now = clock.instant();
    if (now.isBefore(certificate.getNotBefore().toInstant())) {
      return State.NOT_YET_VALID;
    }
    if (now.isAfter(expiry(certificate))) {
      return State.EXPIRED;
    }
    return now.plus(RENEW_BEFORE).isAfter(expiry(certificate)) ? State.EXPIRES_SOON : State.VALID;
  }

  private static Instant expiry(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static X509Certificate leaf(Path file) {
    return Pem.certificates(file).get(0);
  }

  private List<Path> leaves(CertificateKind holder) throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches(holder.word() + "\\..+\\.crt"))
          .sorted()
          .toList();
    }
  }

  private List<X509Certificate> trusted(CertificateKind holder) {
    if (Files.notExists(ca(holder))) {
      throw bad(
          ca(holder) + " does not exist; run 'silkkv certs init' first, or name another --dir");
    }
    return Pem.certificates(ca(holder));
  }

  private CertificateAuthority signer(CertificateKind holder) {
    List<X509Certificate> bundle = trusted(holder);
    PrivateKey key = Pem.privateKey(caKey(holder));
    CertificateAuthority ca =
        bundle.stream()
            .map(certificate -> new CertificateAuthority(certificate, key))
            .filter(CertificateAuthority::canSign)
            .findFirst()
            .orElseThrow(() ->
                bad(
                    caKey(holder)
                        + " is not the key of "
                        + ca(holder)
                        + "; put the right one there"));
    if (age(ca.certificate()) == State.EXPIRED) {
      throw bad(ca(holder) + " expired at " + ca.expiry() + "; run 'silkkv certs rotate-ca'");
    }
    return ca;
  }

  private interface Work<T> {
    void addTo(List<T> results) throws IOException, GeneralSecurityException;
  }

  private <T> List<T> collect(Work<T> work) {
    List<T> results = new ArrayList<>();
    try {
      work.addTo(results);
      return results;
    } catch (CredentialFileException | GeneralSecurityException e) {
      throw new OpsException(ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    } catch (FileAlreadyExistsException | NotDirectoryException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, dir + " is not a directory; name another --dir", e);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "cannot use " + dir + ": " + UserFiles.reason(e), e);
    }
  }

  private static OpsException bad(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }
}
