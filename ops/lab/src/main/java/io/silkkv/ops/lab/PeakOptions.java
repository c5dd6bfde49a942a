package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.Times;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.peaks.PeakPlan;
import io.silkkv.ops.bench.peaks.Peaks;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.VolumeLimits;
import io.silkkv.ops.environment.CloudProfile;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench cluster --workload}. */
final class PeakOptions {
  static final String NEEDS_WORKLOAD = " needs --workload burst or --workload long-peak";

  /** The data of a slice: three shards of the size at which a node splits them. */
  private static final String SLICE_DATA = "768MB";

  /** The size of a slice's volumes, in multiples of that. */
  private static final int SLICE_SPACE = 3;

  /**
   * A tenth of the common volume, and flushes and bursts of about their real size for such shards.
   */
  private static final Map<String, ?> SLICE =
      Map.ofEntries(
          Map.entry("--profile", "cloud"),
          Map.entry("--device-limit", "12800KiB/s"),
          Map.entry("--device-iops", 300L),
          Map.entry("--prefill", SLICE_DATA),
          Map.entry("--shards", List.of(3)),
          Map.entry("--memory", "1GiB"),
          Map.entry("--memtable", "15MiB"),
          Map.entry("--batch", 32),
          Map.entry("--value", 1024),
          Map.entry("--rate", 120.0),
          Map.entry("--climb", 1.5),
          Map.entry("--tail-limit", 250),
          Map.entry("--peak-seconds", 30),
          Map.entry("--valley-seconds", 30),
          Map.entry("--max-rounds", 45));

  /** The rate puts 2.9 MB/s. */
  private static final Map<String, ?> OVERLOAD =
      Map.of("--rate", 178.0, "--peak-seconds", 60, "--valley-seconds", 0, "--max-rounds", 20);

  /** How often Kubernetes compacts the history of its etcd. */
  private static final int SLICE_UPKEEP_SECONDS = 300;

  private static final int MOST_GROUPS = 256;

