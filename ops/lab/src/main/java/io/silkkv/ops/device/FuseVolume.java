package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Shows an image file with the speed of a cloud volume, as the backing file of a loop device.
 * Control groups add no latency, limit reads and writes apart, and miss the journal and writeback;
 * many kernels lack dm-delay. So a {@link FuseServer} answers the requests.
 *
 * @param image in a directory that takes further files
 */
record FuseVolume(Path image) {
  /**
   * Mounts, and becomes the server. It is scheduled first, since a disk waits for no CPU. Its own
   * session keeps Ctrl-C from ending it before the file system above it.
   */
  private static final String MOUNT_AND_SERVE =
      """
      exec 3<>/dev/fuse
      mount -i -t fuse -o fd=3,rootmode=100000,user_id=0,group_id=0 silkkv-volume "$0" || exit
      echo mounted
      chrt -f 1 true && set -- chrt -f 1 "$@"
      exec setsid "$@" <&3 >&3
      """;

  /** The slow view of the image. Unmounting it ends the server. */
  Path file() {
    return image.resolveSibling("volume");
  }

  private Path linkFile() {
    return image.resolveSibling("link");
  }

  /**
   * Mounts {@link #file}, without limits.
   *
   * @throws OpsException when this machine has no FUSE
   */
  void mount() throws IOException {
    Files.createFile(file());
    Path log = image.resolveSibling("server.log");
    ProcessBuilder command =
        new ProcessBuilder(
                "sh",
                "-c",
                MOUNT_AND_SERVE,
                file().toString(),
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:disable",
                "-cp",
                System.getProperty("java.class.path", ""),
                FuseServer.class.getName(),
                image.toString(),
                linkFile().toString())
            .redirectError(log.toFile());
    // The user's options may collide with these.
    command
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    Process server = command.start();
    if (server.getInputStream().read() < 0) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--profile cloud needs FUSE, which cannot be mounted here ("
              + Files.readString(log).strip()
              + "). Load it with 'modprobe fuse', or run the container with --privileged");
    }
  }

  VolumeLink link() throws IOException {
    return VolumeLink.map(linkFile());
  }
}
