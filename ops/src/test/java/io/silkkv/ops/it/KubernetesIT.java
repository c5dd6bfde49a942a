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
      sed -i 's/requests: {cpu: 500m/requests: {cpu: 100m/' ops/kubernetes/chart/values.yaml
      sed -i 's|topologyKey: kubernetes.io/hostname|topologyKey: no-such-label|' ops/kubernetes/{base,chart/templates}/statefulset.yaml
      """;

  private static final String START_LOAD =
      """
      ops/kubernetes/roll | grep 'kubectl -n' | sed 's/token create/& --deadline 60/' | bash -e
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

  /** What {@code kubectl drain} does to a pod. */
  private static final String EVICT =
      """
      evict() {
        echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "'$1'"}}' \\
          | kubectl create --raw /api/v1/namespaces/silkkv/pods/$1/eviction -f -
      }
      kubectl -n silkkv wait --for jsonpath='{.status.disruptionsAllowed}'=1 pdb/silkkv --timeout 5m
      """;

  /** The node of silkkv-1 stands still, and silkkv-0 is evicted before the probes notice. */
  private static final String EVICT_BESIDE_A_STALLED_NODE =
      """
      signal() { kubectl -n silkkv exec silkkv-1 -- bash -c "kill -$1 \\$(pgrep -o -x java)"; }
      signal STOP
      evict silkkv-0
      until kubectl -n silkkv logs silkkv-0 | grep 'waits until the cluster can spare it'; do sleep 1; done
      kubectl -n silkkv exec silkkv-2 -- silkkv kv put while evicted --deadline 60
      kubectl -n silkkv wait --for condition=Ready=false pod/silkkv-1 --timeout 5m
      signal CONT
      ops/kubernetes/roll
      """;

  private static final String UPGRADE = "helm upgrade silkkv ops/kubernetes/chart -n silkkv ";

  private static final String ASK_THE_GATEWAY =
      """
      kubectl -n silkkv rollout status deployment/silkkv-resp --timeout 5m
      kubectl -n silkkv exec deployment/silkkv-resp -- find -L /run/silkkv -maxdepth 2 -name '*.key'
      printf 'GET a\\r\\nAUTH %s\\r\\nSET a b\\r\\nQUIT\\r\\n' "$(cat root.token)" \\
        | kubectl -n silkkv exec -i deployment/silkkv-resp -- openssl s_client -quiet -verify_quiet -verify_return_error \\
          -CAfile /run/silkkv/gateway/ca.crt -verify_hostname silkkv-resp.silkkv.svc -connect silkkv-resp.silkkv.svc:6379 2>&1 \\
        | grep -v '^Connecting to' | cut -c 1-7 | tr -d '\\r'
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

  @Test
  void theChartLosesNoWriteToAnUpgradeALostVolumeOrAnEviction() throws Exception {
    onKubernetes(this::operateTheChart);
  }

  @Test
  void onlyDrainedPodsAreDroppedAndOneVolumeIsEnoughToRecover() throws Exception {
    onKubernetes(image -> resizeAndRecover());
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
    run(Manual.example("kubernetes.md", "Kustomize"), "silkkv-2");
    run(STRANGER, "a stranger gets 77");
    startLoad(image);

    run("kubectl -n silkkv delete pod silkkv-1; ops/kubernetes/roll", "all 3 pods are current");
    run(
        EVICT + "evict silkkv-0; evict silkkv-2 || true; ops/kubernetes/roll",
        "would violate the pod's disruption budget");

    run(
        """
        printf 'requests:\\n  slow-millis: 250\\n' >>ops/kubernetes/base/node.yaml
        kubectl apply -k ops/kubernetes
        ops/kubernetes/roll
        """,
        "\"silkkv-0\" deleted");
    run(IN_POD + "cat /etc/silkkv/node.yaml", "slow-millis: 250");

    Files.writeString(dir.resolve("aws.env"), AWS);
    run(Manual.example("kubernetes.md", "Nightly backups"), "first-backup created");
    run(
        "kubectl -n silkkv wait --for condition=Complete job/first-backup --timeout 5m",
        "condition met");

    endLoad();
  }

  private void startLoad(String image) throws Exception {
    try (InputStream load = PodLoad.class.getResourceAsStream("PodLoad.class")) {
      Files.copy(Objects.requireNonNull(load), dir.resolve("PodLoad.class"));
    }
    run(START_LOAD.replace("IMAGE", image), "condition met");
  }

  private void endLoad() throws Exception {
    run(IN_POD + "silkkv kv put stop now --deadline 60", "");
    run("kubectl logs --follow load", "puts are kept");
  }

  private void operateTheChart(String image) throws Exception {
    run(Manual.example("kubernetes.md", "Helm"), "silkkv token create root");
    startLoad(image);

    run(
        UPGRADE + "--set settings.requests.slow-millis=250; ops/kubernetes/roll",
        "\"silkkv-0\" deleted");
    run(IN_POD + "cat /etc/silkkv/node.yaml", "slow-millis: 250");
    run("helm rollback silkkv -n silkkv", "Rollback was a success");

    run(Manual.example("kubernetes.md", "Replace a volume"), "all 3 pods are current");
    run(IN_POD + "grep -c slow-millis /etc/silkkv/node.yaml || true", "0\n");
    run(EVICT + EVICT_BESIDE_A_STALLED_NODE, "all 3 pods are current");
    endLoad();
    run(IN_POD + "silkkv placement explain --deadline 60 | grep -c ' zone-one '", "3\n");

    run(UPGRADE + "--set gateway.enabled=true,gateway.replicas=1", "silkkv-resp.silkkv.svc:6379");
    run(ASK_THE_GATEWAY, "out\n/run/silkkv/gateway/tls.key\n-NOAUTH\n+OK\n+OK\n");
  }

  private void resizeAndRecover() throws Exception {
    String refused =
        " || true; kubectl -n silkkv get statefulset silkkv -o jsonpath='{.spec.replicas} pods'";
    run(Manual.example("kubernetes.md", "Helm"), "silkkv token create root");
    run(IN_POD + "silkkv kv put a kept --deadline 60", "version");
    run(UPGRADE + "--set replicas=4; ops/kubernetes/roll", "all 4 pods are current");

    run(UPGRADE + "--reset-values" + refused, "4 pods");
    run(UPGRADE + "--set replicas=3" + refused, "4 pods");
    run("helm rollback silkkv 1 -n silkkv" + refused, "4 pods");
    run("kubectl -n silkkv scale statefulset silkkv --replicas 3" + refused, "4 pods");
    run(Manual.example("kubernetes.md", "Remove a pod"), "\"data-silkkv-3\" deleted");

    // Answers the question that the manual's reader is asked.
    run(
        Manual.example("kubernetes.md", "Recover in Kubernetes")
            .replace("silkkv recover data", "silkkv recover data --yes"),
        "all 3 pods are current");
    run("kubectl -n silkkv exec silkkv-2 -- silkkv kv get a --deadline 60", "kept");
  }

  private void installTheChart() throws Exception {
    run(Manual.example("kubernetes.md", "Helm"), "silkkv token create root");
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
    builder.environment().put("ROLL_PAUSE", "0");
    int exitCode = builder.start().waitFor();
    String output = Files.readString(out);
    System.out.print(output);
    assertThat(exitCode).as("%s%n%s", script, output).isZero();
    assertThat(output).as(script).contains(expected);
  }
}
