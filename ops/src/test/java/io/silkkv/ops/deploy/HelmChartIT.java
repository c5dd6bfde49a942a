package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.KubernetesManifestsTest.environment;
import static io.silkkv.ops.deploy.YamlFiles.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the chart renders, against the manifests, Kubernetes' schema, the node and the manual. */
@Tag("system")
@Needs(Tool.HELM)
class HelmChartIT {
  private static final String CHART = "ops/kubernetes/chart --kube-version 1.31.0 ";
  private static final String FOLLOWER =
      "backup.follower.enabled=true,backup.follower.destination=s3://my-bucket/prod-points";
  private static final String NIGHTLY =
      "backup.nightly.enabled=true,backup.nightly.destination=s3://my-bucket/prod";
  private static final String ALL =
      FOLLOWER + "," + NIGHTLY + ",gateway.enabled=true,serviceMonitor.enabled=true";
  private static final String GATEWAYS = "Deployment/silkkv-resp";
  private static final String CLUSTER_WIDE = "(ClusterRole|ValidatingAdmission).*";
  private static final String NODES = "StatefulSet/silkkv";

  @TempDir private Path dir;

  @BeforeEach
  void linkTheFiles() throws IOException {
    Files.createSymbolicLink(dir.resolve("ops"), Path.of("").toAbsolutePath());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "replicas=3 | .",
        "tls.certManager=true | tls",
        FOLLOWER + " | . follow",
        NIGHTLY + " | . backup"
      })
  void itInstallsWhatTheManifestsDo(String values, String overlays) throws Exception {
    String kustomize =
        "for each in %s; do echo ---; kustomize build ops/kubernetes/$each; done"
            .formatted(overlays);
    Rendered manifests = Rendered.of(run(0, kustomize));
    // Helm stores its release in the namespace, which must therefore exist before.
    manifests.objects().remove("Namespace/silkkv");
    // The chart names the Job by a hash instead.
    Map<String, String> expected = manifests.values();
    expected.remove("Job/silkkv-certs.spec.ttlSecondsAfterFinished");
    Map<String, String> chart = new TreeMap<>();
    // The chart has node.yaml in the pods, and the manifests in a ConfigMap.
    String annotation = NODES + ".spec.template.metadata.annotations." + Rendered.CONFIG;
    render(values)
        .values()
        .forEach((path, value) ->
            chart.put(path.replace(annotation, "ConfigMap/silkkv.data.node.yaml"), value));
    // Kustomize may not know that policies have no namespace.
    String wrapping =
        "ConfigMap/silkkv\\.(apiVersion|kind|metadata).*|.*volumes\\.0\\.(configMap|downwardAPI).*"
            + "|ValidatingAdmission.*metadata\\.namespace";
    chart.keySet().removeIf(path -> path.matches(wrapping) && path.startsWith(NODES));
    expected.keySet().removeIf(path -> path.matches(wrapping) && !chart.containsKey(path));

    assertThat(chart).containsExactlyInAnyOrderEntriesOf(expected);
  }

  @Test
  void theValuesOfTheManualTakeEffect() throws Exception {
    Files.writeString(dir.resolve("silkkv.yaml"), sample("yaml"));

    Rendered installed =
        Rendered.of(run(0, "helm template silkkv -n silkkv -f silkkv.yaml " + CHART));

    assertThat(config(installed).get(Setting.REQUESTS_SLOW_MILLIS)).isEqualTo(250);
    assertThat(environment(installed.get(NODES))).containsEntry("SILKKV_CPUS", "4");
    JsonElement node = at(installed.get(NODES), "spec.template.spec.containers.0");
    assertThat(at(node, "image").getAsString()).startsWith("registry.example.com/silkkv:");
    assertThat(at(node, "resources.limits.memory").getAsString()).isEqualTo("8Gi");
    JsonElement claim = at(installed.get(NODES), "spec.volumeClaimTemplates.0.spec");
    assertThat(at(claim, "storageClassName").getAsString()).isEqualTo("fast");
    assertThat(at(claim, "resources.requests.storage").getAsString()).isEqualTo("200Gi");
    assertThat(installed.objects()).containsKey("Deployment/silkkv-follow");
  }

  @Test
  void everyObjectFitsTheSchemaWithAllValuesSet() throws Exception {
    String values =
        ALL
            + ",volumes.log.enabled=true,volumes.extra.count=2,replicas=5"
            + ",separateMachines=false,nodeSelector.disk=nvme,tolerations[0].operator=Exists"
            + ",image.pullSecrets[0]=registry,backup.nightly.keep=7"
            + ",priorityClassName=high,podAnnotations.a=pod,serviceAnnotations.a=service"
            + ",gateway.podAnnotations.a=pod,gateway.serviceAnnotations.a=service";
    run(0, "helm lint --strict " + CHART + "--set '" + values + "'");
    Rendered chart = render(values);

    chart.objects().keySet().removeIf(key -> key.matches("(ConfigMap|ServiceMonitor)/.*"));
    chart.objects().values().forEach(KubernetesManifestsTest::validate);
    assertThat(chart.values())
        .containsEntry(NODES + ".spec.replicas", "5")
        .containsEntry(NODES + ".spec.template.spec.nodeSelector.disk", "\"nvme\"")
        .containsEntry(NODES + ".spec.template.spec.tolerations.0.operator", "\"Exists\"");
    for (String pods : List.of(NODES, GATEWAYS)) {
      assertThat(chart.values())
          .containsEntry(pods + ".spec.template.spec.priorityClassName", "\"high\"")
          .containsEntry(pods + ".spec.template.metadata.annotations.a", "\"pod\"")
          .containsEntry(
              pods.replaceFirst("\\w+", "Service") + ".metadata.annotations.a", "\"service\"");
    }
    assertThat(chart.values().keySet())
        .noneMatch(path -> path.contains("podAntiAffinity"))
        .filteredOn(path -> path.endsWith("imagePullSecrets.0.name"))
        .hasSize(5);
  }

  @ParameterizedTest
  @CsvSource({"tls.certManager=true", "tls.certManager=false"})
  void anotherNamespaceIsInEveryName(String issuer) throws Exception {
    Rendered chart =
        Rendered.of(run(0, "helm template kv -n shop " + CHART + "--set " + ALL + "," + issuer));

    assertThat(chart.values().values())
        .noneMatch(value -> value.matches(".*(silkkv|nodes)\\.silkkv\\b.*"));
    chart
        .objects()
        .forEach((key, object) -> {
          if (key.matches(CLUSTER_WIDE)) {
            assertThat(key).endsWith("-shop");
          } else {
            assertThat(at(object, "metadata.namespace").getAsString()).isEqualTo("shop");
          }
        });
    assertThat(config(chart).self().address()).hasToString("silkkv-0.silkkv-nodes.shop.svc:7400");
  }

  @Test
  void theNodeUsesEveryVolumeThatItClaims() throws Exception {
    Rendered chart = render("volumes.log.enabled=true,volumes.extra.count=2");
    JsonElement pod = at(chart.get(NODES), "spec.template.spec");
    List<Path> mounted =
        list(chart.get(NODES), "spec.volumeClaimTemplates").stream()
            .map(claim -> at(claim, "metadata.name").getAsString())
            .map(name -> find(list(pod, "containers.0.volumeMounts"), "name", name))
            .map(mount -> Path.of(at(mount, "mountPath").getAsString()))
            .toList();
    NodeConfig config = config(chart);

    assertThat(mounted).hasSize(4);
    assertThat(config.get(Setting.NODE_DATA_DIRS))
        .containsExactly(mounted.get(0).resolve("data"), mounted.get(1), mounted.get(2));
    assertThat(config.get(Setting.NODE_LOG_DIR)).contains(mounted.get(3));
  }

  @ParameterizedTest
  @CsvSource({
    "Deployment/silkkv-follow, spec.template.spec, containers.0",
    "CronJob/silkkv-backup, spec.jobTemplate.spec.template.spec, initContainers.0"
  })
  void backupsHaveCertificatesButNotTheKeyOfTheNodes(String object, String spec, String caller)
      throws Exception {
    JsonElement pod = at(render(ALL + ",backup.clientSecret=archivist").get(object), spec);
    JsonElement container = at(pod, caller);

    JsonElement nodes = secretOf(pod, container, "SILKKV_CACERT");
    assertThat(at(nodes, "secretName").getAsString()).isEqualTo("silkkv-node");
    assertThat(at(nodes, "items")).hasToString("[{\"key\":\"ca.crt\",\"path\":\"ca.crt\"}]");
    for (String variable : List.of("SILKKV_CERT", "SILKKV_KEY")) {
      assertThat(at(secretOf(pod, container, variable), "secretName").getAsString())
          .isEqualTo("archivist");
    }
  }

  @ParameterizedTest
  @CsvSource({"allow, false", "prefer, true"})
  void whileTlsIsTurnedOnNobodyIsLockedOut(String mode, boolean backupsUseTls) throws Exception {
    Rendered chart = render(ALL + ",tls.mode=" + mode);

    assertThat(environment(chart.get(NODES))).containsEntry("SILKKV_TLS_MODE", mode);
    assertThat(config(chart).get(Setting.ACCESS_ENFORCE)).isFalse();
    assertThat(chart.get("Deployment/silkkv-follow").toString().contains("SILKKV_CACERT"))
        .isEqualTo(backupsUseTls);
  }

  @Test
  void withoutValuesOnlyUsersGetIn() throws Exception {
    NodeConfig config = config(Rendered.of(run(0, "helm template silkkv " + CHART)));

    assertThat(config.authenticatesAll()).isTrue();
    assertThat(config.get(Setting.NODE_ALLOW_NON_LOOPBACK)).isFalse();
    assertThat(config.isAuto(Setting.CLUSTER_ID)).isTrue();
  }

  @Test
  void plaintextAndAClusterIdCanBeAskedFor() throws Exception {
    String id = "0c1d2e3f-5111-4b1b-8000-000000000003";
    Rendered chart = render(ALL + ",tls.enabled=false,cluster.bootstrap=false,cluster.id=" + id);

    assertThat(config(chart).get(Setting.TLS_MODE)).isEqualTo(TlsMode.OFF);
    assertThat(config(chart).get(Setting.CLUSTER_ID)).hasToString(id);
    assertThat(config(chart).get(Setting.CLUSTER_JOIN)).as("after a lost volume").isTrue();
    assertThat(chart.objects().toString()).doesNotContain("silkkv-certs", "SILKKV_CACERT");
  }

  @Test
  void aChangedSettingOutdatesThePodsAndLeavesNothingInTheWayOfARollback() throws Exception {
    Rendered changed = render(ALL + ",settings.requests.slow-millis=250");

    assertThat(at(changed.get(NODES), "spec.template"))
        .isNotEqualTo(at(render(ALL).get(NODES), "spec.template"));
    assertThat(changed.objects().toString()).doesNotContain("helm.sh/resource-policy");
  }

  @Test
  void theGatewayAsksForTokensAndHasNoKeyButItsOwn() throws Exception {
    JsonElement pod = at(render(ALL).get(GATEWAYS), "spec.template.spec");

    assertThat(at(pod, "containers.0.args").toString())
        .contains("--auth=required", "--tls-cert")
        .doesNotContain("--allow-non-loopback");
    assertThat(list(pod, "volumes"))
        .filteredOn(volume -> volume.getAsJsonObject().has("secret"))
        .map(volume -> at(volume, "secret").toString())
        .containsExactly(
            "{\"secretName\":\"silkkv-node\",\"items\":[{\"key\":\"ca.crt\",\"path\":\"ca.crt\"}]}",
            "{\"secretName\":\"silkkv-gateway\",\"defaultMode\":288}");
  }

  @Test
  void prometheusScrapesTheJobThatTheAlertsName() throws Exception {
    Rendered chart = render(ALL);
    JsonElement monitor = at(chart.get("ServiceMonitor/silkkv"), "spec");
    JsonObject labels = at(chart.get("Service/silkkv-nodes"), "metadata.labels").getAsJsonObject();

    assertThat(at(monitor, "selector.matchLabels")).isEqualTo(labels);
    assertThat(labels.get(at(monitor, "jobLabel").getAsString()).getAsString()).isEqualTo("silkkv");
    assertThat(at(monitor, "endpoints.0.scheme").getAsString()).isEqualTo("https");
  }

  @Test
  void thePermissionsInOneNamespaceCanBeEnough() throws Exception {
    Rendered chart = render(ALL + ",clusterWide=false");

    assertThat(chart.objects().keySet()).noneMatch(key -> key.matches(CLUSTER_WIDE));
    assertThat(chart.get(NODES).toString()).doesNotContain("POD_MACHINE");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster.id=prod | cluster.id is \"prod\": set it to a UUID",
        "backup.follower.enabled=true | backup.follower.destination is empty: set it",
        "backup.nightly.enabled=true | backup.nightly.destination is empty: set it",
        "settings.cluster.bootstrap=true | set cluster.bootstrap instead",
        "tls.enable=true | enable",
        "replicas=2 | replicas",
        "volumes.data.size=20GB | size"
      })
  void aWrongValueIsRefusedByName(String values, String message) throws Exception {
    run(1, "helm template silkkv " + CHART + "--set " + values);

    assertThat(dir.resolve("stderr")).content().contains(message);
  }

  /** The Secret that has the file which a variable of the container names. */
  private static JsonElement secretOf(JsonElement pod, JsonElement container, String variable) {
    Path file = Path.of(at(find(list(container, "env"), "name", variable), "value").getAsString());
    JsonElement mount =
        find(list(container, "volumeMounts"), "mountPath", file.getParent().toString());
    return at(find(list(pod, "volumes"), "name", at(mount, "name").getAsString()), "secret");
  }

  private static List<JsonElement> list(JsonElement root, String path) {
    return at(root, path).getAsJsonArray().asList();
  }

  private static JsonElement find(List<JsonElement> all, String key, String value) {
    return all.stream()
        .filter(one -> at(one, key).getAsString().equals(value))
        .findFirst()
        .orElseThrow();
  }

  /** As the first pod loads it. */
  private NodeConfig config(Rendered chart) throws IOException {
    JsonObject annotations =
        at(chart.get(NODES), "spec.template.metadata.annotations").getAsJsonObject();
    return KubernetesManifestsTest.load(
        Files.writeString(dir.resolve("node.yaml"), annotations.get(Rendered.CONFIG).getAsString()),
        at(chart.get(NODES), "metadata.namespace").getAsString(),
        "silkkv-0",
        environment(chart.get(NODES)));
  }

  private static String sample(String language) throws IOException {
    String page = Files.readString(Path.of("../docs/operate/kubernetes.md"));
    String fence = "```" + language + "\n";
    int start = page.indexOf(fence, page.indexOf("## " + "Helm")) + fence.length();
    return page.substring(start, page.indexOf("```", start));
  }

  private Rendered render(String values) throws Exception {
    return Rendered.of(
        run(0, "helm template silkkv -n silkkv " + CHART + "--set '" + values + "'"));
  }

  private String run(int exitCode, String script) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder("timeout", "2m", "bash", "-ec", script)
            .directory(dir.toFile())
            .redirectOutput(dir.resolve("stdout").toFile())
            .redirectError(dir.resolve("stderr").toFile());
    // Never the cluster of whoever runs the tests.
    shell.environment().put("KUBECONFIG", dir.resolve("no-cluster").toString());
    int found = shell.start().waitFor();
    assertThat(found)
        .as("%s%n%s", script, Files.readString(dir.resolve("stderr")))
        .isEqualTo(exitCode);
    return Files.readString(dir.resolve("stdout"));
  }
}
