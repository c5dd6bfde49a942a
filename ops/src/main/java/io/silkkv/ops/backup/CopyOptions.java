package io.silkkv.ops.backup;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Options of the commands that take backups. */
final class CopyOptions {
  static final Duration ADMIN_DEADLINE = Duration.ofSeconds(5);

  /** So many deadlines long, a store may fail. The nodes keep the cut's files meanwhile. */
  static final int STORE_DEADLINES = 2;

  static final int TIMEOUT_SECONDS = 60;

  private static final long MIN_RATE = 64 << 10;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "Bytes per second that a backup copies, at most (default: 64MiB).")
  private String rate = "64MiB";

  @Option(
      names = "--new-destination",
      description =
          "Use DEST although the cluster's earlier backups at that path or URL are not there.")
  private boolean newDestination;

  boolean acceptsNewDestination() {
    return newDestination;
  }

  BackupRun.Options of(ConnectionOptions cluster) {
    long bytes = ByteSize.parseRate("--rate", rate);
    if (bytes < MIN_RATE) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--rate is " + rate + ", but must be at least 64KiB");
    }
    return new BackupRun.Options(cluster.deadline(TIMEOUT_SECONDS), bytes);
  }
}
