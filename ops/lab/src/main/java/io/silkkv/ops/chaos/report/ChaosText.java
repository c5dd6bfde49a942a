package io.silkkv.ops.chaos.report;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.feed.FeedCheck;
import io.silkkv.ops.chaos.load.Judged;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.page.Sheet;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Locale;

/** The verdict for a terminal. */
public final class ChaosText {
  private static final String TRY_MORE = "Run longer, or choose faults with --nemesis.";

  private static final int MAX_FINDINGS = 5;
  private static final int MAX_LINES = 40;

  private ChaosText() {}

  /** One line per nemesis, then the whole, then what was found. */
  public static String of(ChaosResult result) {
    StringBuilder text = new StringBuilder(verdicts(result).text(Integer.MAX_VALUE)).append('\n');
    if (!result.completed().isEmpty()) {
      text.append(result.completed()).append('\n');
    }
    text.append(feed(result.feed())).append(summary(result));
    List<Finding> findings = result.findings();
    for (Finding finding : findings.subList(0, Math.min(MAX_FINDINGS, findings.size()))) {
      text.append("\n").append(finding.check()).append(": ").append(finding.text()).append('\n');
      List<String> lines = finding.details();
      lines
          .subList(0, Math.min(MAX_LINES, lines.size()))
          .forEach(line -> text.append("    ").append(line).append('\n'));
    }
    if (findings.size() > MAX_FINDINGS) {
      text.append("\n... and ").append(findings.size() - MAX_FINDINGS).append(" more\n");
    }
    return text.toString();
  }

  private static String feed(FeedCheck.Statistics feed) {
    return String.format(
        Locale.ROOT,
        "Watchers saw %,d changes of %,d increments and %,d expiring keys; they resumed %,d times,"
            + " and lost their history %d times.%n",
        feed.changes(),
        feed.increments(),
        feed.leases(),
        feed.resumes(),
        feed.lostHistories());
  }

  private static String summary(ChaosResult result) {
    List<Judged> judged = result.judged();
    double worst = result.gaps().stream().mapToDouble(gap -> gap.seconds()).max().orElse(0);
    return String.format(
        Locale.ROOT,
        "seed %d: %,d calls succeeded; checked: %,d operations on registers, %,d increments, %,d"
            + " elements, %,d scans, %d replicas; %,d acknowledged writes; %d undecided; longest time without success %.1f s;"
            + " failed calls %s%n%s%n",
        result.plan().seed(),
        result.done(),
        judged.stream().mapToLong(Judged::operations).sum(),
        judged.stream().mapToLong(Judged::increments).sum(),
        judged.stream().filter(j -> j.number() >= 0).mapToLong(Judged::elements).sum(),
        judged.stream().mapToLong(Judged::scans).sum(),
        result.replicasCompared(),
        judged.stream().mapToLong(Judged::acknowledged).sum(),
        judged.stream().mapToInt(j -> j.undecided().size()).sum(),
        worst,
        result.failures(),
        verdict(result));
  }

  private static String verdict(ChaosResult result) {
    if (!result.findings().isEmpty()) {
      return "VIOLATED: "
          + Plural.of(result.findings().size(), "finding")
          + "; "
          + result.coverage();
    }
    return result.isComplete()
        ? "OK: every promise held; " + result.coverage()
        : "OK so far: no finding, but " + result.coverage() + ". " + TRY_MORE;
  }

  /** One row per nemesis. */
  private static Sheet verdicts(ChaosResult result) {
    Sheet table =
        new Sheet(
            1, "NEMESIS", "STRIKES", "CHECKED", "UNDECIDED", "FINDINGS", "LONGEST GAP", "VERDICT");
    for (ChaosResult.Row row : result.rows()) {
      table.row(
          row.nemesis(),
          row.strikes(),
          String.format(Locale.ROOT, "%,d", row.checked()),
          row.undecided(),
          row.findings(),
          String.format(Locale.ROOT, "%.1f s", row.longestGap()),
          row.verdict());
    }
    return table;
  }
}
