package io.silkkv.ops.why;

import com.google.common.base.Strings;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.silkkv.node.observe.diagnosis.SlowLines;
import io.silkkv.v1.Absence;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.Finding;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reports and slow calls as JSON documents, with times in UTC. */
public final class WhyJson {
  private WhyJson() {}

  public static String report(WhyReport report) {
    JsonObject root = between(report.getFromMillis(), report.getToMillis());
    root.addProperty("calls", report.getCalls());
    JsonArray periods = new JsonArray();
    report.getPeriodsList().forEach(period -> periods.add(period(period)));
    root.add("periods", periods);
    root.addProperty("omittedPeriods", report.getOmittedPeriods());
    root.add("busiestKeys", keys(report.getBusiestList(), "calls"));
    addCoverage(root, report);
    return text(root, report.getNotesList());
  }

  private static void addCoverage(JsonObject root, WhyReport report) {
    root.addProperty("complete", report.getComplete());
    JsonArray unknown = new JsonArray();
    report
        .getUnknownList()
        .forEach(span -> unknown.add(between(span.getFromMillis(), span.getToMillis())));
    root.add("unknown", unknown);
    JsonArray absences = new JsonArray();
    for (Absence absence : report.getAbsencesList()) {
      JsonObject item = between(absence.getFromMillis(), absence.getToMillis());
      item.addProperty("node", absence.getNodeId());
      item.addProperty("kind", absence.getKind().name().toLowerCase(Locale.ROOT));
      absences.add(item);
    }
    root.add("absences", absences);
  }

  private static JsonArray clients(List<ClientLoad> loads) {
    JsonArray items = new JsonArray();
    for (ClientLoad load : loads) {
      JsonObject item = new JsonObject();
      item.addProperty("user", Strings.emptyToNull(load.getUser()));
      item.addProperty("client", Strings.emptyToNull(load.getClient()));
      item.addProperty("kind", load.getKind());
      item.addProperty("prefix", Strings.emptyToNull(load.getPrefix()));
      item.addProperty("calls", load.getCalls());
      item.addProperty("bytes", load.getBytes());
      items.add(item);
    }
    return items;
  }

  private static JsonObject period(SlowPeriod period) {
    JsonObject item = between(period.getFromMillis(), period.getToMillis());
    item.addProperty("calls", period.getCalls());
    item.addProperty("slowCalls", period.getSlowCalls());
    item.addProperty("refusedCalls", period.getRefusedCalls());
    item.addProperty("slowestMillis", period.getSlowestMillis());
    item.addProperty("pauseMillis", period.getPauseMillis());
    JsonArray causes = new JsonArray();
    for (Finding finding : period.getCausesList()) {
      JsonObject cause = new JsonObject();
      cause.addProperty("cause", finding.getCause().name().toLowerCase(Locale.ROOT));
      cause.addProperty("node", finding.getNodeId());
      JsonArray nodes = new JsonArray();
      finding.getNodeIdsList().forEach(nodes::add);
      cause.add("nodes", nodes);
      cause.addProperty("share", finding.getShare());
      cause.addProperty("evidence", finding.getEvidence());
      causes.add(cause);
    }
    item.add("causes", causes);
    item.add("stageShares", numbers(period.getStagesMap()));
    item.add("heaviestClients", clients(period.getClientsList()));
    item.add("busiestKeys", keys(period.getBusiestList(), "calls"));
    item.add("contendedKeys", keys(period.getContendedList(), "conflicts"));
    return item;
  }

  private static JsonArray keys(List<HotKey> keys, String unit) {
    JsonArray items = new JsonArray();
    for (HotKey key : keys) {
      JsonObject item = new JsonObject();
      if (!key.getKey().isEmpty()) {
        item.addProperty("key", key.getKey());
      }
      item.addProperty(unit, key.getCount());
      items.add(item);
    }
    return items;
  }

  public static String calls(
      TimeRange range, List<SlowCallLine> calls, WhyReport coverage, List<String> notes) {
    JsonObject root = between(range.fromMillis(), range.toMillis());
    JsonArray items = new JsonArray();
    for (SlowCallLine call : calls) {
      JsonObject item = new JsonObject();
      item.addProperty("time", Instant.ofEpochMilli(call.getUnixMillis()).toString());
      item.addProperty("node", call.getNodeId());
      Map<String, String> fields = SlowLines.fields(call.getLine());
      for (String name : List.of("shard", "call", "client", "user", "trace", "key", "outcome")) {
        item.addProperty(name, fields.get(name));
      }
      item.addProperty("millis", (double) call.getTotalMicros() / 1e3);
      item.add("stageMillis", numbers(SlowLines.stages(call.getLine())));
      items.add(item);
    }
    root.add("calls", items);
    addCoverage(root, coverage);
    return text(root, notes);
  }

  private static JsonObject between(long fromMillis, long toMillis) {
    JsonObject item = new JsonObject();
    item.addProperty("from", Instant.ofEpochMilli(fromMillis).toString());
    item.addProperty("to", Instant.ofEpochMilli(toMillis).toString());
    return item;
  }

  private static JsonObject numbers(Map<String, ? extends Number> numbers) {
    JsonObject item = new JsonObject();
    new TreeMap<String, Number>(numbers).forEach(item::addProperty);
    return item;
  }

  private static String text(JsonObject root, List<String> notes) {
    JsonArray items = new JsonArray();
    notes.forEach(items::add);
    root.add("notes", items);
    return new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(root) + "\n";
  }
}
