package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual on a real Kubernetes of one machine, while a pod writes. */
@Tag("soak")
@Needs({Tool.ROOT, Tool.CONTAINERS, Tool.KUBERNETES, Tool.HELM, Tool.S3_SERVER})
@Timeout(1_800)
class KubernetesIT {
  /** Three pods on one small machine. Nothing else differs from the manifests. */
  private static final String FIT_ONE_MACHINE =
      """
      sed -i 's/requests: {cpu: "1"/requests: {cpu: 100m/' ops/kubernetes/{base/statefulset,backup/cronjob,chart/values}.yaml
      sed -i 's|topologyKey: kubernetes.io/hostname|topologyKey: no-such-label|' ops/kubernetes/{base,chart/templates}/statefulset.yaml
      """;

  private static final String START_LOAD =
      """
      ops/kubernetes/roll | grep 'kubectl -n' | bash -e
      kubectl create secret generic load --from-file ca.crt --from-file root.token
      kubectl create configmap load --from-file PodLoad.class
      kubectl create -f - <<EOF
      apiVersion: v1
      kind: Pod
      metadata: {name: load}
      spec:
        restartPolicy: Never
        containers:
          - name: load
            image: IMAGE
            command: [java, -Xmx128m, -XX:TieredStopAtLevel=1, -cp, "/load:/opt/silkkv/lib/*", io.silkkv.ops.it.PodLoad]
            volumeMounts: [{name: load, mountPath: /load/io/silkkv/ops/it}, {name: secret, mountPath: /secret}]
        volumes: [{name: load, configMap: {name: load}}, {name: secret, secret: {secretName: load}}]
      EOF
      kubectl wait --for condition=Ready pod/load --timeout 5m
      """;

  private static final String EVICT =
      """
      evict() {
        echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "'$1'"}}' \\
          | kubectl create --raw /api/v1/namespaces/silkkv/pods/$1/eviction -f -
      }
      kubectl -n silkkv wait --for jsonpath='{.status.disruptionsAllowed}'=1 pdb/silkkv --timeout 5m
      evict silkkv-0
      evict silkkv-2 || true
      ops/kubernetes/roll
      """;

  private static final String AWS =
      """
      AWS_REGION=us-east-1
      AWS_ACCESS_KEY_ID=test-key
      AWS_SECRET_ACCESS_KEY=test-secret
      AWS_ENDPOINT_URL=http://10.88.0.1:8333
      AWS_EC2_METADATA_DISABLED=true
      """;

  private static final String IN_POD = "kubectl -n silkkv exec silkkv-0 -- ";

  private static final String STRANGER =
      IN_POD
          + "env SILKKV_CERT= SILKKV_KEY= silkkv kv get a --deadline 60 || echo a stranger gets $?";

  /** A cluster without TLS, whose values do not say so any more. Its pods need not run. */
  private static final String UPGRADE_PLAINTEXT =
      """
      helm install old ops/kubernetes/chart -n old --create-namespace --set tls.enabled=false,nodeSelector.disk=none
      helm upgrade old ops/kubernetes/chart -n old --reset-values --set nodeSelector.disk=none
      """;

  @TempDir private Path dir;

  private interface Steps {
    void take(String image) throws Exception;
  }

  @Test
  void noCallFailsAndNoWriteIsLost() throws Exception {
    onKubernetes(this::followTheManual);
  }

  @Test
  void helmInstallsASecureClusterAndUpgradesKeepWhatRuns() throws Exception {
    onKubernetes(image -> installTheChart());
  }

  private void onKubernetes(Steps steps) throws Exception {
    String image = Image.build();
    Path log = dir.resolve("kubernetes.log");
    Process kubernetes =
        new ProcessBuilder(
                Checkout.file("ops/src/test/kubernetes/one-machine").toString(),
                dir.resolve("k8s").toString(),
                image)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      TestCluster.within(Duration.ofMinutes(10))
          .until(() -> Files.exists(dir.resolve("k8s/ready")) || !kubernetes.isAlive());
      assertThat(kubernetes.isAlive()).as(Files.readString(log)).isTrue();
      run("mkdir ops; cp -r '" + Checkout.file("ops/kubernetes") + "' ops\n" + FIT_ONE_MACHINE, "");
      steps.take(image);
    } finally {
      kubernetes.getOutputStream().close();
      kubernetes.waitFor();
    }
  }

  private void followTheManual(String image) throws Exception {
    run(Manual.example("containers.md", "Kubernetes"), "silkkv-2");
    run(STRANGER, "a stranger gets 77");
    try (InputStream load = PodLoad.class.getResourceAsStream("PodLoad.class")) {
      Files.copy(Objects.requireNonNull(load), dir.resolve("PodLoad.class"));
    }
    run(START_LOAD.replace("IMAGE", image), "condition met");

    run("kubectl -n silkkv delete pod silkkv-1; ops/kubernetes/roll", "all 3 pods are current");
    run(EVICT, "would violate the pod's disruption budget");

    run(
        """
        printf 'requests:\\n  slow-millis: 250\\n' >>ops/kubernetes/base/node.yaml
        kubectl apply -k ops/kubernetes
        ops/kubernetes/roll
        """,
        "\"silkkv-0\" deleted");
    run(IN_POD + "cat /etc/silkkv/node.yaml", "slow-millis: 250");

    Files.writeString(dir.resolve("aws.env"), AWS);
    run(Manual.example("containers.md", "Nightly backups"), "first-backup created");
    run(
        "kubectl -n silkkv wait --for condition=Complete job/first-backup --timeout 5m",
        "condition met");

    run(IN_POD + "silkkv kv put stop now", "");
    run("kubectl logs --follow load", "puts are kept");
  }

  private void installTheChart() throws Exception {
    run(Manual.example("containers.md", "Helm"), "silkkv token create root");
    run(IN_POD + "silkkv kv put a kept --deadline 60", "version");
    run(STRANGER, "a stranger gets 77");
    run("helm upgrade silkkv ops/kubernetes/chart -n silkkv", "They need TLS and a token");
    run(
        UPGRADE_PLAINTEXT + "kubectl -n old get statefulset silkkv -o yaml | grep -c TLS || true",
        "roll after each.\n0\n");

    // As if its data had been served in plaintext.
    run(IN_POD + "rm data/.tls; kubectl -n silkkv delete pod silkkv-0", "deleted");
    run(
        "ops/kubernetes/roll > said & until grep 'served without TLS' said; do sleep 1; done; kill $!",
        "lock its clients out");
  }

  private void run(String script, String expected) throws IOException, InterruptedException {
    Path out = dir.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder("timeout", "10m", "bash", "-ec", script)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder
        .environment()
        .merge("PATH", dir.resolve("k8s/bin").toString(), (path, own) -> own + ":" + path);
    int exitCode = builder.start().waitFor();
    String output = Files.readString(out);
    System.out.print(output);
    assertThat(exitCode).as("%s%n%s", script, output).isZero();
    assertThat(output).as(script).contains(expected);
  }
}
