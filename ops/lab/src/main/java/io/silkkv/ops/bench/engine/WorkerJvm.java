package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A child process that holds an engine and is spoken to in lines. Its JVM flags are a node's, but
 * for the sizes. For one thread, but for {@link #kill}.
 */
final class WorkerJvm {
  private static final long MIB = 1 << 20;

  /** Load generator, memtable buffers in flight, tables' indexes; the block cache comes on top. */
  private static final long HEAP_MIB = 768;

  private final Process process;
  private final BufferedReader answers;
  private final Writer commands;

  private WorkerJvm(Process process) {
    this.process = process;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts a child, which waits for its first line.
   *
   * @param command hidden command of {@code silkkv}
   * @param settings what an engine in it may hold
   */
  static WorkerJvm start(Launcher launcher, String command, EngineSettings settings)
      throws IOException {
    return start(launcher, command, settings.cacheBytes());
  }

  /** The same for an engine with a block cache of that size. */
  static WorkerJvm start(Launcher launcher, String command, long cacheBytes) throws IOException {
    ProcessBuilder builder =
        launcher.command(List.of(command)).redirectError(ProcessBuilder.Redirect.INHERIT);
    // What a system may hold is an option of the benchmark, and so is not known to the launcher.
    long heap = HEAP_MIB + cacheBytes / MIB;
    long direct = 2 * EngineSettings.UNFLUSHED_BYTES / MIB + 256;
    builder
        .environment()
        .merge(
            "SILKKV_JAVA_OPTS",
            "-Xms" + heap + "m -Xmx" + heap + "m -XX:MaxDirectMemorySize=" + direct + "m",
            (users, ours) -> ours + " " + users);
    return new WorkerJvm(builder.start());
  }

  long pid() {
    return process.pid();
  }

  void say(String line) throws IOException {
    commands.write(line + "\n");
    commands.flush();
  }

  /**
   * Waits for the next line.
   *
   * @throws OpsException when the process has ended
   */
  String hear() throws IOException, InterruptedException {
    @Nullable String line = answers.readLine();
    if (line == null) {
      int code = process.waitFor();
      throw new OpsException(
          ExitCode.FAULT,
          "the process of the measured system ended with "
              + code
              + " (137 and 143: it was killed); its last words are above");
    }
    return line;
  }

  /** Ends the process at once, and waits for that; its data is of no use to anybody. */
  void kill() throws InterruptedException {
    process.destroyForcibly();
    if (!process.waitFor(30, TimeUnit.SECONDS)) {
      throw new IllegalStateException("process " + process.pid() + " does not die");
    }
  }
}
