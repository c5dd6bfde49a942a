package io.silkkv.ops.server;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Help for {@code node}. The launcher starts the node's own main class instead: the process is the
 * node, with the node's exit codes and signals.
 */
@Command(
    name = "node",
    description = "Runs one node in this process until SIGTERM.",
    mixinStandardHelpOptions = true)
public final class NodeCommand implements Runnable {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The node's configuration file; its keys are listed in docs/reference/settings.md.")
  private @Nullable Path config;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Directory of all data of this node (node.data-dir).")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description =
          "Where others reach this node (node.address). Raft and HTTP take the next two ports.")
  private @Nullable String address;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      description = "A member of the cluster to join, or several with commas (cluster.seeds).")
  private @Nullable String seeds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Overrides a key of the file; may be repeated.")
  private @Nullable List<String> settings;

  @Override
  public void run() {
    throw new OpsException(
        ExitCode.BAD_INPUT,
        "start a node through bin/silkkv, which chooses its JVM flags: silkkv node"
            + option("--config", config)
            + option("--data-dir", dataDirectory)
            + option("--address", address)
            + option("--join", seeds)
            + (settings == null ? "" : " --set " + String.join(" --set ", settings)));
  }

  private static String option(String name, @Nullable Object value) {
    return value == null ? "" : " " + name + " " + value;
  }
}
