package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.FormatMethod;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.report.HtmlPage;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.MachineFacts.DeviceFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.Rounds;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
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
  public record Outputs(@Nullable Path json, @Nullable Path html, @Nullable Path dir) {}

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
  private boolean wrongReads;

  /**
   * @param command what was typed
   */
  public Bench(Console console, String command, Outputs outputs) {
    this.console = console;
    this.command = command;
    this.outputs = outputs;
    this.progress = new RunProgress(console.err(), console.interactive(), width());
  }

  /** ISO 8601, in UTC. */
  @SuppressForbidden(reason = "the date of a report, for people")
  public static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Prints the verdict, and returns the exit code. */
  public int run(Benchmark benchmark) throws IOException, InterruptedException {
    Benchmark.Verdict verdict = benchmark.run(this);
    console.out().print(verdict.text());
    console.out().flush();
    if (!failures.isEmpty()) {
      throw new OpsException(
          ExitCode.FAULT, "not measured to the end: " + String.join("; ", failures));
    }
    return verdict.met() && !wrongReads ? ExitCode.OK : ExitCode.NOT_FOUND;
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

  /** Joins the rounds and writes the files. Call it as rounds end: a later one may fail. */
  public RunReport report(@Nullable DeviceFacts device, List<Measurement> measurements)
      throws IOException {
    return report(device, measurements, List.of());
  }

  /** The same with further rows, which stand for no whole round. */
  public RunReport report(
      @Nullable DeviceFacts device, List<Measurement> measurements, List<Row> more)
      throws IOException {
    RunReport report =
        Rounds.report(command, started, MachineFacts.read(device), measurements).with(more);
    wrongReads = report.hasWrongReads();
    writeText(() -> ReportJson.encode(report), () -> HtmlPage.page(report));
    return report;
  }

  /** For results that are no rounds of a load. */
  public void writeJson(Record result) throws IOException {
    write(outputs.json(), () -> Wire.GSON.toJson(result) + "\n");
  }

  public void writePage(Supplier<String> page) throws IOException {
    write(outputs.html(), page);
  }

  public void writeText(Supplier<String> json, Supplier<String> page) throws IOException {
    write(outputs.json(), json);
    writePage(page);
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

  /** Characters per line of the terminal. */
  public int width() {
    return ResultTable.terminalWidth(console.environment());
  }
}
