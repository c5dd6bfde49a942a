package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The installed server of a system beside SilkKV.
 *
 * @param system its name on the command line
 * @param debianPackage what installs it
 */
record PeerProgram(String system, String name, String debianPackage) {
  static final PeerProgram ETCD = new PeerProgram("etcd", "etcd", "etcd-server");
  static final PeerProgram REDIS = new PeerProgram("redis", "redis-server", "redis-server");

  /**
   * The first one on the PATH.
   *
   * @throws OpsException when there is none
   */
  Path find(Map<String, String> environment) {
    for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path candidate = Path.of(directory, name);
      if (!directory.isEmpty() && Files.isExecutable(candidate)) {
        return candidate;
      }
    }
    throw new OpsException(
        ExitCode.BAD_INPUT,
        name
            + " is not on the PATH. Install it with 'apt-get install "
            + debianPackage
            + "' (and stop the service that the package starts: 'service "
            + name
            + " stop'), or leave "
            + system
            + " out of the systems");
  }

  static String version(Path binary) {
    try {
      Process process =
          new ProcessBuilder(binary.toString(), "--version").redirectErrorStream(true).start();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().findFirst().orElse("unknown");
    } catch (IOException e) {
      throw new OpsException(ExitCode.FAULT, binary + " --version does not run: " + e, e);
    }
  }
}
