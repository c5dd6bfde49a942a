package io.silkkv.ops.lab;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.device.FileSystemType;
import io.silkkv.ops.environment.CloudProfile;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of chaos that choose the {@link CloudProfile}. */
final class ProfileOptions {
  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "cloud: TLS and roles, 1 ms between nodes, packets of ordinary size, eight times more data"
              + " than cache in 6 shards and 3 groups, and for each node a volume of 1 ms, 150 IOPS and"
              + " 6.25 MiB/s. Needs root and FUSE.")
  private @Nullable String name;

  @Option(
      names = "--file-system",
      paramLabel = "NAME",
      description = "Of the volumes of --profile: ext4 (default) or xfs.")
  private @Nullable String fileSystem;

  @Option(
      names = "--shared-link",
      description =
          "With --profile: what a node sends to other nodes uses up its volume's bandwidth, as on"
              + " machines with one link for both.")
  private boolean sharedLink;

  /**
   * Null without {@code --profile}.
   *
   * @throws OpsException naming the option that is wrong
   */
  @Nullable CloudProfile chosen() {
    if (name == null) {
      if (fileSystem != null || sharedLink) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            (sharedLink ? "--shared-link" : "--file-system") + " needs --profile cloud");
      }
      return null;
    }
    return new CloudProfile(
        Choice.of("--profile", name, Map.of("cloud", CloudProfile.SCALED_VOLUME)),
        Choice.of(
            "--file-system",
            Objects.requireNonNullElse(fileSystem, "ext4"),
            Map.of("ext4", FileSystemType.EXT4, "xfs", FileSystemType.XFS)),
        CloudProfile.COMPRESSED_SHARE,
        sharedLink);
  }
}
