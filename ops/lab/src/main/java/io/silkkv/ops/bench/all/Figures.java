package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.SystemFacts;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the pages show of one section, made of its results and nothing else.
 *
 * @param report empty when the command failed early
 */
record Figures(Section section, Results.Run run, Optional<Path> report) {
  static final Set<Section> IN_README =
      Set.of(
          Section.EVENTFUL,
          Section.PEAKS,
          Section.THROUGHPUT,
          Section.SCHEDULER_16K,
          Section.CURVE);

  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

  /** The part of any report that describes the systems; some reports have none. */
  private record Described(@Nullable List<SystemFacts> systems) {}

  /** The command that ran, its table and plot, and where it ran. */
  String manual() {
    return "```sh\n"
        + Prose.wrapped("silkkv bench " + String.join(" ", run.words()), " (?=--)", " \\\n  ")
        + "\n```\n"
        + report.map(file -> "\n" + section.table(file)).orElse("")
        + goodput().flatMap(Goodput::table).map(steps -> "\n" + steps).orElse("")
        + images("")
        + "\n"
        + Prose.paragraph(machine())
        + gap();
  }

  /** The main figures in a paragraph, with their conditions. */
  String readme() {
    String where =
        " (" + list(Stream.concat(Stream.of(run.machine().cores() + " CPUs"), peers())) + ")";
    return report.map(file -> Prose.paragraph(headline(file, where))).orElse("")
        + (section == Section.EVENTFUL ? images("docs/") : "")
        + gap();
  }

  private String headline(Path file, String where) {
    return switch (section) {
      case EVENTFUL ->
          String.format(
              Locale.ROOT,
              "**Events**%s, under %s calls/s of 1 KiB. %s",
              where,
              run.words().contains("--rate") ? run.option("--rate") : "500",
              Events.read(file).comparison());
      case THROUGHPUT ->
          String.format(
              Locale.ROOT,
              "**Throughput**%s, with 64 calls in flight on %s keys of 1 KiB, in rounds of %s s. Puts/s: %s."
                  + " Gets/s: %s. SilkKV reads under a lease, while etcd asks a quorum.",
              where,
              run.option("--keys"),
              run.option("--seconds"),
              Loads.read(file).ratesWith64("put"),
              Loads.read(file).ratesWith64("get"));
      case CURVE ->
          String.format(
              Locale.ROOT,
              "**The highest peak on disks of %s**%s with a worst window of at most 100 ms, in MB/s of"
                  + " puts of %s bytes: %s.",
              run.option("--device-limit"),
              where,
              run.option("--value"),
              Curve.read(file).ranking());
      default ->
          String.format(
              Locale.ROOT,
              "**Peaks on disks of %s**%s, at %s calls/s of %s bytes on %s of data, %s."
                  + " Worst window in ms, lowest first: %s. p99 of the median round: %s.",
              run.option("--device-limit"),
              where,
              run.option("--rate"),
              run.option("--value"),
              run.option("--prefill"),
              run.words().contains("--memory")
                  ? "with a memory budget of " + run.option("--memory") + " per node"
                  : "with no limit on the page cache",
              Loads.read(file).ranking(Metric.WORST_P99_US),
              Loads.read(file).ranking(Metric.P99_US));
    };
  }

  private String images(String path) {
    return plots().stream().map(plot -> plot.image(path)).collect(Collectors.joining());
  }

  List<Plot> plots() {
    return section == Section.CURVE
        ? report.map(file -> Curve.read(file).plots(section.label())).orElse(List.of())
        : plot().stream().toList();
  }

  private Optional<Plot> plot() {
    return switch (section) {
      case EVENTFUL -> report.map(file -> Events.read(file).plot().as("worst-windows.svg"));
      case ENGINE -> report.map(file -> Loads.read(file).enginePlot().as("engine-tails.svg"));
      case CAPACITY -> goodput().flatMap(steps -> steps.plot("goodput.svg"));
      case SCHEDULER_16K ->
          report.flatMap(file -> TimePlot.of(ReportJson.read(file), section.label() + ".svg"));
      default -> Optional.empty();
    };
  }

  private Optional<Goodput> goodput() {
    return report.filter(file -> section == Section.CAPACITY).map(Loads::read).map(Goodput::of);
  }

  private String gap() {
    return run.finished()
        ? ""
        : "\n**The section `" + section.label() + "` did not run to its end.**\n";
  }

  private String machine() {
    MachineFacts machine = run.machine();
    return String.format(
        Locale.ROOT,
        "Measured on %s with %d CPUs (%s) and %.0f GiB of memory: %s.",
        run.started().replaceFirst("T.*", ""),
        machine.cores(),
        machine.cpu(),
        (double) machine.memoryBytes() / (1 << 30),
        list(Stream.concat(Stream.of(machine.kernel(), machine.jdk()), peers())));
  }

  /** Such as {@code etcd 3.4.23}. Variants of a peer have a dash in their name. */
  private Stream<String> peers() {
    return report
        .map(file -> Results.read(file, Described.class).systems())
        .orElse(List.of())
        .stream()
        .filter(facts -> !facts.system().contains("-"))
        .flatMap(
            facts ->
                VERSION
                    .matcher(facts.options().getOrDefault("version", ""))
                    .results()
                    .limit(1)
                    .map(version -> Sheet.name(facts.system()) + " " + version.group()));
  }

  private static String list(Stream<String> items) {
    return items.collect(Collectors.joining(", "));
  }
}
