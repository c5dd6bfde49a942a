package io.silkkv.engine.testkit;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/** What a test can ask for with {@link Needs}, and the shell command that finds it. */
public enum Tool {
  ROOT("root on Linux", "test \"$(id -u) $(uname)\" = '0 Linux'"),
  LOOP_DEVICES("root, loop devices and xfs_io", "test -w /dev/loop-control && " + has("xfs_io")),
  CONTAINERS("a running container engine (ops/docker/engine-up)", "docker info"),
  COMPOSE("docker compose", "docker compose version || " + has("docker-compose")),
  KUBERNETES(
      "the programs of Kubernetes", has("kubectl", "kubelet", "kube-apiserver", "coredns", "etcd")),
  GIT_HISTORY(
      "Maven, and a clone with all of git's history",
      "test \"$(git rev-parse --is-shallow-repository)\" = false && " + has("mvn")),
  CHROMIUM("chromium", has("chromium")),
  CURL("curl", has("curl")),
  ETCD("etcd", has("etcd")),
  GNUPG("gpg", has("gpg")),
  GRPCURL("grpcurl", has("grpcurl")),
  HELM("helm and kustomize", has("helm", "kustomize")),
  NODE_JS("node and npm", has("node", "npm")),
  OPENSSL("openssl", has("openssl")),
  PROMETHEUS("prometheus and promtool", has("prometheus", "promtool")),
  REDIS("redis-server and redis-cli", has("redis-server", "redis-cli", "redis-benchmark")),
  S3_SERVER("weed, the S3 server of SeaweedFS", has("weed"));

  private final String description;
  private final String probe;

  Tool(String description, String probe) {
    this.description = description;
    this.probe = probe;
  }

  private static String has(String... programs) {
    return "command -v " + String.join(" && command -v ", programs);
  }

  String description() {
    return description;
  }

  boolean isPresent() {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", probe);
    try {
      return shell.redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start().waitFor()
          == 0;
    } catch (IOException noShell) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
