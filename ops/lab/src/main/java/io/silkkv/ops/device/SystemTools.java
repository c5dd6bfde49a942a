package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Runs tools of the system, such as those that make and remove a device, and waits for their end.
 */
public final class SystemTools {
  /** Debian's package of each tool that is not named as its package. */
  private static final Map<String, String> PACKAGES =
      Map.of(
          "chrt",
          "util-linux",
          "losetup",
          "mount",
          "umount",
          "mount",
          "mkfs.ext4",
          "e2fsprogs",
          "mkfs.xfs",
          "xfsprogs",
          "xfs_io",
          "xfsprogs");

  private SystemTools() {}

  /**
   * @return what the tool printed, without white space around it
   * @throws OpsException when the tool is missing or fails; the message says what it printed
   */
  public static String run(List<String> command) throws InterruptedException {
    String tool = command.get(0);
    Process process;
    String output;
    String complaint;
    try {
      process = new ProcessBuilder(command).start();
      process.getOutputStream().close();
      // One after the other: these tools say a few lines at most, which fit into the pipes.
      output = text(process.getInputStream());
      complaint = text(process.getErrorStream());
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          tool
              + " does not run: "
              + e.getMessage()
              + ". Install it, e.g. 'apt-get install "
              + PACKAGES.getOrDefault(tool, tool)
              + "'",
          e);
    }
    int code = process.waitFor();
    if (code != 0) {
      throw new OpsException(
          ExitCode.FAULT,
          "'" + String.join(" ", command) + "' ended with " + code + ": " + output + complaint);
    }
    return output;
  }

  private static String text(InputStream stream) throws IOException {
    return new String(stream.readAllBytes(), StandardCharsets.UTF_8).strip();
  }
}
