package io.silkkv.ops.local;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts SilkKV commands as child processes through {@code bin/silkkv}, because that script is the
 * one place that decides JVM flags. For a command that runs for long it replaces itself by the JVM,
 * so that the child's process id is the JVM's.
 *
 * @param script path of {@code bin/silkkv}
 * @param javaHome the JDK that the children use
 */
public record Launcher(Path script, Path javaHome) {

  /**
   * The launcher that started this process, with the same JDK.
   *
   * @throws OpsException when this process was started in another way
   */
  public static Launcher ofThisProcess() {
    String script = System.getProperty("silkkv.launcher", "");
    if (script.isEmpty() || !Files.isExecutable(Path.of(script))) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "this command starts other processes through bin/silkkv, so start it that way too");
    }
    return new Launcher(Path.of(script), Path.of(System.getProperty("java.home", "")));
  }

  /**
   * Makes the class archive for nodes unless there is one, which takes about a minute.
   *
   * @return false when that failed; the process has said why on standard error
   */
  public boolean ensureArchive() throws IOException, InterruptedException {
    return command(List.of("archive", "--if-missing")).inheritIO().start().waitFor() == 0;
  }

  /**
   * A process that is not started yet; its JDK is this one's. The script never rebuilds for it, and
   * keeps a node small because it shares the machine.
   */
  public ProcessBuilder command(List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(script.toString()));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("SILKKV_JAVA_HOME", javaHome.toString());
    // Outside the SILKKV_ prefix, which belongs to settings.
    builder.environment().put("_SILKKV_CHILD", "1");
    return builder;
  }
}
