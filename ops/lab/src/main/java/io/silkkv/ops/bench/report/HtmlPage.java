package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.report.MachineFacts.DeviceFacts;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Unit;
import java.util.List;

/** A report as one page that fetches nothing. */
public final class HtmlPage {
  private HtmlPage() {}

  public static String page(RunReport report) {
    Markup page = PageFrame.begin("SilkKV benchmark: " + String.join(", ", report.workloads()));
    header(page, report);
    for (String workload : report.workloads()) {
      workload(page, report, new WorkloadView(report, workload));
    }
    footer(page, report);
    return PageFrame.end(page);
  }

  private static void header(Markup page, RunReport report) {
    List<String> systems = report.rows().stream().map(Row::system).distinct().toList();
    page.open("header");
    page.element("p", "SilkKV benchmark", "class", "eyebrow");
    page.element("h1", String.join(" · ", report.workloads()));
    StringBuilder lede = new StringBuilder();
    int rounds = report.rows().stream().mapToInt(Row::rounds).max().orElse(1);
    lede.append(systems.size() == 1 ? "One system" : systems.size() + " systems")
        .append(rounds > 1 ? ", " + rounds + " rounds" : "")
        .append(rounds == 1 && systems.size() > 1 ? ", one after the other" : "")
        .append(", on ")
        .append(report.machine().cores())
        .append(report.machine().cores() == 1 ? " processor" : " processors");
    DeviceFacts device = report.machine().device();
    if (device != null && !Double.isNaN(device.limitBytesPerSecond())) {
      lede.append(" and a device limited to ")
          .append(HtmlTables.pretty(Unit.BYTES_PER_SECOND, device.limitBytesPerSecond()));
    }
    page.element(
        "p",
        lede.append(". Started ").append(report.started()).append('.').toString(),
        "class",
        "lede");
    if (!report.valid()) {
      page.element(
          "p",
          "Some figures must not be quoted: their rows are marked, and the reasons stand below"
              + " them.",
          "class",
          "alarm");
    }
    page.open("div", "class", "keys", "role", "group", "aria-label", "Systems");
    for (int i = 0; i < systems.size(); i++) {
      page.open("button", "type", "button", "aria-pressed", "true", "class", Palette.color(i))
          .element("i", "", "class", "chip")
          .text(systems.get(i))
          .close("button");
    }
    page.close("div").close("header");
  }

  private static void workload(Markup page, RunReport report, WorkloadView view) {
    DeviceFacts device = report.machine().device();
    Charts charts = new Charts(view);
    page.open("section");
    if (report.workloads().size() > 1) {
      page.element("h2", view.workload());
    }
    boolean seen = view.seconds().total() > 0;
    if (seen) {
      page.raw(charts.ribbon());
    }
    page.element(
        "h3",
        view.rounds() == 1
            ? "Figures of the whole run"
            : "Figures: median of " + view.rounds() + " rounds, range below");
    page.raw(HtmlTables.latencies(view));
    page.raw(HtmlTables.complaints(view));
    if (seen) {
      view.operations().forEach(op -> page.raw(charts.latency(op)));
      page.raw(charts.rate());
      page.raw(charts.bandwidths(device == null ? Double.NaN : device.limitBytesPerSecond()));
      page.raw(charts.backlog("Debt", Backlog::debt))
          .raw(charts.backlog("Level 0", Backlog::levelZero));
    }
    page.element("h3", "What it cost");
    page.raw(HtmlTables.costs(view));
    page.element("h3", "How the load generator and its checks did");
    page.raw(HtmlTables.generator(view));
    page.close("section");
  }

  private static void footer(Markup page, RunReport report) {
    page.open("section").element("h2", "How to read this");
    page.raw(PageFrame.resource("reading.html"));
    page.element("h2", "Command").element("pre", report.command());
    page.element("h2", "Machine").raw(HtmlTables.machine(report.machine()));
    page.element("h2", "Effective options");
    page.raw(HtmlTables.options(report.systems())).close("section");
  }
}
