package io.silkkv.ops.why;

import io.silkkv.node.observe.diagnosis.Clients;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.SlowLines;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Table;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Cause;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.Finding;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.TimeSpan;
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

  private static final String TIME = "HH:mm:ss";
  private static final String DATE_AND_TIME = "yyyy-MM-dd " + TIME;

  public String report(WhyReport report) {
    List<String> lines = new ArrayList<>(headline(report));
    for (SlowPeriod period : report.getPeriodsList()) {
      lines.add("");
      describe(period, pattern(report), lines);
    }
    List<String> missing = missing(report, pattern(report));
    if (!missing.isEmpty()) {
      lines.add("");
      lines.addAll(missing);
    }
    List<String> notes = new ArrayList<>();
    if (report.getOmittedPeriods() > 0) {
      notes.add(
          "about "
              + report.getOmittedPeriods()
              + " milder periods are left out; ask for a shorter time");
    }
    if (report.hasFoundedMillis() && report.getFoundedMillis() > report.getFromMillis()) {
      notes.add("the cluster was founded at " + time(pattern(report), report.getFoundedMillis()));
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

  private List<String> headline(WhyReport report) {
    String range =
        " from "
            + time(DATE_AND_TIME, report.getFromMillis())
            + " to "
            + time(pattern(report) + " z", report.getToMillis());
    long outages = report.getPeriodsList().stream().filter(Inquiry::isOutage).count();
    long slow = report.getPeriodsCount() - outages;
    if (outages > 0) {
      return List.of(
          plural(outages, "outage")
              + (slow > 0 ? " and " + plural(slow, "slow period") : "")
              + range
              + ".");
    }
    if (slow > 0) {
      return List.of(plural(slow, "slow period") + range + ".");
    }
    if (report.getUnknownList().stream()
        .anyMatch(each ->
            each.getToMillis() - each.getFromMillis()
                == report.getToMillis() - report.getFromMillis())) {
      return List.of("Nothing is known of the time" + range + ".");
    }
    String calls = plural(report.getCalls(), "call");
    if (!report.getComplete() || report.getAbsencesCount() > 0) {
      return List.of(
          (report.getComplete() ? "Not every node was up" : "The recordings are incomplete")
              + range
              + ".",
          report.getCalls() > 0
              ? "What is recorded (" + calls + ") was not slow, but the rest may have been."
              : "No call is recorded, but there may have been calls, and slow ones.");
    }
    return report.getCalls() > 0
        ? List.of(
            "No slow period among " + calls + range + ".",
            "Nodes do not see time that a call spends in its client, or on the way to them.")
        : List.of("No slow period: the nodes have recorded no call" + range + ".");
  }

  /** A line for each time that the recording of a node, or of all, lacks. */
  public List<String> missing(WhyReport report) {
    return missing(report, DATE_AND_TIME);
  }

  private List<String> missing(WhyReport report, String pattern) {
    List<String> lines = new ArrayList<>();
    for (TimeSpan span : report.getUnknownList()) {
      lines.add(
          span(pattern, span.getFromMillis(), span.getToMillis())
              + "  no recording covers this time");
    }
    for (Absence absence : report.getAbsencesList()) {
      String what =
          switch (absence.getKind()) {
            case DOWN -> " was down";
            case STOPPED -> " was shut down";
            case UNREACHABLE -> " did not answer the other nodes";
            case UNRECORDED, UNRECOGNIZED -> " has no recording";
          };
      lines.add(
          span(pattern, absence.getFromMillis(), absence.getToMillis())
              + "  "
              + absence.getNodeId()
              + what);
    }
    return lines;
  }

  private String pattern(WhyReport report) {
    return isOneDay(report.getFromMillis(), report.getToMillis()) ? TIME : DATE_AND_TIME;
  }

  private boolean isOneDay(long fromMillis, long toMillis) {
    return time("yyyyDDD", fromMillis).equals(time("yyyyDDD", toMillis));
  }

  private String span(String pattern, long fromMillis, long toMillis) {
    return isOneDay(fromMillis, toMillis)
        ? time(pattern, fromMillis) + " to " + time(TIME, toMillis)
        : time(DATE_AND_TIME, fromMillis) + " to " + time(DATE_AND_TIME, toMillis);
  }

  private void describe(SlowPeriod period, String pattern, List<String> lines) {
    lines.add(span(pattern, period.getFromMillis(), period.getToMillis()) + "  " + harm(period));
    for (Finding finding : period.getCausesList()) {
      lines.add(
          "  "
              + title(finding.getCause())
              + (finding.getCause() == Cause.NO_QUORUM ? " without " : " on ")
              + String.join(", ", finding.getNodeIdsList())
              + (period.getCausesCount() > 1 ? " (" + percent(finding.getShare()) + ")" : "")
              + ": "
              + finding.getEvidence());
    }
    if (period.getPauseMillis() > 0) {
      lines.add(
          "  A node stood still for "
              + count(period.getPauseMillis())
              + " ms; calls on their way to it waited unmeasured");
    }
    if (period.getStagesCount() > 0) {
      lines.add("  Stages of the slow calls: " + stages(period.getStagesMap()));
    }
    if (period.getClientsCount() > 0) {
      ClientLoad load = period.getClients(0);
      lines.add(
          String.format(
              Locale.ROOT,
              "  Heaviest client: %s (%s, %,.1f MB)",
              Clients.describe(load),
              plural(load.getCalls(), "call"),
              (double) load.getBytes() / 1e6));
    }
    if (period.getContendedCount() > 0) {
      lines.add("  Contended keys: " + keys(period.getContendedList(), "conflicts"));
    }
    if (period.getBusiestCount() > 0) {
      lines.add("  Busiest keys: " + keys(period.getBusiestList(), "calls"));
    }
  }

  private static String harm(SlowPeriod period) {
    List<String> parts = new ArrayList<>();
    if (period.getSlowCalls() > 0) {
      parts.add(
          count(period.getSlowCalls())
              + " slow, the slowest "
              + count(period.getSlowestMillis())
              + " ms at a node");
    }
    if (period.getRefusedCalls() > 0) {
      parts.add(
          count(period.getRefusedCalls())
              + (parts.isEmpty() ? " refused" : " refused, slow or not"));
    }
    return plural(period.getCalls(), "call")
        + (parts.isEmpty() ? "" : ": " + String.join("; ", parts));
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
      case NO_QUORUM -> "No quorum";
      case OUTAGE -> "Outage";
      case HEAVY_CLIENT -> "Heavy client";
      case REPLICA_LAG -> "Replica lag";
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
        .map(key ->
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

  private static String plural(long number, String noun) {
    return count(number) + " " + noun + (number == 1 ? "" : "s");
  }

  private static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String percent(double share) {
    return Math.round(100 * share) + "%";
  }
}
