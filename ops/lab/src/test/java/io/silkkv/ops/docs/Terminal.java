package io.silkkv.ops.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/**
 * One bash that keeps its variables from line to line. It has a network of its own, so default
 * ports are free and reach nobody's cluster. Whatever it started ends with it. Needs root.
 */
final class Terminal implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final Path transcripts;
  private final Process bash;
  private final Writer keyboard;
  private int lines;

  /** A line that was typed, and has ended or not. */
  final class Job {
    private final String line;
    private final Path files = transcripts.resolve(String.valueOf(++lines));

    private Job(String line) throws IOException {
      this.line = line;
      Files.createDirectories(files);
    }

    String line() {
      return line;
    }

    String out() throws IOException {
      return read("out");
    }

    boolean hasEnded() throws IOException {
      return read("code").endsWith("\n");
    }

    int awaitExit() throws IOException {
      await(this::hasEnded);
      return Integer.parseInt(read("code").strip());
    }

    /** SIGTERM, for a job from {@link #start}. */
    int stop() throws IOException {
      await(() -> read("pid").endsWith("\n"));
      if (!hasEnded()) {
        type("kill " + read("pid").strip());
      }
      return awaitExit();
    }

    void await(Callable<Boolean> condition) {
      Awaitility.await(line).atMost(LIMIT).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    String transcript() throws IOException {
      return "$ " + line + "\n" + out() + read("err");
    }

    private String read(String name) throws IOException {
      Path file = files.resolve(name);
      return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    }

    private void submit(String script, String form) throws IOException {
      Files.writeString(files.resolve("line"), script + "\n");
      type(form.replace("@", "'" + files + "'"));
    }
  }

  Terminal(Path home, Map<String, String> variables) throws IOException {
    this.transcripts = Files.createDirectories(home.resolve(".transcripts"));
    ProcessBuilder builder =
        new ProcessBuilder("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bash");
    builder.environment().keySet().removeIf(name -> name.startsWith("SILKKV_"));
    builder.environment().putAll(variables);
    builder.environment().put("HOME", home.toString());
    this.bash = builder.directory(home.toFile()).redirectErrorStream(true).start();
    this.keyboard = bash.outputWriter(UTF_8);
    type("exec >/dev/null 2>&1; set -o pipefail; ip link set lo up || exit");
    // Its copy of another test's disk would keep that file system from coming back after a power
    // cut.
    type("findmnt -rno TARGET | grep /junit- | xargs -r umount --lazy");
  }

  /** Returns when the line has ended. A question is answered with yes. */
  Job run(String line) throws IOException {
    Job job = new Job(line);
    job.submit(line, "source @/line <<<y >@/out 2>@/err; echo $? >@/code");
    job.awaitExit();
    return job;
  }

  /** Starts one program, as in another window. */
  Job start(String line) throws IOException {
    Job job = new Job(line);
    job.submit(
        "exec " + line,
        "{ source @/line >@/out 2>@/err & echo $! >@/pid; wait $!; echo $? >@/code; } &");
    return job;
  }

  private void type(String text) throws IOException {
    keyboard.write(text + "\n");
    keyboard.flush();
  }

  @Override
  public void close() throws IOException {
    keyboard.close();
    bash.destroyForcibly().onExit().join();
  }
}
