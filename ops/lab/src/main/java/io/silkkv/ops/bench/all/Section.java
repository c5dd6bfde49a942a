package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.capacity.Goodput;
import io.silkkv.ops.bench.engine.SpeedReport;
import io.silkkv.ops.bench.engine.SpeedStep;
import io.silkkv.ops.bench.eventful.EventfulResult;
import io.silkkv.ops.bench.features.FeatureTimes;
import io.silkkv.ops.bench.peaks.OverloadCurve;
import io.silkkv.ops.bench.peaks.PeakTable;
import io.silkkv.ops.bench.peaks.SliceRates;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.transactions.TransactionSteps;
import io.silkkv.ops.page.Document;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The parts of docs/benchmarks.md, the most important first. */
public enum Section {
  SLICE(90, "cluster --workload slice --systems silkkv,silkkv-none", SliceRates::document),
  SLICE_PEERS(
      75, "cluster --workload slice --systems rheakv,etcd --device-size 4GB", SliceRates::tables),
  OVERLOAD(70, "cluster --workload overload --systems silkkv,silkkv-none", "overload.svg"),
  OVERLOAD_PEERS(
      70,
      "cluster --workload overload --systems rheakv,etcd --device-size 5GB",
      "overload-peers.svg"),
  SMALL_SLICE(40, "cluster --workload small-slice --systems silkkv,etcd", SliceRates::tables),
  EVENTFUL(
      22,
      "cluster --workload eventful --systems silkkv,etcd --rounds 1 --repeats 3 --keys 40000 --bulk 128MiB"
          + " --rate 200 --seconds 5 --warm-up-seconds 30",
      "--events transfer,kill --repeats 1 --reruns 0 --keys 1000 --seconds 1 --warm-up-seconds 2",
      file -> Results.read(file, EventfulResult.class).sideBySide()),
  FAULTS(
      12,
      "cluster --workload eventful --events faults --systems silkkv,etcd --rounds 1 --reruns 0"
          + " --rate 200 --keys 2000 --seconds 10 --warm-up-seconds 30",
      "--events stalled-disk --rate 50 --keys 100 --warm-up-seconds 2",
      file -> Results.read(file, EventfulResult.class).faults()),
  PEAKS(
      12,
      "cluster --workload burst --systems silkkv,etcd,etcd-uncompacted --rate 500 --value 16384"
          + " --device-limit 40MB/s --prefill 480MB --peak-seconds 25 --valley-seconds 5 --rounds 3"
          + " --warm-up-seconds 60",
      "--prefill 8MB --rate 100 --peak-seconds 2 --valley-seconds 1 --rounds 1 --warm-up-seconds 2",
      file -> loads(file).tails()),
  ORDERS(
      10,
      "cluster --workload burst --systems silkkv,silkkv-none --both-orders"
          + " --rate 500 --value 16384 --device-limit 40MB/s --prefill 480MB --peak-seconds 15"
          + " --valley-seconds 5 --rounds 3 --warm-up-seconds 30 --busy-threads 1",
      "--prefill 8MB --rate 100 --peak-seconds 5 --valley-seconds 1 --rounds 1 --warm-up-seconds 2",
      file -> PeakTable.of(ReportJson.read(file))),
  THROUGHPUT(
      18,
      "cluster --systems silkkv,silkkv-none,silkkv-tls,silkkv-resp,rheakv,etcd,redis --op put,get"
          + " --inflight 1,64 --keys 2000 --seconds 2 --rounds 5 --warm-up-seconds 45",
      "--keys 100 --seconds 1 --rounds 1 --warm-up-seconds 0",
      file -> loads(file).throughput()),
  CAPACITY(
      4,
      "cluster --capacity --systems silkkv --value 1024 --keys 10000 --seconds 5"
          + " --warm-up-seconds 16 --overload-cpu 50",
      "--keys 100 --seconds 1 --warm-up-seconds 0",
      file -> Goodput.of(ReportJson.read(file))),
  ENGINE(
      6,
      "engine --workload burst --systems silkkv-silk,rocksdb-auto,rocksdb --rate 16000"
          + " --device-limit 200MB/s --prefill 2GB --memtable 32MiB --seconds 60 --warm-up-seconds 15"
          + " --drain-seconds 0",
      "--rate 2000 --prefill 8MB --seconds 2 --warm-up-seconds 0",
      file ->
          loads(file)
              .tails()
              .plot(
                  loads(file)
                      .tailPlot(
                          "engine-tails.svg", "The engine alone, in peaks on a limited disk"))),
  TRANSACTIONS(
      2,
      "transactions --seconds 2 --rounds 3 --warm-up-rounds 4",
      "--seconds 1 --rounds 1 --warm-up-rounds 0",
      file -> new Document().table(TransactionSteps.table(ReportJson.read(file)))),
  FEATURES(
      11,
      "features --sizes 1,10 --rounds 3",
      "--sizes 0.02 --rounds 1 --seconds 0",
      file -> Results.read(file, FeatureTimes.class).document()),
  SPEED(
      2,
      "speed --only fill-100,read-cached,read-absent,scan,read-disk --keys 1000000 --seconds 1",
      "--keys 10000 --seconds 0.1 --rounds 1",
      file ->
          new Document()
              .table(Results.read(file, SpeedReport.class).table(SpeedStep::text).firstColumns(4)));

  private final int minutes;
  private final String command;
  private final String trial;

  @SuppressWarnings("ImmutableEnumChecker") // Without state.
  private final Function<Path, Document> table;

  /**
   * @param minutes that it takes on two CPUs
   * @param command after {@code silkkv bench}
   * @param trial the options that make it tiny, each with a value
   * @param table what the manual shows of the file that {@code --json} writes
   */
  Section(int minutes, String command, String trial, Function<Path, Document> table) {
    this.minutes = minutes;
    this.command = command;
    this.trial = trial;
    this.table = table;
  }

  /** A section that searches the highest rates of a slice. */
  Section(int minutes, String command, Function<SliceRates, Document> shown) {
    this(
        minutes,
        command,
        "--prefill 8MB --climb 10 --peak-seconds 2 --valley-seconds 1 --rounds 1 --max-rounds 1"
            + " --warm-up-seconds 2",
        file -> shown.apply(rates(file)));
  }

  /** A section that overloads a slice, with the file of its plot. */
  Section(int minutes, String command, String plot) {
    this(
        minutes,
        command,
        "--prefill 8MB --peak-seconds 2 --rounds 1 --max-rounds 1 --warm-up-seconds 2",
        file -> OverloadCurve.of(ReportJson.read(file), plot));
  }

  /** Its name on the command line, in the pages' markers and among the results. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** An estimate for two CPUs, without reruns. */
  public int minutes() {
    return minutes;
  }

  boolean needsRoot() {
    return this == FAULTS || command.contains("--device-limit") || needsCloudVolumes();
  }

  boolean needsCloudVolumes() {
    return command.contains("slice") || command.contains("--workload overload");
  }

  /** What follows {@code silkkv bench}. */
  public List<String> words(boolean tiny) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    List<String> changes = tiny ? List.of(trial.split(" ")) : List.of();
    for (int i = 0; i < changes.size(); i += 2) {
      int at = words.indexOf(changes.get(i));
      if (at < 0) {
        words.addAll(changes.subList(i, i + 2));
      } else {
        words.set(at + 1, changes.get(i + 1));
      }
    }
    return words;
  }

  static SliceRates rates(Path report) {
    return SliceRates.of(ReportJson.read(report));
  }

  static Loads loads(Path report) {
    return Loads.of(ReportJson.read(report));
  }

  Document document(Path report) {
    return table.apply(report);
  }
}
