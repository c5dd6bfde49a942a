package io.silkkv.ops.bench.all;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.environment.Hosts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Document;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures sections, each in a process of its own, and then writes the pages from all results. A
 * section's run before the last stays in {@code SECTION.old}.
 *
 * @param trial whether all is tiny; then the pages are written beside the results
 */
public record AllBench(List<String> sections, boolean trial, Pages pages) {
  /** Slow CPUs alone can double a scenario's estimate. */
  private static final int TIMES_ESTIMATE = 4;

  public Result run(Bench bench) throws IOException, InterruptedException {
    // A missing marker must not be found an hour later.
    var _ = new Pages(pages.checkout(), pages.results().resolve("none")).filled();
    checkNeeds(bench);
    List<String> missed = new ArrayList<>();
    for (String section : sections) {
      bench.attempt(section, () -> measure(bench, section, missed));
    }
    Document text = new Document();
    for (Map.Entry<String, String> page : pages.filled().entrySet()) {
      Path file = (trial ? pages.results() : pages.checkout()).resolve(page.getKey());
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.writeString(file, page.getValue());
      text.paragraph("wrote " + file);
    }
    missed.forEach(name -> text.paragraph(name + ": a call failed, or an answer was wrong"));
    return new Result(text, () -> "", List.of(), missed.isEmpty());
  }

  private void checkNeeds(Bench bench) throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    for (String section : sections) {
      try (Testbed testbed = bench.testbed("")) {
        ScenarioFile file = ScenarioFile.load(section, trial, Map.of());
        var _ = Kinds.read(file, bench.console());
        if (file.has("device-limit", ".*") || file.has("events", ".*disk.*")) {
          testbed.controlGroup("", testbed.ramDisk(testbed.directory().resolve("disk"), 64 << 20));
        }
        if (file.has("overload-cpu", ".*")) {
          testbed.cpuGroup("");
        }
        if (file.has("profile", "cloud")) {
          Hosts hosts = new Hosts(CloudProfile.DEFAULTS);
          testbed.atEnd("a volume", hosts::close);
          hosts.addDisk(
              "n1",
              testbed.directory().resolve("cloud"),
              testbed.directory().resolve("cloud/disk"));
          hosts.createDisks(64 << 20);
        }
      } catch (OpsException missing) {
        problems.add(section + ": " + missing.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      problems.forEach(bench.console()::report);
      throw ScenarioFile.refused(
          "nothing was measured: mend that, or name the other sections with --only");
    }
  }

  private void measure(Bench bench, String section, List<String> missed)
      throws IOException, InterruptedException {
    Path own = pages.results().resolve(section);
    if (Files.exists(own)) {
      LocalCluster.deleteTree(own.resolveSibling(section + ".old"));
      Files.move(own, own.resolveSibling(section + ".old"));
    }
    Path block = Files.createDirectories(own).resolve(Pages.BLOCK);
    ProcessBuilder builder =
        Launcher.ofThisProcess()
            .command(
                List.of(
                    "bench",
                    "run",
                    section,
                    "--markdown=" + block,
                    "--json=" + own.resolve(Pages.REPORT)))
            .inheritIO();
    if (trial) {
      builder.command().add("--trial");
      builder.environment().put("SILKKV_NODE_WARM_UP_MILLIS", "0");
    }
    bench.note("=== %s", section);
    long began = bench.nanos();
    int exitCode =
        exitCode(
            bench,
            builder,
            TIMES_ESTIMATE * Kinds.minutes(ScenarioFile.load(section, trial, Map.of())));
    bench.note("=== %s took %.1f minutes", section, bench.secondsSince(began) / 60);
    if (exitCode > ExitCode.NOT_FOUND || !Files.exists(block)) {
      Files.writeString(
          block,
          "\n**The section `" + section + "` did not run to its end.**\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      throw new OpsException(ExitCode.FAULT, "it ended with exit code " + exitCode);
    }
    if (exitCode != ExitCode.OK) {
      missed.add(section);
    }
  }

  private static int exitCode(Bench bench, ProcessBuilder builder, int limitMinutes)
      throws IOException, InterruptedException {
    try (Testbed testbed = bench.testbed("")) {
      Process process = builder.start();
      // Not by force: it has servers and devices to remove.
      testbed.atEnd(
          "process " + process.pid(),
          () -> {
            process.destroy();
            process.waitFor();
          });
      if (process.waitFor(limitMinutes, TimeUnit.MINUTES)) {
        return process.exitValue();
      }
      bench.note("=== stopping it after %s", Plural.of(limitMinutes, "minute"));
      return ExitCode.FAULT;
    }
  }
}
