package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Prose;
import io.silkkv.router.Plural;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

  /** The part of any report that describes the systems; some reports have none. */
  private record Described(@Nullable List<SystemFacts> systems) {}

  /** The command that ran, its tables and plots, and where it ran. */
  String manual() {
    return "```sh\n"
        + Prose.wrapped("silkkv bench " + String.join(" ", run.words()), " (?=--)", " \\\n  ")
        + "\n```\n\n"
        + document().paragraph(machine()).markdown()
        + gap();
  }

  Document document() {
    return report.map(section::document).orElseGet(Document::new);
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
        "Measured on %s with %s (%s) and %.0f GiB of memory: %s.",
        run.started().replaceFirst("T.*", ""),
        Plural.of(machine.cores(), "CPU"),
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
        .filter(facts -> !SilkVariants.isSilkKv(facts.system()))
        .flatMap(
            facts ->
                VERSION
                    .matcher(facts.options().getOrDefault("version", ""))
                    .results()
                    .limit(1)
                    .map(
                        version ->
                            SystemFacts.title(facts.system().replaceFirst("-.*", ""))
                                + " "
                                + version.group()))
        .distinct();
  }

  private static String list(Stream<String> items) {
    return items.collect(Collectors.joining(", "));
  }
}