  private static final int MOST_SECONDS = 3600;
  private static final int MOST_BATCH_BYTES = 1 << 20;
  private static final int MOST_VOLUMES = 16;
  private static final double LEAST_CLIMB = 1.1;
  private static final double MOST_CLIMB = 10;
  private static final double PEAK_TO_VALLEY = 20;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "burst (a round is a peak of 50 s and a valley of 10 s) or long-peak (rounds of 60 s"
              + " without valleys): half puts, half gets, and a limited device in memory per node."
              + " Systems run one after another. Needs root. Changes the defaults to --rate 500,"
              + " --value 16384 and --warm-up-seconds 60. Or slice: the highest steady rate and the highest"
              + " burst of a slice of a real node under --profile cloud; small-slice has a twelfth of its data."
              + " Or overload: that slice at 0.5, 1, 2 and 1.5 times --rate, for --max-rounds"
              + " minutes at the highest and --rounds minutes at the others."
              + " Or eventful, which needs no root: a steady"
              + " load meets --events in turn, with the defaults --rate 500 and --keys 100000.")
  private @Nullable String workload;

  @Option(
      names = "--batch",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Each put writes N scattered keys at once, so that the disk is the limit before the CPU"
              + " is (default ${DEFAULT-VALUE}).")
  private int batch;

  @Option(
      names = "--climb",
      paramLabel = "FACTOR",
      description =
          "After its rounds, each cluster goes on at FACTOR times the rate, until a call fails or"
              + " ten seconds have a p99 above --tail-limit. Then the highest rate below runs"
              + " until its backlog is seen to be level.")
  private @Nullable Double climb;

  @Option(
      names = "--tail-limit",
      paramLabel = "MS",
      converter = Units.Millis.class,
      defaultValue = "100",
      description =
          "The highest p99 of any ten seconds with which a rate is held (default ${DEFAULT-VALUE}).")
  private int tailLimit;

  @Option(
      names = "--compressed-share",
      paramLabel = "X",
      description =
          "With --profile: what a compressor leaves of a value; 1 is random bytes (default 0.5).")
  private double compressedShare = CloudProfile.COMPRESSED_SHARE;

  @Option(
      names = "--device-limit",
      paramLabel = "RATE",
      defaultValue = "40MB/s",
      description =
          "What each node may read and may write under a workload (default ${DEFAULT-VALUE})."
              + " With --profile: both together.")
  private String limit = "";

  @Option(
      names = "--device-iops",
      paramLabel = "N",
      description =
          "Reads per second of each device, and writes (default: no limit)."
              + " With --profile: both together, and 0 is no limit.")
  private long iops;

  @Option(
      names = "--volumes",
      paramLabel = "N",
      defaultValue = "1",
      description = "Devices of each node of SilkKV (default ${DEFAULT-VALUE}).")
  private int volumes;

  @Option(
      names = "--device-size",
      paramLabel = "SIZE",
      description = "Of each node's device (default: by the pre-fill and what is put).")
  private @Nullable String size;

  @Option(
      names = "--prefill",
      paramLabel = "SIZE",
      defaultValue = "640MB",
      description = "Data that a workload reads and overwrites (default ${DEFAULT-VALUE}).")
  private String prefill = "";

  @Option(
      names = "--peak-seconds",
      paramLabel = "S",
      converter = Units.WholeSeconds.class,
      description = "Length of a round's peak.")
  private @Nullable Integer peakSeconds;

  @Option(
      names = "--valley-seconds",
      paramLabel = "S",
      converter = Units.WholeSeconds.class,
      description = "Length of its valley.")
  private @Nullable Integer valleySeconds;

  @Option(
      names = "--valley-rate",
      paramLabel = "N",
      description = "Calls per second of a valley (default: a twentieth of --rate).")
  private @Nullable Double valleyRate;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Memory of each node, page cache included. A node whose heap needs more gets it, and the"
              + " report says how much (default: no limit).")
  private @Nullable String memory;

  @Option(
      names = "--memtable",
      paramLabel = "SIZE",
      defaultValue = "32MiB",
      description =
          "Size of the memtables of SilkKV and RheaKV in peaks. SilkKV's levels keep their defaults"
              + " (default ${DEFAULT-VALUE}). The shards of a slice share it.")
  private String memtable = "";

  @Option(
      names = "--busy-threads",
      paramLabel = "N",
      description = "Threads that spin beside the nodes, to make CPU scarce (default 0).")
  private int busyThreads;

  @Option(
      names = "--max-rounds",
      paramLabel = "N",
      description =
          "Go on after --rounds until three cycles of compaction show a level backlog, up to N"
              + " rounds in a row (default: --rounds).")
  private @Nullable Integer maxRounds;

  @Option(names = "--both-orders", description = "Run the systems once more, in reverse order.")
  private boolean bothOrders;

  boolean isEventful() {
    return "eventful".equals(workload);
  }

  boolean isChosen() {
    return workload != null;
  }

  private boolean isSlice() {
    return "slice".equals(workload) || "small-slice".equals(workload) || isOverload();
  }

  private boolean isOverload() {
    return Peaks.OVERLOAD.equals(workload);
  }

  /** A slice is a set of defaults, so that each of its figures can be changed. */
  void setSliceDefaults(TypedOptions typed) {
    if ("small-slice".equals(workload)) {
      typed.setDefaults(Map.of("--prefill", "64MB", "--shards", List.of(1)));
    }
    if (isOverload()) {
      typed.refuse(
          " does not go with --workload overload",
          "--climb",
          "--valley-seconds",
          "--valley-rate",
          "--tail-limit",
          "--fault");
      typed.setDefaults(OVERLOAD);
    }
    if (isSlice()) {
      typed.setDefaults(SLICE);
      long data =
          Math.max(ByteSize.parse("--prefill", prefill), ByteSize.parse("--prefill", SLICE_DATA));
      typed.setDefaults(Map.of("--device-size", SLICE_SPACE * data + "B"));
    }
  }

  private Peaks peaks(double rate, Times times) {
    boolean burst = isSlice() || Peaks.BURST.equals(workload);
    if (!burst && !"long-peak".equals(workload)) {
      throw Flags.bad(
          "--workload is '"
              + workload
              + "': choose from burst, long-peak, slice, small-slice, overload and eventful");
    }
    Peaks peaks =
        new Peaks(
            isOverload() ? Peaks.OVERLOAD : burst ? Peaks.BURST : "long-peak",
            rate,
            Objects.requireNonNullElse(peakSeconds, burst ? 50 : 60),
            Objects.requireNonNullElse(valleyRate, Math.max(1, rate / PEAK_TO_VALLEY)),
            Objects.requireNonNullElse(valleySeconds, burst ? 10 : 0),
            (int) Math.ceil(times.warmUpSeconds()),
            times.rounds(),
            Objects.requireNonNullElse(maxRounds, times.rounds()),
            Objects.requireNonNullElse(climb, 1.0),
            tailLimit);
    Flags.atLeast("--tail-limit", tailLimit, 1);
    if (climb != null) {
      Flags.within("--climb", climb, LEAST_CLIMB, MOST_CLIMB);
    }
    Flags.within("--max-rounds", peaks.mostRounds(), times.rounds(), ClusterOptions.MOST_ROUNDS);
    Flags.within("--peak-seconds", peaks.peakSeconds(), 1, MOST_SECONDS);
    Flags.within(
        "--valley-seconds",
        peaks.valleySeconds(),
        isSlice() && !isOverload() ? 1 : 0,
        MOST_SECONDS);
    Flags.within("--valley-rate", peaks.valleyRate(), 1, rate);
    return peaks;
  }

  /** The keys of the load, each of which stands for a batch. */
  private int keys(int valueBytes) {
    Flags.atLeast("--value", valueBytes, 1);
    Flags.within("--batch", batch, 1, ClusterLoad.MOST_BATCH_KEYS);
    if ((long) batch * valueBytes > MOST_BATCH_BYTES) {
      throw Flags.bad(
          "--batch " + batch + " of --value " + valueBytes + " is over 1MiB: lower one of them");
    }
    long keys = ByteSize.parse("--prefill", prefill) / valueBytes / batch;
    if (keys < 1 || keys > ClusterOptions.MOST_KEYS) {
      throw Flags.bad(
          "--prefill is "
              + prefill
              + ", but must be 1 to 10,000,000 "
              + (batch == 1 ? "values" : "batches")
              + " of "
              + valueBytes * batch
              + " bytes");
    }
    return (int) keys;
  }

  private Hardware hardware(Peaks peaks) {
    Flags.within("--volumes", volumes, 1, MOST_VOLUMES);
    Flags.within("--busy-threads", busyThreads, 0, Runtime.getRuntime().availableProcessors());
    var devices =
        new Hardware.Devices(
            size == null ? 0 : ByteSize.parse("--device-size", size),
            volumes,
            ControlGroup.rate("--device-limit", limit),
            Flags.atLeast("--device-iops", iops, 0));
    var scale =
        new ClusterSystem.Scale(
            memory == null ? 0 : size("--memory", memory, "512MiB"),
            size("--memtable", memtable, "64KiB"),
            isSlice() ? SLICE_UPKEEP_SECONDS : peaks.peakSeconds() + peaks.valleySeconds(),
            isSlice());
    return new Hardware(devices, null, scale, 0, busyThreads);
  }

  /**
   * @throws OpsException naming the options that do not fit together
   */
  PeakPlan plan(ClusterOptions common, @Nullable CloudProfile cloud) {
    if (common.shards.size() != 1) {
      throw Flags.bad("--shards is " + common.shards + ", but --workload takes one number");
    }
    int shards = common.shards.get(0);
    Flags.within("--shards", shards, 1, MOST_GROUPS);
    Peaks peaks = peaks(common.openRate(), common.times());
    Fault fault = common.fault();
    checkFault(common.systems, peaks, fault);
    if (fault != Fault.NONE && shards > 1) {
      throw Flags.bad("--fault " + fault.optionName() + " watches one shard: leave out --shards");
    }
    if (volumes > 1 && !common.systems.stream().allMatch(SilkVariants::isSilkKv)) {
      throw Flags.bad("--volumes is for SilkKV: leave etcd and rheakv out of --systems");
    }
    var load =
        new ClusterLoad(
            Drive.OPEN_IN_FLIGHT,
            common.valueBytes,
            keys(common.valueBytes),
            1,
            shards,
            0,
            ClusterLoad.Large.NONE,
            batch,
            cloud);
    return new PeakPlan(
        common.systems, common.silk(), peaks, load, hardware(peaks), fault, bothOrders, isSlice());
  }

  /** A profile with the limits and the values of these options. */
  CloudProfile limited(CloudProfile cloud) {
    Flags.within("--compressed-share", compressedShare, 0.01, 1);
    var volume =
        new VolumeLimits(
            cloud.volume().latencyNanos(),
            Flags.atLeast("--device-iops", iops, 0),
            ControlGroup.rate("--device-limit", limit));
    return new CloudProfile(volume, cloud.fileSystem(), compressedShare, cloud.sharedLink());
  }

  private static long size(String option, String text, String least) {
    long bytes = ByteSize.parse(option, text);
    if (bytes < ByteSize.parse(option, least)) {
      throw Flags.bad(option + " is " + text + ", but must be at least " + least);
    }
    return bytes;
  }

  private static void checkFault(List<String> systems, Peaks peaks, Fault fault) {
    String option = "--fault " + fault.optionName();
    if (fault == Fault.NONE) {
      return;
    }
    if (!fault.isReturn()) {
      throw Flags.bad(option + " does not go with --workload: choose catch-up or checkpoint");
    }
    if (!systems.stream().allMatch(SilkVariants::isSilkKv)) {
      throw Flags.bad(
          option + " watches SilkKV's replicas: leave etcd and rheakv out of --systems");
    }
    if (peaks.peakSeconds() < 5) {
      throw Flags.bad(option + " needs at least 5 --peak-seconds");
    }
  }
}
