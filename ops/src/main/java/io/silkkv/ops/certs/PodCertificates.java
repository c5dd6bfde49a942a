package io.silkkv.ops.certs;

import io.silkkv.ops.base.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the Secrets that the Kubernetes manifests mount, under the names and in the layout that
 * cert-manager gives them. A CA is stored before what it signs, so a run that was killed can be
 * repeated.
 */
final class PodCertificates {
  private static final String CERTIFICATE = "tls.crt";
  private static final String KEY = "tls.key";
  private static final String CA = "ca.crt";

  /** Tells the image's entry point that nobody chose TLS by hand. */
  private static final String GENERATED = "generated";

  private final NamespaceSecrets secrets;
  private final CertificateDirectory directory;
  private final Duration validity;
  private final List<String> created = new ArrayList<>();

  private PodCertificates(
      NamespaceSecrets secrets, CertificateDirectory directory, Duration validity) {
    this.secrets = secrets;
    this.directory = directory;
    this.validity = validity;
  }

  /**
   * Returns the names of the Secrets that were missing. Those that exist stay as they are.
   *
   * @param scratch an empty directory, for the files on their way
   * @param gateway whether the Redis gateway needs one too
   */
  static List<String> provide(
      NamespaceSecrets secrets, Path scratch, Clock clock, Duration validity, boolean gateway)
      throws IOException, InterruptedException {
    String namespace = secrets.namespace();
    List<String> nodes = new ArrayList<>(List.of("*.silkkv-nodes." + namespace + ".svc"));
    nodes.addAll(hosts("silkkv", namespace));
    Map<String, Subject> wanted = new LinkedHashMap<>();
    wanted.put("silkkv-node", Subject.node("silkkv-node", nodes));
    wanted.put("silkkv-root", CertificateDirectory.ROOT);
    if (gateway) {
      wanted.put(
          "silkkv-gateway", Subject.gateway("silkkv-gateway", hosts("silkkv-resp", namespace)));
    }
    var all = new PodCertificates(secrets, new CertificateDirectory(scratch, clock), validity);
    // For their CAs, which those of the namespace replace.
    var _ = all.directory.provide(List.copyOf(wanted.values()));
    for (var secret : wanted.entrySet()) {
      all.provide(secret.getKey(), secret.getValue());
    }
    return all.created;
  }

  private static List<String> hosts(String service, String namespace) {
    String full = service + "." + namespace;
    return List.of(service, full, full + ".svc", full + ".svc.cluster.local");
  }

  private void provide(String name, Subject subject) throws IOException, InterruptedException {
    if (secrets.find(name).isPresent()) {
      return;
    }
    String ca = provideCa(subject.holder());
    var _ = directory.issue(subject, validity);
    String certificate = Files.readString(directory.certificate(subject));
    String key = Files.readString(directory.key(subject));
    create(name, Map.of(CERTIFICATE, certificate, KEY, key, CA, ca, GENERATED, ""));
  }

  /** Makes the directory and the namespace have the same CA, and returns its certificate. */
  private String provideCa(CertificateKind holder) throws IOException, InterruptedException {
    String name = "silkkv-" + holder.word() + "-ca";
    Path certificate = directory.ca(holder);
    Path key = directory.caKey(holder);
    Map<String, String> stored = secrets.find(name).orElse(null);
    if (stored == null) {
      create(name, Map.of(CERTIFICATE, Files.readString(certificate), KEY, Files.readString(key)));
    } else {
      AtomicFiles.write(certificate, stored.getOrDefault(CERTIFICATE, ""));
      AtomicFiles.write(key, stored.getOrDefault(KEY, ""), "rw-------");
    }
    return Files.readString(certificate);
  }

  private void create(String name, Map<String, String> files)
      throws IOException, InterruptedException {
    secrets.create(name, files);
    created.add(name);
  }
}
