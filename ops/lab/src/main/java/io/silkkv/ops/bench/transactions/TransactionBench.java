package io.silkkv.ops.bench.transactions;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.ClosedLoop;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.Operation;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.data.Values;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Puts and commits of two keys in turn, alone and many at a time, on four shards in two groups.
 *
 * @param seconds of each phase
 * @param accounts keys in each shard; the fewer, the more conflicts
 * @param settings {@code key=value} of all nodes
 */
public record TransactionBench(
    int inFlight, int accounts, int seconds, int rounds, int warmUpRounds, List<String> settings)
    implements Benchmark {
  /** One in each shard. */
  private static final List<String> PREFIXES = List.of("a/", "b/", "c/", "d/");

  private static final int VALUE_BYTES = 256;
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /**
   * @param baseline the phase of puts that it is compared with
   * @param call makes one call from a random number and a value
   */
  private record Phase(
      String name,
      int inFlight,
      int baseline,
      BiFunction<Long, byte[], CompletableFuture<?>> call) {}

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site()) {
      List<String> all = Stream.concat(Stream.of("cluster.groups=2"), settings.stream()).toList();
      SilkSystem silk =
          new SilkSystem(
              site,
              SilkVariants.DEFAULTS,
              SilkVariants.of(List.of()),
              all,
              PREFIXES.subList(1, PREFIXES.size()));
      site.atEnd("the nodes", silk::close);
      silk.start();
      KvClient client = KvClient.builder().endpoints(silk.endpoints()).deadline(PATIENCE).build();
      site.atEnd("the client", client::close);
      List<Phase> phases = phases(client.async(), map(silk));
      List<List<LoadResult>> counted = new ArrayList<>();
      for (int round = 1 - warmUpRounds; round <= rounds; round++) {
        List<LoadResult> results = new ArrayList<>();
        for (Phase phase : phases) {
          results.add(drive(bench, phase));
        }
        bench.note(
            "%s: %s calls/s",
            round < 1 ? "warm-up" : "round " + round,
            results.stream().map(result -> Math.round(result.rate())).toList());
        if (round >= 1) {
          counted.add(results);
        }
      }
      long sum = sum(client);
      bench.report(null, measurements(phases, counted, sum));
      return verdict(phases, counted, sum);
    }
  }

  private static List<Measurement> measurements(
      List<Phase> phases, List<List<LoadResult>> rounds, long sum) {
    List<String> doubts = sum == 0 ? List.of() : List.of("the accounts add up to " + sum);
    List<Measurement> all = new ArrayList<>();
    for (int round = 0; round < rounds.size(); round++) {
      for (int i = 0; i < phases.size(); i++) {
        all.add(
            new Measurement(
                SilkVariants.DEFAULTS,
                phases.get(i).name() + ", " + phases.get(i).inFlight() + " in flight",
                round + 1,
                rounds.get(round).get(i).doubted(doubts),
                new ProcessFigures(Double.NaN, -1, -1, -1, Double.NaN),
                Map.of(),
                new TreeMap<>(),
                Measurement.Watched.of(new TreeMap<>())));
      }
    }
    return all;
  }

  private static ShardMap map(SilkSystem silk) {
    try (AdminClient admin = new AdminClient(silk.endpoints(), PATIENCE)) {
      return admin.map().shards();
    }
  }

  private List<Phase> phases(AsyncKvClient client, ShardMap map) {
    String home = PREFIXES.get(0);
    String near = partner(map, true);
    String far = partner(map, false);
    Function<String, BiFunction<Long, byte[], CompletableFuture<?>>> twoPuts =
        other ->
            (n, value) ->
                client.commit(
                    KvBatch.create().put(key(home, "v", n), value).put(key(other, "v", n), value));
    Function<String, BiFunction<Long, byte[], CompletableFuture<?>>> transfer =
        other ->
            (n, value) ->
                client.commit(
                    KvBatch.create()
                        .increment(key(n % 2 == 0 ? home : other, "n", n >> 1), -1)
                        .increment(key(n % 2 == 0 ? other : home, "n", n >> 32), 1));
    BiFunction<Long, byte[], CompletableFuture<?>> put =
        (n, value) -> client.put(key(n % 2 == 0 ? home : near, "v", n >> 1), value);
    return List.of(
        new Phase("put", 1, 0, put),
        new Phase("commit within a group", 1, 0, twoPuts.apply(near)),
        new Phase("commit across groups", 1, 0, twoPuts.apply(far)),
        new Phase("puts", inFlight, 3, put),
        new Phase("transfers within a group", inFlight, 3, transfer.apply(near)),
        new Phase("transfers across groups", inFlight, 3, transfer.apply(far)));
  }

  /** The prefix of another shard than the first, in its group or not. */
  private static String partner(ShardMap map, boolean sameGroup) {
    List<Shard> shards = map.shards();
    return IntStream.range(1, PREFIXES.size())
        .filter(i -> shards.get(i).groupId().equals(shards.get(0).groupId()) == sameGroup)
        .mapToObj(PREFIXES::get)
        .findFirst()
        .orElseThrow(() -> new OpsException(ExitCode.FAULT, "the shards are not in two groups"));
  }

  private byte[] key(String prefix, String kind, long random) {
    return (prefix + kind + Math.floorMod(random, accounts)).getBytes(StandardCharsets.UTF_8);
  }

  private LoadResult drive(Bench bench, Phase phase) throws InterruptedException {
    AsyncLoadTarget.Puts target =
        (scattered, value) ->
            phase.call().apply(ByteBuffer.wrap(scattered).getLong(), value).thenAccept(done -> {});
    return new ClosedLoop(bench.console().nanoClock(), LoadLimits.DEFAULT)
        .run(
            seconds,
            Long.MAX_VALUE,
            number -> Operation.put(number, VALUE_BYTES),
            Driver.async(target, phase.inFlight()),
            new Oracle(new KeyFormat.Scattered(), new Values(1, 1), Integer.MAX_VALUE),
            Progress.Listener.none());
  }

  private static long sum(KvClient client) {
    return PREFIXES.stream()
        .flatMap(prefix -> client.stream(ScanOptions.prefix(prefix + "n")))
        .mapToLong(account -> Long.parseLong(account.valueText()))
        .sum();
  }

  private static Verdict verdict(List<Phase> phases, List<List<LoadResult>> rounds, long sum) {
    Table table =
        new Table(
            "median round",
            "in flight",
            "p50 ms",
            "p99 ms",
            "calls/s",
            "p50 / put's",
            "calls / puts");
    ToDoubleFunction<LoadResult> p50 = result -> result.worstMillis(OpFigures::p50);
    for (int i = 0; i < phases.size(); i++) {
      Phase phase = phases.get(i);
      table.row(
          phase.name(),
          phase.inFlight(),
          Unit.digits(median(rounds, i, p50)),
          Unit.digits(median(rounds, i, result -> result.worstMillis(OpFigures::p99))),
          Math.round(median(rounds, i, LoadResult::rate)),
          Unit.digits(median(rounds, i, p50) / median(rounds, phase.baseline(), p50)),
          Unit.digits(
              median(rounds, i, LoadResult::rate)
                  / median(rounds, phase.baseline(), LoadResult::rate)));
    }
    long failed = rounds.stream().flatMap(List::stream).mapToLong(LoadResult::failed).sum();
    return new Verdict(
        table
            + String.format(
                Locale.ROOT,
                "%s failed; the accounts add up to %d%n",
                Plural.of(failed, "call"),
                sum),
        failed == 0 && sum == 0);
  }

  private static double median(
      List<List<LoadResult>> rounds, int phase, ToDoubleFunction<LoadResult> figure) {
    return Figure.median(
            rounds.stream().map(round -> figure.applyAsDouble(round.get(phase))).toList())
        .value();
  }
}
