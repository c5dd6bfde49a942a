package io.silkkv.ops.bench.availability;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Leaders that die or move, and nodes that restart. Limits are in milliseconds. For one thread. */
final class Steps {
  private static final double KILL_MEDIAN_LIMIT = 3_000;
  private static final double KILL_LIMIT = 6_000;
  private static final double TRANSFER_LIMIT = 300;

  /** How long after a transfer is looked for silence. */
  private static final double AFTER_TRANSFER_SECONDS = 1;

  private final Stage stage;
  private final double calmSeconds;
  private final Consumer<String> progress;

  Steps(Stage stage, double calmSeconds, Consumer<String> progress) {
    this.stage = stage;
    this.calmSeconds = calmSeconds;
    this.progress = progress;
  }

  /** SIGKILL to the leader; it comes back before the next one. */
  List<Finding> kills(int count) throws IOException, InterruptedException {
    List<Double> away = new ArrayList<>();
    List<Double> failed = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      stage.pause(calmSeconds);
      String leader = stage.leader();
      Window window = stage.load().open();
      stage.cluster().node(leader).kill();
      // Until there is another leader, and longer: what comes right after it counts, too.
      String next = stage.leader();
      stage.pause(calmSeconds);
      stage.start(leader);
      stage.load().shut(window);
      away.add(window.silenceMillis(stage.now()));
      failed.add((double) window.failed());
      say("kill %d of %d: %s, then %s; no write for %.0f ms", i, count, leader, next, last(away));
    }
    return List.of(
        Finding.median("leader killed", "no write, ms", away, KILL_MEDIAN_LIMIT),
        Finding.most("leader killed", "no write, ms", away, KILL_LIMIT),
        Finding.info("leader killed", "failed calls", failed));
  }

  /** Leadership moves to the next node when it is asked to. */
  List<Finding> transfers(int count) throws InterruptedException {
    List<Double> away = new ArrayList<>();
    List<Double> calls = new ArrayList<>();
    List<Double> failed = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      stage.pause(calmSeconds);
      String leader = stage.leader();
      String next = stage.after(leader);
      Window window = stage.load().open();
      long start = stage.now();
      try {
        stage.admin().transferLeadership(stage.address(leader), Stage.SHARD, next);
      } catch (StatusRuntimeException e) {
        throw new OpsException(
            ExitCode.UNAVAILABLE, leader + " did not hand over to " + next + ": " + e, e);
      }
      calls.add((stage.now() - start) / 1e6);
      stage.pause(AFTER_TRANSFER_SECONDS);
      stage.load().shut(window);
      away.add(window.silenceMillis(stage.now()));
      failed.add((double) window.failed());
      say(
          "transfer %d of %d: %s to %s in %.0f ms; no write for %.0f ms",
          i, count, leader, next, last(calls), last(away));
    }
    return List.of(
        Finding.median("transfer", "no write, ms", away, TRANSFER_LIMIT),
        Finding.mostUnder("transfer", "no write, ms", away, TRANSFER_LIMIT),
        Finding.info("transfer", "call, ms", calls),
        Finding.info("transfer", "failed calls", failed));
  }

  /** Every node stops and starts, one after the other. */
  List<Finding> restarts(int rounds) throws IOException, InterruptedException {
    List<Double> failed = new ArrayList<>();
    List<Double> away = new ArrayList<>();
    List<Double> slowest = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      for (String node : stage.cluster().spec().nodeIds()) {
        stage.pause(calmSeconds);
        boolean leads = stage.leader().equals(node);
        Window window = stage.load().open();
        stage.stop(node);
        stage.start(node);
        stage.load().shut(window);
        failed.add((double) window.failed());
        away.add(window.silenceMillis(stage.now()));
        slowest.add(window.latencyMillis(100));
        say(
            "restart %d of %d: %s%s; %.0f of %d calls failed, the slowest took %.0f ms, no write"
                + " for %.0f ms",
            round,
            rounds,
            node,
            leads ? ", the leader" : "",
            last(failed),
            window.done() + window.failed(),
            last(slowest),
            last(away));
      }
    }
    return List.of(
        Finding.most("rolling restart", "failed calls", failed, 0),
        Finding.info("rolling restart", "slowest call, ms", slowest),
        Finding.info("rolling restart", "no write, ms", away));
  }

  private static double last(List<Double> values) {
    return values.get(values.size() - 1);
  }

  private void say(String format, Object... arguments) {
    progress.accept(String.format(Locale.ROOT, format, arguments));
  }
}
