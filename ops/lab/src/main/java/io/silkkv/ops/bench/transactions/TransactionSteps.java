package io.silkkv.ops.bench.transactions;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The kind of scenario {@code transactions}: puts and commits of two keys, alone and many at a
 * time, on four shards in two groups.
 *
 * @param accounts keys in each shard; the fewer, the more conflicts
 * @param seconds of each step
 */
public record TransactionSteps(int inFlight, int accounts, int seconds) {
  /** One in each shard. */
  static final List<String> PREFIXES = List.of("a/", "b/", "c/", "d/");

  /** The deadline of a call. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String HOME = PREFIXES.get(0);
  private static final String WRONG_SUM = "the accounts add up to ";

  private enum Kind {
    PUT,
    TWO_PUTS,
    TRANSFER
  }

  public static Benchmark<?, ?> read(ScenarioFile file) {
    var steps =
        new TransactionSteps(
            file.count("inflight", 1, 1024),
            file.count("accounts", 1, 100_000_000),
            file.wholeSeconds("seconds", 1));
    var environment =
        OwnClients.environment(
            SilkVariants.read(file),
            List.of("cluster.groups=2"),
            PREFIXES.subList(1, PREFIXES.size()),
            TIMEOUT);
    return Benchmark.of(
        Scenario.of(List.of(SilkVariants.DEFAULTS), environment, steps.round())
            .repeated(file.count("warm-up-rounds", 0, 1000), file.count("rounds", 1, 1000))
            .then(TransactionSteps::audit),
        TransactionSteps::result);
  }

  private List<SystemTurn<OwnClients, Measurement>> round() {
    var writes =
        Stream.of(
            step("put", 1, Kind.PUT, true),
            step("commit within a group", 1, Kind.TWO_PUTS, true),
            step("commit across groups", 1, Kind.TWO_PUTS, false),
            step("puts", inFlight, Kind.PUT, true),
            step("transfers within a group", inFlight, Kind.TRANSFER, true),
            step("transfers across groups", inFlight, Kind.TRANSFER, false));
    return Stream.of(
            writes, new FileSteps(this).round().stream(), new ReadSteps(this).round().stream())
        .flatMap(steps -> steps)
        .toList();
  }

  private SystemTurn<OwnClients, Measurement> step(
      String name, int calls, Kind kind, boolean sameGroup) {
    return (cluster, round) -> {
      AsyncKvClient client = cluster.client(0).async();
      String other = partner(cluster, sameGroup);
      String workload = name + ", " + calls + " in flight";
      return measured(
          cluster,
          workload,
          round,
          Drive.closed(ClusterOp.PUT, calls, seconds),
          (n, value) ->
              switch (kind) {
                case PUT -> client.put(key(n % 2 == 0 ? HOME : other, "v", n >> 1), value);
                case TWO_PUTS ->
                    client.commit(
                        KvBatch.create()
                            .put(key(HOME, "v", n), value)
                            .put(key(other, "v", n), value));
                case TRANSFER ->
                    client.commit(
                        KvBatch.create()
                            .increment(key(n % 2 == 0 ? HOME : other, "n", n >> 1), -1)
                            .increment(key(n % 2 == 0 ? other : HOME, "n", n >> 32), 1));
              });
    };
  }

  static List<Measurement> measured(
      OwnClients cluster, String workload, int round, Drive drive, OwnClients.Calls calls)
      throws InterruptedException {
    return List.of(
        new Measurement(
            SilkVariants.DEFAULTS,
            workload,
            round,
            cluster.drive(workload, drive, calls),
            Map.of(),
            Map.of()));
  }

  /** The prefix of another shard than the first, in its group or not. */
  static String partner(OwnClients cluster, boolean sameGroup) {
    try (AdminClient admin = new AdminClient(cluster.endpoints(), TIMEOUT)) {
      List<Shard> shards = admin.map().shards().shards();
      return IntStream.range(1, PREFIXES.size())
          .filter(i -> shards.get(i).groupId().equals(shards.get(0).groupId()) == sameGroup)
          .mapToObj(PREFIXES::get)
          .findFirst()
          .orElseThrow(() -> new OpsException(ExitCode.FAULT, "the shards are not in two groups"));
    }
  }

  byte[] key(String prefix, String kind, long random) {
    return (prefix + kind + Math.floorMod(random, accounts)).getBytes(StandardCharsets.UTF_8);
  }

  /** Makes all rounds invalid unless the accounts add up to 0. */
  private static void audit(Runner<OwnClients, Measurement> runner)
      throws IOException, InterruptedException {
    KvClient client = runner.system(SilkVariants.DEFAULTS).client(0);
    long sum =
        PREFIXES.stream()
            .flatMap(prefix -> client.stream(ScanOptions.prefix(prefix + "n")))
            .mapToLong(account -> Long.parseLong(account.valueText()))
            .sum();
    runner.amend(round -> round.doubted(sum == 0 ? List.of() : List.of(WRONG_SUM + sum)));
  }

  private static Result result(Bench bench, List<Measurement> rounds) {
    RunReport report = bench.report(0, rounds);
    boolean correct =
        Loads.of(report).failed().value() == 0
            && report.rows().stream()
                .flatMap(row -> row.invalid().stream())
                .noneMatch(reason -> reason.startsWith(WRONG_SUM));
    return new Result(
        new Document().table(table(report)),
        () -> ReportJson.encode(report),
        report.systems(),
        correct);
  }

  /** Each step, and its ratios to the puts before it. */
  private static Sheet table(RunReport report) {
    Sheet sheet =
        new Sheet(
            1,
            "Call",
            "Calls/s",
            "p50, ms",
            "p99, ms",
            "Failed",
            "p50 to a put's",
            "Calls to puts");
    Loads puts = new Loads(List.of());
    for (Row row : report.rows()) {
      Loads own = new Loads(List.of(row));
      puts = row.workload().startsWith("put") ? own : puts;
      sheet.row(
          row.workload(),
          own.rate(),
          own.millis(Metric.P50_US),
          own.millis(Metric.P99_US),
          own.failed(),
          Cell.number(own.statistic(Metric.P50_US) / puts.statistic(Metric.P50_US)),
          Cell.number(own.rate().value() / puts.rate().value()));
    }
    return sheet;
  }
}
