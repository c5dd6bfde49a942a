package io.silkkv.ops.bench.all;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.environment.Hosts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.page.Document;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures sections, each in a process of its own, and then writes the pages from all results.
 *
 * @param trial whether all is tiny; then the pages are written beside the results
 * @param check refuses the words of a benchmark as its command would, without running it
 */
public record AllBench(
    List<Section> sections,
    boolean trial,
    Results results,
    Pages pages,
    Consumer<List<String>> check) {
  public Result run(Bench bench) throws IOException, InterruptedException {
    // A missing marker must not be found an hour later.
    var unused = pages.filled(new Results(results.directory().resolve("none")));
    checkNeeds(bench);
    List<String> missed = new ArrayList<>();
    for (Section section : sections) {
      bench.attempt(section.label(), () -> measure(bench, section, missed::add));
    }
    Document text = new Document();
    for (Map.Entry<String, String> page : new TreeMap<>(pages.filled(results)).entrySet()) {
      Path file = (trial ? results.directory() : pages.checkout()).resolve(page.getKey());
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.writeString(file, page.getValue());
      text.paragraph("wrote " + file);
    }
    missed.forEach(name -> text.paragraph(name + ": a target was missed, or a call went wrong"));
    // Tiny loads miss targets.
    return new Result(text, () -> "", trial || missed.isEmpty());
  }

  private void checkNeeds(Bench bench) throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    for (Section section : sections) {
      try {
        check.accept(section.words(trial));
        if (section.needsRoot()) {
          tryDevice(bench, section.needsCloudVolumes());
        }
        if (section.words(trial).contains("--overload-cpu")) {
          try (Site site = bench.site()) {
            site.cpuGroup("");
          }
        }
      } catch (OpsException missing) {
        problems.add(section.label() + ": " + missing.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      problems.forEach(bench.console()::report);
      throw Flags.bad("nothing was measured: mend that, or name the other sections with --only");
    }
  }

  private static void tryDevice(Bench bench, boolean cloud)
      throws IOException, InterruptedException {
    try (Site site = bench.site()) {
      site.controlGroup("", site.ramDisk(site.directory().resolve("disk"), 64 << 20));
      if (cloud) {
        Hosts hosts = new Hosts(CloudProfile.DEFAULTS);
        site.atEnd("a volume", hosts::close);
        hosts.addDisk(
            "n1", site.directory().resolve("cloud"), site.directory().resolve("cloud/disk"));
        hosts.createDisks(64 << 20);
      }
    }
  }

  private void measure(Bench bench, Section section, Consumer<String> missed)
      throws IOException, InterruptedException {
    var run = new Results.Run(section.words(trial), Bench.now(), MachineFacts.read(null), false);
    results.begin(section, run);
    bench.note("=== %s: silkkv bench %s", section.label(), String.join(" ", run.words()));
    long began = bench.nanos();
    int exitCode = exitCode(bench, section, run.words());
    bench.note("=== %s took %.1f minutes", section.label(), bench.secondsSince(began) / 60);
    if (exitCode > ExitCode.NOT_FOUND || results.report(section).isEmpty()) {
      throw new OpsException(ExitCode.FAULT, "it ended with exit code " + exitCode);
    }
    results.save(section, run.asFinished());
    if (exitCode != ExitCode.OK) {
      missed.accept(section.label());
    }
  }

  private int exitCode(Bench bench, Section section, List<String> words)
      throws IOException, InterruptedException {
    ProcessBuilder builder = Launcher.ofThisProcess().command(List.of("bench")).inheritIO();
    builder.command().addAll(words);
    builder.command().addAll(List.of("--json", results.reportFile(section).toString()));
    if (trial) {
      builder.environment().put("SILKKV_NODE_WARM_UP_MILLIS", "0");
    }
    try (Site site = bench.site()) {
      Process process = builder.start();
      // Not by force: it has servers and devices to remove.
      site.atEnd(
          "process " + process.pid(),
          () -> {
            process.destroy();
            process.waitFor();
          });
      // Slow CPUs alone can double the estimate.
      int limit = section.minutes() * 4;
      if (!process.waitFor(limit, TimeUnit.MINUTES)) {
        throw new OpsException(
            ExitCode.FAULT, "it was stopped after " + Plural.of(limit, "minute"));
      }
      return process.exitValue();
    }
  }
}
