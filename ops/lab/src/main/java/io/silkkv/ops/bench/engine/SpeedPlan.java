package io.silkkv.ops.bench.engine;

import com.google.common.collect.Streams;
import io.silkkv.engine.api.Compression;
import io.silkkv.ops.bench.engine.SpeedRun.Reads;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Statistic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The kind of scenario {@code speed}: SilkKV's engine and RocksDB take turns at single steps, as
 * fast as they answer. Each has one process for the whole run, so both are warm, and what disturbs
 * the machine disturbs both.
 *
 * @param seconds of a turn that reads
 */
public record SpeedPlan(int keys, double seconds, int rounds) {
  private static final String OURS = "silkkv-none";
  private static final String THEIRS = "rocksdb";
  private static final long MIB = 1 << 20;

  /** Filters, indexes and the bookkeeping of blocks come on top of keys and values. */
  private static final double CACHE_FOR_ALL = 1.5;

  private enum Part {
    FILL("new keys in random order, values of 100 B, one thread", Reads.GET, 1),
    CACHED("point reads, all in the block cache, two threads", Reads.GET, 2),
    ABSENT("point reads of keys that do not exist, two threads", Reads.ABSENT, 2),
    SCAN("scans of 100 entries, all in the block cache, two threads", Reads.SCAN, 2),
    DISK("point reads, data of four times the cache, direct I/O, 8 threads", Reads.GET, 8);

    final String text;
    final Reads reads;
    final int threads;

    Part(String text, Reads reads, int threads) {
      this.text = text;
      this.reads = reads;
      this.threads = threads;
    }
  }

  private record Running(String name, SpeedRun.Calls engine, Map<String, String> facts) {}

  private record Rate(Part part, SystemFacts system, double perSecond) {}

  /** The format of {@code --json}. */
  private record Rates(List<Rate> rates) {}

  public static Benchmark<?, ?> read(ScenarioFile file) {
    var plan =
        new SpeedPlan(
            file.count("keys", 10_000, 100_000_000),
            file.seconds("seconds", 0.1),
            file.count("rounds", 1, 100));
    // The first fill pays for compiling.
    SystemTurn<Running, Rate> warmUp = (system, round) -> plan.fill(system, plan.keys / 4);
    List<SystemTurn<Running, Rate>> steps =
        new ArrayList<>(
            Collections.nCopies(plan.rounds, (system, round) -> plan.fill(system, plan.keys)));
    steps.add(plan::mergeAndCache);
    steps.addAll(plan.reads(Part.CACHED, Part.ABSENT, Part.SCAN));
    steps.add((system, round) -> {
      system.engine().open(plan.settings(system.name(), 0.25), false);
      return List.of();
    });
    steps.addAll(plan.reads(Part.DISK));
    return Benchmark.of(
        Scenario.of(List.of(OURS, THEIRS), plan::start, steps).repeated(List.of(warmUp), 1),
        SpeedPlan::result);
  }

  /** With a cache of this share of the data. */
  private EngineSetup settings(String system, double cached) {
    long cache =
        Math.max(MIB, (long) (cached * keys * (SpeedRun.KEY_BYTES + SpeedRun.VALUE_BYTES)));
    return new EngineSetup(
        system, Map.of(EngineSetup.POLICY, "none"), 64 * MIB, cache, Compression.NONE, true, 0);
  }

  private Running start(Testbed testbed, String name) throws IOException, InterruptedException {
    EngineSetup largest = settings(name, CACHE_FOR_ALL);
    SpeedRun.Calls engine =
        testbed
            .worker(
                largest.launch(testbed.bench()), SpeedRun.class, testbed.directory().resolve(name))
            .as(SpeedRun.Calls.class);
    engine.open(largest, true);
    return new Running(name, engine, engine.facts());
  }

  private List<Rate> fill(Running system, int count) throws IOException, InterruptedException {
    system.engine().open(settings(system.name(), 0.5), true);
    return rate(Part.FILL, system, system.engine().fill(count));
  }

  /**
   * Both trees are merged into the last level, each in its own way, so that reads find equal ones.
   */
  private List<Rate> mergeAndCache(Running system, int round)
      throws IOException, InterruptedException {
    system.engine().compact();
    system.engine().open(settings(system.name(), CACHE_FOR_ALL), false);
    system.engine().fillCache(keys);
    return List.of();
  }

  /**
   * The first turn of each part is a warm-up. Each turn draws its own keys, the same for both
   * systems.
   */
  private List<SystemTurn<Running, Rate>> reads(Part... parts) {
    List<SystemTurn<Running, Rate>> steps = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      boolean counts = round > 0;
      for (Part part : parts) {
        long seed = steps.size();
        steps.add((system, first) -> {
          double perSecond = system.engine().read(part.reads, keys, part.threads, seconds, seed);
          return counts ? rate(part, system, perSecond) : List.of();
        });
      }
    }
    return steps;
  }

  private static List<Rate> rate(Part part, Running system, double perSecond) {
    return List.of(new Rate(part, new SystemFacts(system.name(), system.facts()), perSecond));
  }

  private static Result result(Bench bench, List<Rate> rates) {
    Sheet sheet = new Sheet(1, "Step", "SilkKV, calls/s", "RocksDB", "Ratio");
    for (Part part : Part.values()) {
      List<Double> ours = of(rates, part, OURS);
      List<Double> theirs = of(rates, part, THEIRS);
      // A ratio compares neighbours in time.
      Statistic ratio =
          Statistic.median(Streams.zip(ours.stream(), theirs.stream(), (a, b) -> a / b).toList());
      sheet.row(
          part.text,
          Cell.number(Statistic.median(ours).value()),
          Cell.number(Statistic.median(theirs).value()),
          Cell.range(ratio, List.of()));
    }
    return Result.of(
        new Rates(rates),
        new Document().table(sheet),
        rates.stream().map(Rate::system).toList(),
        true);
  }

  private static List<Double> of(List<Rate> rates, Part part, String system) {
    return rates.stream()
        .filter(rate -> rate.part() == part && rate.system().system().equals(system))
        .map(Rate::perSecond)
        .toList();
  }
}
