package io.silkkv.ops.bench.throughput;

import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.device.SystemTools;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The CPU time of the stages in which one thread serves many calls in turn. The busiest thread of a
 * stage gives its ceiling: the rate of calls at which that thread would need a whole CPU. Times
 * come from thread dumps, because the kernel keeps only 15 characters of a thread's name. For one
 * thread.
 */
final class StageCosts {
  private static final Pattern THREAD =
      Pattern.compile("^\"([^\"]*)\" #(\\d+) .* cpu=([0-9.,]+)ms ", Pattern.MULTILINE);

  /** A thread with less than this share of the busiest one's time counts as idle. */
  private static final double IDLE_SHARE = 0.1;

  enum Stage {
    CLIENT_LOOP("silkkv-client"),
    GATEWAY_SOCKETS("silkkv-resp-socket.*"),
    GATEWAY_LOOP("silkkv-resp-[0-9-]+"),
    CONNECTION_LOOP("silkkv-grpc.*"),
    RAFT_LOOP(".*-raft-net.*"),
    LOG_WORKER(".*SegmentedRaftLogWorker"),
    APPLY(".*StateMachineUpdater");

    private final Pattern names;

    Stage(String names) {
      this.names = Pattern.compile(names);
    }
  }

  record StageThread(Stage stage, long pid, long number) {}

  /** The sums of all rounds of one system and load. */
  private static final class Totals {
    final Map<StageThread, Double> millis = new HashMap<>();
    long calls;
  }

  private final Map<String, Totals> byLoad = new LinkedHashMap<>();

  StageCosts() {}

  /** The program that dumps threads. Refuses a Java runtime that lacks it. */
  static Path jcmd() {
    Path jcmd = Path.of(System.getProperty("java.home", ""), "bin", "jcmd");
    if (!Files.isExecutable(jcmd)) {
      throw ScenarioFile.refused("stages needs " + jcmd + ": set SILKKV_JAVA_HOME to a full JDK");
    }
    return jcmd;
  }

  /** The milliseconds of CPU time that the threads of these JVMs have used so far. */
  static Map<StageThread, Double> read(List<Long> pids) throws InterruptedException {
    Map<StageThread, Double> millis = new HashMap<>();
    for (long pid : pids) {
      millis.putAll(
          parse(
              pid,
              SystemTools.run(List.of(jcmd().toString(), Long.toString(pid), "Thread.print"))));
    }
    return millis;
  }

  static Map<StageThread, Double> parse(long pid, String dump) {
    Map<StageThread, Double> millis = new HashMap<>();
    Matcher thread = THREAD.matcher(dump);
    while (thread.find()) {
      for (Stage stage : Stage.values()) {
        if (stage.names.matcher(thread.group(1)).matches()) {
          millis.put(
              new StageThread(stage, pid, Long.parseLong(thread.group(2))),
              Double.parseDouble(thread.group(3).replace(',', '.')));
        }
      }
    }
    return millis;
  }

  /** Counts a round with this many calls between two readings. */
  void add(
      String load, long calls, Map<StageThread, Double> before, Map<StageThread, Double> after) {
    if (!after.isEmpty()) {
      Totals totals = byLoad.computeIfAbsent(load, first -> new Totals());
      totals.calls += calls;
      after.forEach((thread, millis) ->
          totals.millis.merge(thread, millis - before.getOrDefault(thread, 0.0), Double::sum));
    }
  }

  /** One table for each system and load. */
  Document document() {
    Document document = new Document();
    byLoad.forEach(
        (load, totals) -> document.heading("CPU time per call of " + load).table(table(totals)));
    return document;
  }

  private static Sheet table(Totals totals) {
    Sheet table =
        new Sheet(1, "stage", "busy threads", "all, us", "busiest, us", "ceiling, calls/s");
    for (Stage stage : Stage.values()) {
      List<Double> micros =
          totals.millis.entrySet().stream()
              .filter(thread -> thread.getKey().stage() == stage)
              .map(thread -> 1e3 * thread.getValue() / totals.calls)
              .toList();
      DoubleSummaryStatistics all = micros.stream().mapToDouble(each -> each).summaryStatistics();
      if (all.getSum() > 0) {
        table.row(
            stage.name().toLowerCase(Locale.ROOT).replace('_', ' '),
            Long.toString(
                micros.stream().filter(each -> each >= IDLE_SHARE * all.getMax()).count()),
            String.format(Locale.ROOT, "%.2f", all.getSum()),
            String.format(Locale.ROOT, "%.2f", all.getMax()),
            String.format(Locale.ROOT, "%,.0f", 1e6 / all.getMax()));
      }
    }
    return table;
  }
}
