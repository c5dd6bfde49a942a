package io.silkkv.ops.bench.availability;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.SilkReplicas;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Leaders that die or move, and nodes that restart or return. For one thread. */
final class Steps {
  private static final double KILL_MEDIAN_MILLIS = 3_000;
  private static final double KILL_MILLIS = 6_000;
  private static final double TRANSFER_MILLIS = 300;
  private static final double RETURN_SECONDS = 30;
  private static final double RETURN_P99_RATIO = 2;

  /** Until a load is under way. */
  private static final double LEAD_SECONDS = 0.2;

  /** About as long as a return takes, so that both see as many flushes. */
  private static final double COMPARISON_SECONDS = 10;

  /** What a follower may have got between its last answer and its end. */
  private static final long MARGIN_ENTRIES = 1_000;

  private static final int FIRST_ERRORS = 5;

  private final AvailabilityBench plan;
  private final Bench bench;
  private final SilkSystem silk;
  private final SilkReplicas replicas;
  private final Contestant contestant;
  private final List<String> errors = new ArrayList<>();

  Steps(
      AvailabilityBench plan,
      Bench bench,
      SilkSystem silk,
      SilkReplicas replicas,
      Contestant contestant) {
    this.plan = plan;
    this.bench = bench;
    this.silk = silk;
    this.replicas = replicas;
    this.contestant = contestant;
  }

  /** Leadership moves to the next node when it is asked to. */
  List<Finding> transfers(int count) throws IOException, InterruptedException {
    List<Measurement> rounds = new ArrayList<>();
    List<Double> calls = new ArrayList<>();
    for (int round = 1; round <= count; round++) {
      String leader = calm(round);
      rounds.add(
          during(
              "transfer",
              round,
              () -> {
                long start = bench.nanos();
                replicas.transferLeadership(leader, replicas.after(leader));
                calls.add(1e3 * bench.secondsSince(start));
                Settling.pause(1);
              }));
    }
    return List.of(
        Finding.median("transfer", "no write, ms", silence(rounds), TRANSFER_MILLIS),
        Finding.mostUnder("transfer", "no write, ms", silence(rounds), TRANSFER_MILLIS),
        Finding.info("transfer", "call, ms", calls),
        Finding.info("transfer", "failed calls", failed(rounds)));
  }

  /** SIGKILL to the leader; it comes back before the next one. */
  List<Finding> kills(int count) throws IOException, InterruptedException {
    List<Measurement> rounds = new ArrayList<>();
    for (int round = 1; round <= count; round++) {
      String leader = calm(round);
      rounds.add(
          during(
              "kill",
              round,
              () -> {
                silk.cluster().node(leader).kill();
                // Until there is another leader, and longer: what comes right after it counts, too.
                String unused = replicas.leader();
                Settling.pause(plan.calmSeconds());
                silk.start(leader);
              }));
    }
    return List.of(
        Finding.median("leader killed", "no write, ms", silence(rounds), KILL_MEDIAN_MILLIS),
        Finding.most("leader killed", "no write, ms", silence(rounds), KILL_MILLIS),
        Finding.info("leader killed", "failed calls", failed(rounds)));
  }

  /** Every node stops and starts, one after the other. */
  List<Finding> restarts(int count) throws IOException, InterruptedException {
    List<Measurement> rounds = new ArrayList<>();
    for (int round = 1; round <= count; round++) {
      for (String node : silk.cluster().spec().nodeIds()) {
        String unused = calm(round);
        rounds.add(
            during(
                "restart of " + node,
                round,
                () -> {
                  silk.stop(node);
                  silk.start(node);
                }));
      }
    }
    return List.of(
        Finding.most("rolling restart", "failed calls", failed(rounds), 0),
        Finding.info("rolling restart", "slowest call, ms", millis(rounds, OpFigures::max)),
        Finding.info("rolling restart", "no write, ms", silence(rounds)));
  }

  /** A follower is killed, stays away until the log begins after what it has, and comes back. */
  List<Finding> returns(int count) throws IOException, InterruptedException {
    List<Measurement> before = new ArrayList<>();
    List<Measurement> away = new ArrayList<>();
    List<Measurement> back = new ArrayList<>();
    for (int round = 1; round <= count; round++) {
      String node = replicas.after(calm(round));
      before.add(contestant.drive("before a return", round, plan.puts(COMPARISON_SECONDS)));
      away.add(
          during(
              "absence",
              round,
              () -> {
                long applied = replicas.replicaOn(node).getAppliedIndex();
                silk.cluster().node(node).kill();
                replicas.awaitLogStart(applied + MARGIN_ENTRIES);
              }));
      back.add(during("return", round, () -> silk.start(node)));
      if (replicas.replicaOn(node).getInstalledCheckpoints() == 0) {
        throw new OpsException(
            ExitCode.FAULT, node + " came back without a checkpoint: nothing was measured");
      }
    }
    List<Double> without = millis(before, OpFigures::p99);
    List<Double> with = millis(back, OpFigures::p99);
    List<Double> ratios =
        IntStream.range(0, count).mapToObj(i -> with.get(i) / without.get(i)).toList();
    List<Double> seconds =
        back.stream().map(round -> round.load().seconds() - LEAD_SECONDS).toList();
    return List.of(
        Finding.most("return", "until caught up, s", seconds, RETURN_SECONDS),
        Finding.median("return", "p99 during / before", ratios, RETURN_P99_RATIO),
        Finding.info("return", "p99 before, ms", without),
        Finding.info("return", "p99 while away, ms", millis(away, OpFigures::p99)),
        Finding.info("return", "p99 during, ms", with));
  }

  /** What the first calls that failed said. */
  List<String> firstErrors() {
    return errors.stream().limit(FIRST_ERRORS).toList();
  }

  /** Returns the leader after the load between two events. */
  private String calm(int round) throws IOException, InterruptedException {
    errors.addAll(
        contestant.drive("calm", round, plan.puts(plan.calmSeconds())).load().firstErrors());
    return replicas.leader();
  }

  private Measurement during(String event, int round, Bench.Action action)
      throws IOException, InterruptedException {
    Measurement measured =
        contestant.drive(
            event,
            round,
            plan.puts(LEAD_SECONDS),
            () -> {
              Settling.pause(LEAD_SECONDS);
              contestant.noteFault();
              action.run();
            });
    errors.addAll(measured.load().firstErrors());
    bench.note(
        "  no write for %.0f ms, %s failed",
        measured.figures().get(Metric.UNAVAILABLE_MS), Plural.of(measured.load().failed(), "call"));
    return measured;
  }

  private static List<Double> silence(List<Measurement> rounds) {
    return rounds.stream()
        .map(round -> round.figures().getOrDefault(Metric.UNAVAILABLE_MS, Double.NaN))
        .toList();
  }

  private static List<Double> failed(List<Measurement> rounds) {
    return rounds.stream().map(round -> (double) round.load().failed()).toList();
  }

  private static List<Double> millis(List<Measurement> rounds, ToLongFunction<OpFigures> latency) {
    return rounds.stream().map(round -> round.load().worstMillis(latency)).toList();
  }
}
