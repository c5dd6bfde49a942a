package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.YamlFiles.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.JSON;
import io.kubernetes.client.openapi.models.V1ClusterRole;
import io.kubernetes.client.openapi.models.V1ClusterRoleBinding;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1Namespace;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1ValidatingAdmissionPolicy;
import io.kubernetes.client.openapi.models.V1ValidatingAdmissionPolicyBinding;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** The manifests against Kubernetes' schema, against each other, and against the node. */
class KubernetesManifestsTest {
  private static final Path DIRECTORY = Path.of("kubernetes/base");
  private static final String RBAC = "rbac.authorization.k8s.io/v1/";
  private static final String POLICY = "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy";
  private static final Map<String, Class<?>> MODELS =
      Map.ofEntries(
          Map.entry("v1/Namespace", V1Namespace.class),
          Map.entry("batch/v1/CronJob", V1CronJob.class),
          Map.entry("batch/v1/Job", V1Job.class),
          Map.entry("apps/v1/Deployment", V1Deployment.class),
          Map.entry("v1/Service", V1Service.class),
          Map.entry("v1/ServiceAccount", V1ServiceAccount.class),
          Map.entry(RBAC + "Role", V1Role.class),
          Map.entry(RBAC + "RoleBinding", V1RoleBinding.class),
          Map.entry(RBAC + "ClusterRole", V1ClusterRole.class),
          Map.entry(RBAC + "ClusterRoleBinding", V1ClusterRoleBinding.class),
          Map.entry(POLICY, V1ValidatingAdmissionPolicy.class),
          Map.entry(POLICY + "Binding", V1ValidatingAdmissionPolicyBinding.class),
          Map.entry("apps/v1/StatefulSet", V1StatefulSet.class),
          Map.entry("policy/v1/PodDisruptionBudget", V1PodDisruptionBudget.class),
          Map.entry("networking.k8s.io/v1/NetworkPolicy", V1NetworkPolicy.class));

  private static List<JsonObject> manifests() throws IOException {
    List<JsonObject> manifests = new ArrayList<>();
    for (JsonElement file : kustomization().getAsJsonArray("resources")) {
      manifests.addAll(YamlFiles.all(DIRECTORY.resolve(file.getAsString())));
    }
    return manifests;
  }

  private static JsonObject kustomization() throws IOException {
    return YamlFiles.one(DIRECTORY.resolve("kustomization.yaml"));
  }

