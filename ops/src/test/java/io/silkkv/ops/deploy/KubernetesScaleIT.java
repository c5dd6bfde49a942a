package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.YamlFiles.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.CertificateKind;
import io.silkkv.ops.certs.Subject;
import io.silkkv.ops.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The pods as local processes, with the manifests' configuration and environment and the image's
 * command. Each has a loopback address for its own, and a hosts file stands in for the cluster's
 * DNS.
 */
@Tag("soak")
class KubernetesScaleIT {
  private static final Path MANIFESTS = Path.of("kubernetes");
  private static final String CONTAINER = "spec.template.spec.containers.0";
  private static final String JAVA_OPTS = "SILKKV_JAVA_OPTS";
  private static final String DOMAIN = ".silkkv-nodes.silkkv.svc";

  @TempDir private Path root;
  private final Map<Integer, Process> pods = new HashMap<>();

  @AfterEach
  void stop() {
    pods.values().forEach(pod -> pod.destroyForcibly().onExit().join());
  }

  @Test
  void aFourthPodJoinsByItselfAndComesBackAfterARestart() throws Exception {
    mountFiles();

    // All at once, as podManagementPolicy says: the fourth must wait for the founders.
    for (int pod = 0; pod < 4; pod++) {
      start(pod);
    }
    awaitReady(3);

    pods.get(3).destroyForcibly().waitFor();
    start(3);
    awaitReady(3);
  }

  private void mountFiles() throws IOException {
    Files.copy(MANIFESTS.resolve("base/node.yaml"), root.resolve("node.yaml"));
    Files.writeString(
        root.resolve("hosts"),
        IntStream.range(0, 4)
            .mapToObj(pod -> address(pod) + " silkkv-" + pod + DOMAIN + "\n")
            .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));

    CertificateDirectory certs = new CertificateDirectory(root.resolve("certs"), Clock.systemUTC());
    Subject node = Subject.node("silkkv-node", List.of("*" + DOMAIN));
    certs.provide(List.of(node, CertificateDirectory.ROOT));
    mountSecret("node", certs, node, CertificateKind.NODE);
    mountSecret("root", certs, CertificateDirectory.ROOT, CertificateKind.CLIENT);
  }

  private void mountSecret(
      String name, CertificateDirectory certs, Subject subject, CertificateKind holder)
      throws IOException {
    Path secret = Files.createDirectories(root.resolve("run/silkkv/" + name));
    Files.copy(certs.certificate(subject), secret.resolve("tls.crt"));
    Files.copy(certs.key(subject), secret.resolve("tls.key"));
    Files.copy(certs.ca(holder), secret.resolve("ca.crt"));
  }

  private static String address(int pod) {
    return "127.74.0." + (pod + 1);
  }

  private void start(int pod) throws IOException {
    assertThat(Files.readString(Path.of("docker/Dockerfile")))
        .contains("CMD [\"node\", \"--config\", \"/etc/silkkv/node.yaml\"]");
    ProcessBuilder process =
        new ProcessBuilder(
            Checkout.file("ops/target/dist/bin/silkkv").toString(),
            "node",
            "--config",
            root.resolve("node.yaml").toString());
    Map<String, String> environment = process.environment();
    environment.put("SILKKV_NODE_DATA_DIR", root.resolve("data-" + pod).toString());
    environment.put("SILKKV_NODE_LISTEN_HOST", address(pod));
    environment.put("SILKKV_MEMORY_MIB", "512");
    String options =
        environment.getOrDefault(JAVA_OPTS, "") + " -Djdk.net.hosts.file=" + root.resolve("hosts");
    // Kubernetes would restart a pod that gives up.
    environment.put("SILKKV_CLUSTER_SEED_WAIT_MILLIS", "3m");
    JsonElement manifest = YamlFiles.one(MANIFESTS.resolve("base/statefulset.yaml"));
    for (JsonElement variable : at(manifest, CONTAINER + ".env").getAsJsonArray()) {
      environment.put(at(variable, "name").getAsString(), value(variable, pod, environment));
    }
    environment.merge(JAVA_OPTS, options, (ofPod, ofTest) -> ofPod + " " + ofTest);
    process.redirectOutput(root.resolve(pod + ".out").toFile());
    pods.put(pod, process.redirectError(root.resolve(pod + ".err").toFile()).start());
  }

  /** As the kubelet does it: a value may name the variables before it. */
  private String value(JsonElement variable, int pod, Map<String, String> before) {
    if (at(variable, "value") == null) {
      return Map.of("metadata.name", "silkkv-" + pod, "metadata.namespace", "silkkv")
          .getOrDefault(at(variable, "valueFrom.fieldRef.fieldPath").getAsString(), "");
    }
    String value = at(variable, "value").getAsString();
    for (var known : before.entrySet()) {
      value = value.replace("$(" + known.getKey() + ")", known.getValue());
    }
    return value.startsWith("/") ? root + value : value;
  }

  /** A node is only ready once the shard map lists it. */
  private void awaitReady(int pod) {
    Awaitility.await()
        .failFast(() -> {
          for (var each : pods.entrySet()) {
            assertThat(each.getValue().isAlive())
                .as(Files.readString(root.resolve(each.getKey() + ".err")))
                .isTrue();
          }
        })
        .untilAsserted(() ->
            assertThat(root.resolve(pod + ".out"))
                .content()
                .contains(
                    "ready node=silkkv-" + pod + " address=silkkv-" + pod + DOMAIN + ":7400"));
  }
}
