package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.GeneratorFigures;
import io.silkkv.ops.bench.report.MachineFacts.DeviceFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The parts of a page that say how its figures came about, as markup. */
public final class RunFacts {
  private RunFacts() {}

  /** The run in a sentence, and a button for each system's lines. */
  static String lead(RunReport report) {
    List<String> systems = report.rows().stream().map(Row::system).distinct().toList();
    Markup lead = new Markup();
    lead.element(
        "p",
        Plural.of(systems.size(), "system")
            + " on "
            + Plural.of(report.machine().cores(), "processor")
            + ". Started "
            + report.started()
            + ".",
        "class",
        "lede");
    if (!report.valid()) {
      lead.element(
          "p",
          "Some figures must not be quoted: their rows are marked, and the reasons stand below them.",
          "class",
          "alarm");
    }
    lead.open("div", "class", "keys", "role", "group", "aria-label", "Systems");
    for (int i = 0; i < systems.size(); i++) {
      lead.open("button", "type", "button", "aria-pressed", "true", "class", Palette.color(i))
          .element("i", "", "class", "chip")
          .text(systems.get(i))
          .close("button");
    }
    return lead.close("div").toString();
  }

  /** How well the load generator did its own work, and the first errors that it saw. */
  static String generator(WorkloadView view) {
    Sheet sheet =
        new Sheet(
            1,
            "generator of",
            "lateness p50",
            "lateness p99",
            "lateness max",
            "waited for a free thread",
            "own share of time",
            "unsent",
            "reads checked");
    List<String> notes = new ArrayList<>();
    for (String system : view.systems()) {
      List<Series> rounds = view.rounds(system);
      BiFunction<Unit, Function<GeneratorFigures, Double>, Cell> median =
          (unit, figure) ->
              Cell.of(
                  unit,
                  Figure.median(rounds.stream().map(Series::generator).map(figure).toList()),
                  List.of());
      sheet.row(
          system,
          median.apply(Unit.MICROS, round -> round.latenessP50() / 1e3),
          median.apply(Unit.MICROS, round -> round.latenessP99() / 1e3),
          median.apply(Unit.MICROS, round -> round.latenessMax() / 1e3),
          median.apply(Unit.PERCENT, round -> 100 * round.behind()),
          median.apply(Unit.PERCENT, round -> 100 * round.ownShare()),
          Cell.count(
              rounds.stream().mapToDouble(round -> (double) round.generator().unsent()).sum()),
          Cell.count(rounds.stream().mapToDouble(round -> (double) round.readsChecked()).sum()));
      rounds.forEach(
          round ->
              round
                  .notes()
                  .forEach(note -> notes.add(system + ", round " + round.round() + ": " + note)));
    }
    return new Markup().raw(sheet.html()).complaints(notes).toString();
  }

  static String appendix(RunReport report) {
    return new Markup()
        .element("h2", "How to read this")
        .raw(PageFrame.resource("reading.html"))
        .raw(origin(report.command(), report.machine(), report.systems()))
        .toString();
  }

  /** The command, the machine, and the options that the systems really ran with. */
  public static String origin(
      String command, MachineFacts machine, Collection<SystemFacts> systems) {
    Markup page = new Markup().element("h2", "Command").element("pre", command);
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put(
        "processors", machine.cores() + (machine.cpu().isEmpty() ? "" : " × " + machine.cpu()));
    facts.put(
        "memory",
        machine.memoryBytes() < 0 ? "–" : Unit.BYTES.text((double) machine.memoryBytes()));
    facts.put("kernel", machine.kernel());
    facts.put("Java", machine.jdk());
    DeviceFacts device = machine.device();
    if (device != null) {
      Unit rate = Unit.BYTES_PER_SECOND;
      facts.put("device", device.kind() + " " + device.path());
      facts.put("device limit", rate.text(device.limitBytesPerSecond()));
      facts.put(
          "device probe",
          "wrote "
              + rate.text(device.probeWriteBytesPerSecond())
              + ", read "
              + rate.text(device.probeReadBytesPerSecond()));
    }
    list(page, "Machine", facts);
    systems.forEach(system -> list(page, "Options of " + system.system(), system.options()));
    return page.toString();
  }

  private static void list(Markup page, String title, Map<String, String> facts) {
    page.element("h2", title).open("dl");
    facts.forEach((name, value) -> page.element("dt", name).element("dd", value));
    page.close("dl");
  }
}
