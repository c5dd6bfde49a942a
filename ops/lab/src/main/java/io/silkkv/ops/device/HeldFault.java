package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A fault that must never outlast this process. A shell holds it, and undoes it when its standard
 * input ends: that happens at {@link #close}, and also when this process gets SIGKILL. Thread-safe.
 */
public final class HeldFault implements Closeable {
  private final Process shell;

  /**
   * @param script prints "held" once the fault has begun
   * @param target the script's {@code $0}
   */
  private HeldFault(String what, String script, String target) throws IOException {
    // Ctrl-C reaches the whole process group.
    shell =
        new ProcessBuilder("bash", "-c", "trap '' INT TERM HUP PIPE; exec 2>&1; " + script, target)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String answer = shell.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"held".equals(answer)) {
      close();
      throw new OpsException(ExitCode.FAULT, "could not " + what + " " + target + ": " + answer);
    }
  }

  /** Blocks all writes to a file system. Any other directory would freeze the one that holds it. */
  static HeldFault freeze(Path mountPoint) throws IOException {
    return new HeldFault(
        "freeze",
        """
        mountpoint -q "$0" || { echo "it is not mounted"; exit; }
        fsfreeze --freeze "$0" && { echo held; read -r; fsfreeze --unfreeze "$0"; }
        """,
        mountPoint.toString());
  }

  /** Freezes a process. Its connections stay open. */
  public static HeldFault pause(long pid) throws IOException {
    return new HeldFault(
        "pause process",
        "kill -STOP \"$0\" && { echo held; read -r; kill -CONT \"$0\"; }",
        Long.toString(pid));
  }

  /** Lets a process run for 100 ms of every 500, as under CPU steal. */
  public static HeldFault starve(long pid) throws IOException {
    return new HeldFault(
        "starve process",
        """
        kill -0 "$0" && echo held
        while kill -STOP "$0"; do
          read -rt 0.4; kill -CONT "$0"
          read -rt 0.1; (($? > 128)) || break
        done
        """,
        Long.toString(pid));
  }

  /** Returns when the fault is undone; does nothing the second time. */
  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    shell.onExit().join();
  }
}
