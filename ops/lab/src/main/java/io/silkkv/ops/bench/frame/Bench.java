package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.FormatMethod;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.MachineFacts.DeviceFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Rounds;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a benchmark: its progress, its report files and its exit code. For one thread. */
public final class Bench {
  /**
   * Where results go; null is nowhere.
   *
   * @param dir keeps data and logs
   */
  public record Outputs(
      @Nullable Path json, @Nullable Path html, @Nullable Path markdown, @Nullable Path dir) {
    public static final Outputs NONE = new Outputs(null, null, null, null);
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
    this.progress = new RunProgress(console.err(), console.interactive(), width(console));
  }

  /** ISO 8601, in UTC. */
  @SuppressForbidden(reason = "the date of a report, for people")
  public static String now() {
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
    return result.met() ? ExitCode.OK : ExitCode.NOT_FOUND;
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

  /** A site in {@code --dir}, or in a temporary directory. */
  public Site site() throws IOException {
    return siteNamed("");
  }

  /** The same in a directory of its own below {@code --dir}. */
  public Site siteNamed(String name) throws IOException {
    Path kept = outputs.dir();
    return kept == null ? site(null) : Site.kept(this, kept.resolve(name));
  }

  /** A temporary site in a directory; null is the one for temporary files. */
  public Site site(@Nullable Path parent) throws IOException {
    return Site.temporary(this, parent);
  }

  public boolean keepsLogs() {
    return outputs.dir() != null;
  }

  /** Joins rounds into the report of this run. */
  public RunReport report(@Nullable DeviceFacts device, List<Measurement> measurements) {
    return Rounds.report(command, started, MachineFacts.read(device), measurements);
  }

  /** Writes the files that were asked for. Plots go beside the Markdown. */
  public void write(Result result) throws IOException {
    write(outputs.json(), result.json());
    write(outputs.html(), () -> result.document().html("SilkKV benchmark"));
    Path markdown = outputs.markdown();
    if (markdown != null) {
      write(markdown, result.document()::markdown);
      for (Plot plot : result.document().plots()) {
        write(markdown.resolveSibling(plot.file()), plot::svg);
      }
    }
  }

  private static void write(@Nullable Path file, Supplier<String> text) throws IOException {
    if (file != null) {
      Files.writeString(file, text.get());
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
