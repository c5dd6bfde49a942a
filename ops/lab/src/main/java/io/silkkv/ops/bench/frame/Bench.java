package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.FormatMethod;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.MedianRounds;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.page.Plot;
import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One run of a benchmark: its progress, its report files and its exit code. For one thread. */
public final class Bench {
  /**
   * Where a run writes and listens; a null path is nowhere.
   *
   * @param dir keeps data and logs
   * @param basePort from which servers seek free ports
   */
  public record Outputs(
      @Nullable Path json, @Nullable Path markdown, @Nullable Path dir, int basePort) {
    public static final Outputs NONE = new Outputs(null, null, null, 0);
  }

  /** A part of a benchmark. */
  @FunctionalInterface
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  private final Console console;
  private final String command;
  private final Outputs outputs;
  private final String started = now();
  private final RunProgress progress;
  private final List<String> failures = new ArrayList<>();

  /**
   * @param command what was typed
   */
  public Bench(Console console, String command, Outputs outputs) {
    this.console = console;
    this.command = command;
    this.outputs = outputs;
    this.progress = new RunProgress(console.err());
  }

  /** ISO 8601, in UTC. */
  @SuppressForbidden(reason = "the date of a report, for people")
  private static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Prints the result, and returns the exit code. */
  public int finish(Result result) {
    console.out().print(result.document().text(width(console)));
    console.out().flush();
    if (!failures.isEmpty()) {
      throw new OpsException(
          ExitCode.FAULT, "not measured to the end: " + String.join("; ", failures));
    }
    return result.correct() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  /** Runs a part whose failure fails the run, but only after the other parts. */
  public void attempt(String what, Action part) throws IOException, InterruptedException {
    try {
      part.run();
    } catch (OpsException e) {
      if (e.exitCode() == ExitCode.BAD_INPUT) {
        throw e;
      }
      failures.add(what + ": " + e.getMessage());
      note("FAILED %s: %s", what, e.getMessage());
    }
  }

  /** A testbed with this name below {@code --dir}, or else in a temporary directory. */
  public Testbed testbed(String name) throws IOException {
    Path kept = outputs.dir();
    return kept == null ? Testbed.temporary(this) : Testbed.kept(this, kept.resolve(name));
  }

  public int basePort() {
    return outputs.basePort();
  }

  /** Joins rounds into the report of this run, whose devices had this limit, or 0. */
  public RunReport report(long deviceBytesPerSecond, List<Measurement> measurements) {
    return MedianRounds.report(
        command, started, MachineFacts.read(deviceBytesPerSecond), measurements);
  }

  /**
   * Writes the files that were asked for. The Markdown is a block of the manual; plots go beside
   * it.
   */
  public void write(Result result) throws IOException {
    Path json = outputs.json();
    if (json != null) {
      Files.writeString(json, result.json().get());
    }
    Path markdown = outputs.markdown();
    if (markdown != null) {
      String machine = MachineFacts.read(0).measuredOn(started, result.systems());
      Files.writeString(
          markdown,
          "```sh\n" + command + "\n```\n\n" + result.document().markdown() + "\n" + machine + "\n");
      for (Plot plot : result.document().plots()) {
        Files.writeString(markdown.resolveSibling(plot.file()), plot.svg());
      }
    }
  }

  @FormatMethod
  public void note(String format, @Nullable Object... arguments) {
    progress.note(String.format(Locale.ROOT, format, arguments));
  }

  public RunProgress progress() {
    return progress;
  }

  public Console console() {
    return console;
  }

  public String command() {
    return command;
  }

  public long nanos() {
    return console.nanoClock().getAsLong();
  }

  public double secondsSince(long nanos) {
    return (nanos() - nanos) / 1e9;
  }

  /** Characters per line of the terminal: the variable COLUMNS, which shells may export, or 100. */
  public static int width(Console console) {
    String columns = console.environment().getOrDefault("COLUMNS", "");
    return columns.matches("[1-9][0-9]{0,3}") ? Integer.parseInt(columns) : 100;
  }
}
