package io.silkkv.ops.why;

import io.silkkv.node.diagnosis.SlowLines;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Table;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Reports and slow calls for people, with times in one zone. */
public record WhyText(ZoneId zone) {
  /** A stage with a smaller share of the slow calls' time is left out. */
  private static final double NOTABLE_SHARE = 0.05;

  public String report(WhyReport report) {
    List<String> lines = new ArrayList<>();
    String range =
        " from "
            + time("yyyy-MM-dd HH:mm:ss", report.getFromMillis())
            + " to "
            + time(pattern(report) + " z", report.getToMillis());
    int periods = report.getPeriodsCount();
    if (periods > 0) {
      lines.add(periods + (periods == 1 ? " slow period" : " slow periods") + range + ".");
    } else if (report.getCalls() > 0) {
      lines.add("No slow period among " + count(report.getCalls()) + " calls" + range + ".");
      lines.add("Nodes do not see time that a call spends in its client, or on the way to them.");
    } else {
      lines.add("No slow period: the nodes have recorded no call" + range + ".");
    }
    for (SlowPeriod period : report.getPeriodsList()) {
      lines.add("");
      describe(period, pattern(report), lines);
    }
    List<String> notes = new ArrayList<>();
    if (report.getOmittedPeriods() > 0) {
      notes.add(
          "about "
              + report.getOmittedPeriods()
              + " milder periods are left out; ask for a shorter time");
    }
    notes.addAll(report.getNotesList());
    if (!report.getKeysShown()) {
      notes.add("keys are shown only to the role admin");
    }
    if (report.getBusiestCount() > 0 || !notes.isEmpty()) {
      lines.add("");
    }
    if (report.getBusiestCount() > 0) {
      lines.add("Busiest keys of the whole time: " + keys(report.getBusiestList(), "calls"));
    }
    notes.forEach(note -> lines.add("Note: " + note + "."));
    return lines.stream()
        .map(line -> ByteText.printable(line) + "\n")
        .collect(Collectors.joining());
  }

  private String pattern(WhyReport report) {
    return time("yyyyDDD", report.getFromMillis()).equals(time("yyyyDDD", report.getToMillis()))
        ? "HH:mm:ss"
        : "yyyy-MM-dd HH:mm:ss";
  }

  private void describe(SlowPeriod period, String pattern, List<String> lines) {
    lines.add(
        time(pattern, period.getFromMillis())
            + " to "
            + time("HH:mm:ss", period.getToMillis())
            + "  "
            + harm(period));
    for (Finding finding : period.getCausesList()) {
      lines.add(
          "  "
              + title(finding.getCause())
              + " on "
              + finding.getNodeId()
              + (period.getCausesCount() > 1 ? " (" + percent(finding.getShare()) + ")" : "")
              + ": "
              + finding.getEvidence());
    }
    if (period.getStagesCount() > 0) {
      lines.add("  Stages of the slow calls: " + stages(period.getStagesMap()));
    }
    if (period.getContendedCount() > 0) {
      lines.add("  Contended keys: " + keys(period.getContendedList(), "conflicts"));
    }
    if (period.getBusiestCount() > 0) {
      lines.add("  Busiest keys: " + keys(period.getBusiestList(), "calls"));
    }
  }

  private static String harm(SlowPeriod period) {
    List<String> parts = new ArrayList<>(List.of(count(period.getCalls()) + " calls"));
    if (period.getSlowCalls() > 0) {
      parts.add(count(period.getSlowCalls()) + " slow");
      parts.add("the slowest " + count(period.getSlowestMillis()) + " ms");
    }
    if (period.getRefusedCalls() > 0) {
      parts.add(count(period.getRefusedCalls()) + " refused");
    }
    return String.join(", ", parts);
  }

  private static String title(Cause cause) {
    return switch (cause) {
      case SLOW_DISK -> "Slow disk";
      case COMPACTION -> "Compaction or a write stall";
      case LACK_OF_CPU -> "Lack of CPU";
      case GARBAGE_COLLECTION -> "Garbage collection";
      case COLD_START -> "Cold start";
      case NETWORK -> "Network";
      case LEADER_CHANGE -> "Leader change";
      case SPLIT_OR_MOVE -> "Split or move";
      case HOT_KEY -> "Hot key";
      case OVERLOAD -> "Overload";
      case UNDECIDED, UNRECOGNIZED -> "Undecided";
    };
  }

  private static String stages(Map<String, Float> shares) {
    return shares.entrySet().stream()
        .filter(stage -> stage.getValue() >= NOTABLE_SHARE)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(stage -> stage.getKey() + " " + percent(stage.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String keys(List<HotKey> keys, String unit) {
    return keys.stream()
        .map(
            key ->
                (key.getKey().isEmpty() ? "not shown" : '"' + key.getKey() + '"')
                    + " ("
                    + count(key.getCount())
                    + " "
                    + unit
                    + ")")
        .collect(Collectors.joining(", "));
  }

  /** A table of slow calls. */
  public String calls(List<SlowCallLine> calls) {
    Table table =
        new Table(
            "TIME", "NODE", "SHARD", "CALL", "MS", "MOSTLY", "OUTCOME", "CLIENT", "TRACE", "KEY");
    for (SlowCallLine call : calls) {
      Map<String, String> fields = SlowLines.fields(ByteText.printable(call.getLine()));
      String mostly =
          SlowLines.stages(call.getLine()).entrySet().stream()
              .max(Map.Entry.comparingByValue())
              .map(Map.Entry::getKey)
              .orElse("-");
      table.row(
          time("yyyy-MM-dd HH:mm:ss.SSS", call.getUnixMillis()),
          ByteText.printable(call.getNodeId()),
          fields.getOrDefault("shard", "-"),
          fields.getOrDefault("call", "-"),
          call.getTotalMicros() / 1000,
          mostly,
          fields.getOrDefault("outcome", "-"),
          (fields.containsKey("user") ? fields.get("user") + "@" : "")
              + fields.getOrDefault("client", "-"),
          fields.getOrDefault("trace", "-"),
          fields.getOrDefault("key", "-"));
    }
    return table.toString();
  }

  private String time(String pattern, long millis) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT)
        .format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  private static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String percent(double share) {
    return Math.round(100 * share) + "%";
  }
}