  private static JsonObject manifest(String kind, String name) throws IOException {
    return manifests().stream()
        .filter(manifest -> text(manifest, "kind").equals(kind))
        .filter(manifest -> text(manifest, "metadata.name").equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static String text(JsonElement root, String path) {
    return at(root, path).getAsString();
  }

  /** Refuses fields that the schema does not have, missing ones, and values of the wrong type. */
  static void validate(JsonObject manifest) {
    String kind = text(manifest, "apiVersion") + "/" + text(manifest, "kind");
    assertThat(MODELS).containsKey(kind);
    Object _ = JSON.deserialize(manifest.toString(), MODELS.get(kind));
  }

  @Test
  void allManifestsFitTheSchema() throws IOException {
    List<JsonObject> manifests = manifests();
    manifests.forEach(KubernetesManifestsTest::validate);
    assertThat(manifests)
        .extracting(manifest -> text(manifest, "kind"))
        .containsExactlyInAnyOrder(
            "Namespace",
            "Job",
            "ServiceAccount",
            "Role",
            "RoleBinding",
            "ServiceAccount",
            "Role",
            "RoleBinding",
            "ClusterRole",
            "ClusterRoleBinding",
            "ValidatingAdmissionPolicy",
            "ValidatingAdmissionPolicyBinding",
            "Service",
            "Service",
            "StatefulSet",
            "PodDisruptionBudget",
            "NetworkPolicy");
  }

  @Test
  void theJobForBulkCommandsIsNoNode() throws IOException {
    JsonObject job = YamlFiles.one(DIRECTORY.resolveSibling("bulk/job.yaml"));

    validate(job);
    assertThat(at(job, "spec.template.metadata.labels"))
        .isNotEqualTo(at(manifest("Service", "silkkv"), "spec.selector"));
  }

  @Test
  void theCronJobPrunesOnlyAfterABackup() throws IOException {
    JsonObject job = YamlFiles.one(DIRECTORY.resolveSibling("backup/cronjob.yaml"));
    JsonElement pod = at(job, "spec.jobTemplate.spec.template");

    validate(job);
    assertThat(at(pod, "metadata.labels"))
        .isNotEqualTo(at(manifest("Service", "silkkv"), "spec.selector"));
    assertThat(strings(pod, "spec.initContainers.0.args")).startsWith("backup", "$(DESTINATION)");
    assertThat(strings(pod, "spec.containers.0.args"))
        .startsWith("backup", "prune", "$(DESTINATION)");
  }

  @Test
  void theFollowerIsNoNodeAndHasItsKey() throws IOException {
    JsonObject deployment = YamlFiles.one(DIRECTORY.resolveSibling("follow/deployment.yaml"));
    JsonElement pod = at(deployment, "spec.template");

    validate(deployment);
    assertThat(at(pod, "metadata.labels"))
        .isEqualTo(at(deployment, "spec.selector.matchLabels"))
        .isNotEqualTo(at(manifest("Service", "silkkv"), "spec.selector"));
    assertThat(strings(pod, "spec.containers.0.args"))
        .startsWith("backup", "follow", "$(DESTINATION)")
        .contains(
            "--encryption-key-file="
                + text(pod, "spec.containers.0.volumeMounts.1.mountPath")
                + "/backup.key");
  }

  @Test
  void theSchemaRefusesWhatDoesNotFit() throws IOException {
    JsonObject misspelled = manifest("StatefulSet", "silkkv");
    at(misspelled, "spec.template.spec.containers.0").getAsJsonObject().addProperty("imgae", "x");
    assertThatThrownBy(() -> validate(misspelled)).hasMessageContaining("imgae");

    JsonObject incomplete = manifest("StatefulSet", "silkkv");
    at(incomplete, "spec").getAsJsonObject().remove("selector");
    assertThatThrownBy(() -> validate(incomplete)).hasMessageContaining("selector");

    JsonObject wrongType = manifest("StatefulSet", "silkkv");
    at(wrongType, "spec").getAsJsonObject().addProperty("replicas", "three");
    assertThatThrownBy(() -> validate(wrongType)).isInstanceOf(RuntimeException.class);
  }

  @Test
  void everyFileOfTheDirectoryIsPartOfTheKustomization() throws IOException {
    List<String> named = strings(kustomization(), "resources");
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      assertThat(files.filter(Files::isRegularFile).map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(
              Stream.concat(named.stream(), Stream.of("kustomization.yaml", "node.yaml")).toList());
    }
    // Kustomize takes a base that contains its overlay for a cycle.
    assertThat(
            strings(YamlFiles.one(DIRECTORY.resolveSibling("tls/kustomization.yaml")), "resources"))
        .contains("../base");
    assertThat(strings(YamlFiles.one(DIRECTORY.resolveSibling("kustomization.yaml")), "resources"))
        .containsExactly("base");
  }

  @Test
  void partsReferToEachOther() throws IOException {
    JsonObject pods = manifest("StatefulSet", "silkkv");
    JsonElement labels = at(pods, "spec.template.metadata.labels");
    JsonElement container = at(pods, "spec.template.spec.containers.0");
    List<String> ports = stream(container, "ports").map(port -> text(port, "name")).toList();
    assertThat(at(pods, "spec.selector.matchLabels")).isEqualTo(labels);
    assertThat(at(manifest("PodDisruptionBudget", "silkkv"), "spec.selector.matchLabels"))
        .isEqualTo(labels);
    for (String service : List.of("silkkv", "silkkv-nodes")) {
      JsonObject manifest = manifest("Service", service);
      assertThat(at(manifest, "spec.selector")).isEqualTo(labels);
      assertThat(stream(manifest, "spec.ports").map(port -> text(port, "targetPort")))
          .isSubsetOf(ports);
    }
    assertThat(text(pods, "spec.serviceName")).isEqualTo("silkkv-nodes");
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      assertThat(text(container, probe + ".exec.command.3"))
          .isEqualTo(text(find(stream(container, "ports"), "name", "http"), "containerPort"));
    }
    List<String> volumes =
        Stream.concat(
                stream(pods, "spec.template.spec.volumes").map(volume -> text(volume, "name")),
                stream(pods, "spec.volumeClaimTemplates")
                    .map(claim -> text(claim, "metadata.name")))
            .toList();
    assertThat(stream(container, "volumeMounts").map(mount -> text(mount, "name")))
        .containsExactlyInAnyOrderElementsOf(volumes);
    assertThat(text(pods, "spec.template.spec.volumes.0.configMap.name"))
        .isEqualTo(text(kustomization(), "configMapGenerator.0.name"));
    assertThat(text(container, "image")).isEqualTo(text(kustomization(), "images.0.name"));
  }

  @Test
  void podsAreNotRootAndKeepApart() throws IOException {
    JsonElement pod = at(manifest("StatefulSet", "silkkv"), "spec.template.spec");
    assertThat(at(pod, "securityContext.runAsNonRoot").getAsBoolean()).isTrue();
    assertThat(Files.readString(Path.of("docker/Dockerfile")))
        .contains("USER " + text(pod, "securityContext.runAsUser") + ":");
    assertThat(at(pod, "containers.0.securityContext.readOnlyRootFilesystem").getAsBoolean())
        .isTrue();
    assertThat(
            text(
                pod,
                "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.0.topologyKey"))
        .isEqualTo("kubernetes.io/hostname");
    // Variables of Services named silkkv would cause a warning.
    assertThat(at(pod, "enableServiceLinks").getAsBoolean()).isFalse();
  }

  @Test
  void everyPodStartsWithTheConfiguration() throws IOException {
    JsonObject pods = manifest("StatefulSet", "silkkv");
    Path file = configFile();
    int replicas = at(pods, "spec.replicas").getAsInt();
    for (int i = 0; i < replicas; i++) {
      NodeConfig config = load(file, "silkkv-" + i, environment(pods));
      assertThat(config.get(Setting.CLUSTER_NODES)).hasSize(replicas);
      assertThat(config.get(Setting.CLUSTER_BOOTSTRAP)).isTrue();
      assertThat(config.authenticatesAll()).isTrue();
      assertThat(config.self().address().toString())
          .isEqualTo(
              "silkkv-" + i + ".silkkv-nodes." + text(kustomization(), "namespace") + ".svc:7400");
      assertThat(config.get(Setting.NODE_SHUTDOWN_MILLIS) / 1000 + 15)
          .isLessThan(at(pods, "spec.template.spec.terminationGracePeriodSeconds").getAsInt());
    }
  }

  @Test
  void laterPodsJoinThroughTheFoundersWithTheSameSettings() throws IOException {
    Map<String, String> environment = environment(manifest("StatefulSet", "silkkv"));
    NodeConfig founder = load(configFile(), "silkkv-0", environment);
    NodeConfig later = load(configFile(), "silkkv-3", environment);

    assertThat(later.self().http()).hasToString("silkkv-3.silkkv-nodes.silkkv.svc:7402");
    assertThat(later.seeds()).hasSize(3).contains(founder.self().address());
    assertThat(founder.seeds()).isEmpty();
  }

  @Test
  void theTlsOverlaySecuresThePodsWithTheSecretsThatItOrders() throws IOException {
    JsonObject pods = manifest("StatefulSet", "silkkv");
    NodeConfig config = load(configFile(), "silkkv-0", environment(pods));
    assertThat(config.get(Setting.ACCESS_ENFORCE)).isTrue();

    JsonElement node = certificateAt(pods, config.get(Setting.TLS_CERT).orElseThrow());
    assertThat(strings(node, "dnsNames"))
        .contains(config.self().address().host().replace("silkkv-0", "*"), "silkkv.silkkv.svc");
    assertThat(strings(node, "usages")).contains("server auth", "client auth");
    assertThat(certificateAt(pods, config.get(Setting.TLS_CA).orElseThrow())).isEqualTo(node);
    JsonElement root = certificateAt(pods, config.get(Setting.TLS_CLIENT_CA).orElseThrow());
    assertThat(text(root, "commonName")).isEqualTo("root");
    assertThat(at(root, "issuerRef")).isNotEqualTo(at(node, "issuerRef"));
  }

  /** The spec of the Certificate whose Secret holds a file of the pod. */
  private static JsonElement certificateAt(JsonObject pods, Path file) throws IOException {
    JsonElement pod = at(pods, "spec.template.spec");
    JsonElement mount =
        find(stream(pod, "containers.0.volumeMounts"), "mountPath", file.getParent().toString());
    JsonElement volume = find(stream(pod, "volumes"), "name", text(mount, "name"));
    return find(
        YamlFiles.all(DIRECTORY.resolveSibling("tls/certificates.yaml")).stream()
            .filter(manifest -> text(manifest, "kind").equals("Certificate"))
            .map(manifest -> at(manifest, "spec")),
        "secretName",
        text(volume, "secret.secretName"));
  }

  private static JsonElement find(Stream<JsonElement> all, String path, String value) {
    return all.filter(one -> text(one, path).equals(value)).findFirst().orElseThrow();
  }

  private static Path configFile() throws IOException {
    return DIRECTORY.resolve(text(kustomization(), "configMapGenerator.0.files.0"));
  }

  /** The container's variables that have a value of their own. */
  static Map<String, String> environment(JsonObject pods) {
    return stream(pods, "spec.template.spec.containers.0.env")
        .filter(variable -> variable.getAsJsonObject().has("value"))
        .collect(
            Collectors.toMap(
                variable -> text(variable, "name"), variable -> text(variable, "value")));
  }

  /** As in a pod, with what the image and the pod's name add. */
  private static NodeConfig load(Path file, String pod, Map<String, String> environment) {
    return load(file, "silkkv", pod, environment);
  }

  static NodeConfig load(Path file, String namespace, String pod, Map<String, String> environment) {
    Map<String, String> all = new HashMap<>(environment);
    all.replaceAll((name, value) ->
        value.replace("$(SILKKV_NODE_ID)", pod).replace("$(POD_NAMESPACE)", namespace));
    all.put("SILKKV_NODE_ID", pod);
    all.put("SILKKV_NODE_DATA_DIR", "/var/lib/silkkv/data");
    all.put("SILKKV_NODE_LISTEN_HOST", "0.0.0.0");
    return NodeConfigLoader.load(file, all, List.of(), Capacity.SMALL);
  }

  private static Stream<JsonElement> stream(JsonElement root, String path) {
    return StreamSupport.stream(at(root, path).getAsJsonArray().spliterator(), false);
  }

  private static List<String> strings(JsonElement root, String path) {
    return stream(root, path).map(JsonElement::getAsString).toList();
  }
}
