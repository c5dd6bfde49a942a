package io.silkkv.node.api;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.admin.NodeMetrics.Distribution;
import io.silkkv.node.admission.Foreground;
import io.silkkv.node.admission.Overload;
import io.silkkv.node.admission.Shed;
import io.silkkv.node.latency.LatencyHistogram;
import io.silkkv.node.latency.SlowLog;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.rpc.BackgroundCalls;
import io.silkkv.node.rpc.call.CallKind;
import io.silkkv.node.rpc.count.CallCounters;
import io.silkkv.node.rpc.count.CallWaits;
import io.silkkv.node.transaction.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The metrics that tell how long calls took, and where they waited. */
final class CallMeters {
  private CallMeters() {}

  static void add(NodeMetrics metrics, CallCounters counters) {
    metrics.histogram(
        "silkkv_call_seconds",
        "Times of calls from their arrival to their answer",
        LatencyHistogram.boundsSeconds(),
        () ->
            counters.latencies().entrySet().stream()
                .map(each -> distribution(Map.of("class", each.getKey().label()), each.getValue()))
                .toList());
    metrics.histogram(
        "silkkv_call_wait_seconds",
        "Times that calls spent in a stage",
        LatencyHistogram.boundsSeconds(),
        () -> byStage(counters.waits()));
    SlowLog slowLog = counters.waits().slowLog();
    metrics.counter(
        "silkkv.calls.slow", "Calls that took requests.slow-millis or longer", slowLog::calls);
    metrics.counter(
        "silkkv.calls.slow.dropped", "Slow calls without a line in the slow log", slowLog::dropped);
  }

  static void add(NodeMetrics metrics, Overload overload) {
    metrics.gauge(
        "silkkv.node.overloaded",
        "1 while many of the node's calls wait long or are shed",
        () -> overload.isOverloaded() ? 1 : 0);
    for (Shed reason : Shed.values()) {
      FunctionCounter.builder("silkkv.calls.shed", overload, each -> each.shed(reason))
          .description("Calls that were dropped or refused to protect the node, by reason")
          .tag("reason", reason.label())
          .register(metrics.registry());
    }
  }

  static void add(NodeMetrics metrics, BackgroundCalls background) {
    Foreground foreground = background.foreground();
    metrics.counter(
        "silkkv.background.calls", "Background calls that came", foreground::backgroundCalls);
    metrics.gauge(
        "silkkv.background.held",
        "Background calls that wait for their turn",
        background::heldCalls);
    FunctionCounter.builder(
            "silkkv.background.wait.seconds", background, BackgroundCalls::heldSeconds)
        .description("Time that background calls waited for their turns")
        .register(metrics.registry());
    Gauge.builder("silkkv.background.pressure", foreground::pressure)
        .description("Above 0 while background calls give way")
        .register(metrics.registry());
  }

  static void add(NodeMetrics metrics, Transactions transactions) {
    Transactions.Counts counts = transactions.counts();
    metrics.counter(
        "silkkv.transactions.committed",
        "Commits across shards that this node coordinated",
        counts.commits()::sum);
    metrics.counter(
        "silkkv.transactions.conflicts",
        "Parts of transactions that met a lock, and caused another attempt",
        counts.conflicts()::sum);
    metrics.counter(
        "silkkv.transactions.finished",
        "Transactions whose locks lingered until this node ended them",
        counts.finished()::sum);
    metrics.gauge(
        "silkkv.transactions.locked.keys",
        "Keys that are locked in the shards that this node leads",
        transactions::lockedKeys);
    metrics.gauge(
        "silkkv.transactions.oldest.lock.seconds",
        "Age of the oldest lock of a transaction in the shards that this node leads",
        () -> transactions.report().oldest().toSeconds());
  }

  /** Most pairs of kind and stage never occur, and each would be 34 series. */
  private static List<Distribution> byStage(CallWaits waits) {
    List<Distribution> seen = new ArrayList<>();
    for (CallKind kind : CallKind.values()) {
      for (Stage stage : Stage.ALL) {
        LatencyHistogram times = waits.histogram(kind, stage);
        if (times.sumSeconds() > 0) {
          seen.add(distribution(Map.of("class", kind.label(), "stage", stage.label()), times));
        }
      }
    }
    return seen;
  }

  private static Distribution distribution(Map<String, String> labels, LatencyHistogram times) {
    return new Distribution(labels, times.counts(), times.sumSeconds());
  }
}
