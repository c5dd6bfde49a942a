package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The container engine, through its command line client, and other programs. Thread-safe. */
final class Docker {
  private Docker() {}

  /**
   * Runs a command of the client.
   *
   * @return what it printed, without white space at the ends
   * @throws OpsException when it fails, with what it printed
   */
  static String run(List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("docker"));
    command.addAll(arguments);
    return execute(command);
  }

  /**
   * Runs a program of this machine.
   *
   * @return what it printed, without white space at the ends
   * @throws OpsException when it fails, with what it printed
   */
  static String execute(List<String> command) throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "there is no program '"
              + command.get(0)
              + "' here; install a container engine, e.g. with ops/docker/engine-up",
          e);
    }
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    int code = process.waitFor();
    if (code != 0) {
      throw new OpsException(
          ExitCode.FAULT,
          "'" + String.join(" ", command) + "' ended with exit code " + code + ": " + output);
    }
    return output;
  }

  static String run(String... arguments) throws IOException, InterruptedException {
    return run(List.of(arguments));
  }
}
