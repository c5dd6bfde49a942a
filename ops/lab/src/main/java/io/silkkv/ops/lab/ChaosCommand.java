package io.silkkv.ops.lab;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.chaos.backup.BackupCheck;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.cluster.DockerCluster;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.chaos.load.ColdKeys;
import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strikes;
import io.silkkv.ops.chaos.range.RangeCheck;
import io.silkkv.ops.chaos.report.ChaosText;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.ChaosRun;
import io.silkkv.ops.chaos.txn.Bank;
import io.silkkv.ops.chaos.txn.TransactionCheck;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Does harm to a cluster of its own while checking that every promise holds. */
@Command(
    name = "chaos",
    description =
        "Faults against a cluster of its own, under load, with checkers. See .github/chaos.md.",
    mixinStandardHelpOptions = true)
final class ChaosCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 23_800;
  private static final int PORTS = 60;

  private static final long DISK_BYTES = 1L << 30;

  /** How long an interrupted run may take to judge what happened so far. */
  private static final Duration JUDGE_LIMIT = Duration.ofMinutes(5);

  private static final int MAX_MINUTES = 7 * 24 * 60;
  private static final Duration LONGEST_HOLD = Duration.ofSeconds(10);

  /** Faults that leave processes alive, so that a soak can watch them grow. */
  private static final List<String> GENTLE =
      List.of("pause", "transfers", "flushes", "delay", "resets", "partition-minority");

  /** The load's shards grow and shrink across these limits all the time. */
  private static final List<String> EAGER_PLANNER =
      List.of(
          "placement.split-bytes=256KiB",
          "placement.split-load=200",
          "placement.dead-after-millis=8s",
          "placement.window-millis=2s",
          "placement.rest-millis=3s",
          "placement.merge-after-millis=10s",
          "placement.max-shards=24");

  private static final Map<String, ChaosPlan.Order> ORDERS =
      Map.of(
          "random", ChaosPlan.Order.RANDOM,
          "turns", ChaosPlan.Order.TURNS,
          "together", ChaosPlan.Order.TOGETHER);

  private final Console console;
  private final StopSignals signals = new StopSignals();

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      converter = Units.Minutes.class,
      defaultValue = "10",
      description = "How long faults strike (default 10).")
  private double minutes;

  @Option(
      names = "--strikes",
      paramLabel = "N",
      description =
          "Faults end after so many strikes, also when --minutes are not over (of each nemesis, when"
              + " --order is turns or together).")
  private int strikes = Integer.MAX_VALUE;

  @Option(
      names = "--quiet",
      paramLabel = "SECONDS",
      converter = Units.Seconds.class,
      defaultValue = "4",
      description = "Longest pause between two strikes (default 4).")
  private double quiet;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Start of all chance: faults, victims, load (default: drawn and printed).")
  private @Nullable Long seed;

  @Option(
      names = "--nemesis",
      paramLabel = "NAME",
      split = ",",
      description = "Faults by name, or 'all' (default) or 'none'. --list shows them.")
  private List<String> nemeses = new ArrayList<>();

  @Option(
      names = "--order",
      paramLabel = "HOW",
      defaultValue = "random",
      description =
          "random: one strike after the other (default); turns: each nemesis has its share of the"
              + " time; together: all at once.")
  private String order = "random";

  @Option(
      names = "--soak",
      description =
          "Judge growth of memory, threads and handles, with faults that leave processes alive"
              + " unless --nemesis says otherwise. Takes 30 minutes at least.")
  private boolean soak;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes, 3 to 5 (default 3).")
  private int nodes;

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "4",
      description = "Shards (default 4).")
  private int shards;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "Raft groups that carry the shards (default: as cluster.groups).")
  private @Nullable Integer groups;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "300",
      description = "Calls per second (default 300).")
  private int rate;

  @Option(
      names = "--workers",
      paramLabel = "N",
      defaultValue = "16",
      description = "Callers that wait for their answers (default 16).")
  private int workers;

  @Option(
      names = "--containers",
      paramLabel = "IMAGE",
      arity = "0..1",
      fallbackValue = "silkkv:latest",
      description =
          "Containers instead of processes, of this image (silkkv:latest, which ops/docker/build"
              + " makes). Needs root and a container engine on this machine.")
  private @Nullable String image;

  @Option(
      names = "--disks",
      description =
          "Each process has a disk of its own, in memory: its power can be cut, and it can be full."
              + " Needs root, and xfs_io (Debian: xfsprogs).")
  private boolean disks;

  @Option(names = "--tls", description = "Nodes and clients use TLS, with access control.")
  private boolean tls;

  @Option(
      names = "--beside",
      paramLabel = "CHECKOUT",
      description =
          "A built checkout of the previous release. It founds the cluster, and some nodes keep"
              + " running it.")
  private @Nullable Path beside;

  @Option(
      names = "--old-nodes",
      paramLabel = "N",
      description = "Nodes that keep the release of --beside (default 1).")
  private @Nullable Integer oldNodes;

  @Option(
      names = "--backups",
      description =
          "Takes backups throughout, checks each, and restores one. --groups then defaults to 3.")
  private boolean backups;

  @Option(
      names = "--transactions",
      description =
          "Adds list appends, bank transfers, range reads, and lock holders that are paused.")
  private boolean transactions;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "Writes the list appends of --transactions as JSON, for elle-cli.")
  private @Nullable Path history;

  @Option(
      names = "--placement",
      description =
          "The planner splits, merges, moves and repairs within seconds instead of minutes.")
  private boolean placement;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "New directory for data and logs, which stay (default: a temporary one).")
  private @Nullable Path dir;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting, see docs/reference/settings.md; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(names = "--list", description = "Lists the nemeses and ends.")
  private boolean list;

  @Mixin private ProfileOptions profile = new ProfileOptions();

  ChaosCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    try {
      return signals.exitCodeOr(call(done));
    } finally {
      done.countDown();
    }
  }

  private int call(CountDownLatch done) throws IOException, InterruptedException {
    if (list) {
      Nemeses.all()
          .forEach(kind ->
              console
                  .out()
                  .print(
                      String.format(Locale.ROOT, "%-20s %s%n", kind.name(), kind.description())));
      return ExitCode.OK;
    }
    if (profile.chosen() != null
        && spec != null
        && !spec.commandLine().getParseResult().hasMatchedOption("--shards")) {
      shards = CloudProfile.SHARDS;
    }
    check();
    Path root = dir == null ? Files.createTempDirectory("silkkv-chaos-") : dir;
    long chosen = seed == null ? console.nanoClock().getAsLong() & Integer.MAX_VALUE : seed;
    ChaosResult result;
    try (ChaosCluster cluster = open(root, chosen);
        ColdKeys coldKeys =
            profile.chosen() == null
                ? null
                : new ColdKeys(cluster.clientBuilder(), chosen, console.nanoClock());
        TransactionCheck transactionCheck =
            transactions ? transactionCheck(cluster, root, chosen) : null;
        RangeCheck rangeCheck =
            transactions ? new RangeCheck(cluster, chosen, console.nanoClock()) : null;
        BackupCheck backupCheck = backups ? backupCheck(cluster, root, transactionCheck) : null) {
      List<SideCheck> checks =
          Stream.<SideCheck>of(backupCheck, transactionCheck, rangeCheck, coldKeys)
              .filter(Objects::nonNull)
              .toList();
      ChaosPlan plan = plan(cluster, chosen);
      long started = console.nanoClock().getAsLong();
      ChaosRun run =
          new ChaosRun(plan, cluster, console.nanoClock(), line -> progress(started, line), checks);
      signals.beforeExit(() -> endEarly(run, cluster, done));
      console
          .err()
          .print(
              String.format(
                  Locale.ROOT,
                  "seed %d; %s in %s; nemeses: %s%n",
                  chosen,
                  cluster.describe(),
                  root,
                  String.join(", ", plan.kinds().stream().map(Nemeses.Kind::name).toList())));
      result = run.run();
      checks.forEach(check -> console.out().println(check.summary()));
    }
    console.out().print(ChaosText.of(result));
    console.out().flush();
    if (dir == null && result.findings().isEmpty()) {
      LocalCluster.deleteTree(root);
    } else {
      console.err().println("data and logs are in " + root);
    }
    return result.findings().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private TransactionCheck transactionCheck(ChaosCluster cluster, Path root, long chosen)
      throws IOException {
    var options = new TransactionCheck.Options(chosen, root, history);
    return new TransactionCheck(cluster, Launcher.ofThisProcess(), options, console.nanoClock());
  }

  private BackupCheck backupCheck(
      ChaosCluster cluster, Path root, @Nullable TransactionCheck beside) {
    Bank bank = beside == null ? new Bank() : beside.bank();
    return new BackupCheck(cluster, root, Launcher.ofThisProcess(), bank, console.nanoClock());
  }

  /**
   * On Ctrl-C and SIGTERM: what was found in hours is still told, and nodes and disks must not
   * outlive the command.
   */
  private void endEarly(ChaosRun run, ChaosCluster cluster, CountDownLatch done) {
    if (done.getCount() == 0) {
      return;
    }
    console.err().println("silkkv: no more faults; what happened so far is judged");
    run.endFaults();
    try {
      if (!done.await(JUDGE_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
        console.err().println("silkkv: no verdict within " + JUDGE_LIMIT.toMinutes() + " minutes");
        cluster.close();
      }
    } catch (IOException | InterruptedException e) {
      console.err().println("silkkv: " + e.getMessage());
    }
  }

  private void check() {
    if (!(minutes > 0 && minutes <= MAX_MINUTES)) {
      throw bad("--minutes is " + minutes + ", but must be more than 0 and at most a week");
    }
    if (strikes < 1 || !(quiet >= 0 && quiet <= 3600)) {
      throw bad("--strikes must be 1 or more, and --quiet 0 to 3600 seconds");
    }
    if (nodes < 3 || nodes > 5) {
      throw bad("--nodes is " + nodes + ", but must be 3 to 5");
    }
    int mostGroups = Math.min(shards, ShardMap.MAX_GROUPS);
    if (groups != null && (groups < 1 || groups > mostGroups)) {
      throw bad(
          "--groups is "
              + groups
              + ", but must be 1 to "
              + mostGroups
              + " with "
              + shards
              + " --shards");
    }
    if (rate < 1 || rate > 20_000 || workers < 4 || workers > 64) {
      throw bad("--rate must be 1 to 20000 and --workers 4 to 64");
    }
    if (soak && minutes < 30) {
      throw bad("--soak needs --minutes 30 or more, or nothing can be said about growth");
    }
    checkProcesses();
    if (history != null && !transactions) {
      throw bad("--history needs --transactions");
    }
    if (history != null
        && (Files.isDirectory(history)
            || !Files.isDirectory(history.toAbsolutePath().resolveSibling("")))) {
      throw bad("--history " + history + " must name a file in a directory that exists");
    }
    if (dir != null && Files.exists(dir)) {
      throw bad("--dir " + dir + " exists; name a new directory");
    }
    ClusterRequest.checkSettings(settings);
  }

  private void checkProcesses() {
    if ((profile.chosen() != null || tls || beside != null) && image != null) {
      throw bad("--profile, --tls and --beside run processes: leave out --containers");
    }
    if (oldNodes != null && (beside == null || oldNodes < 1 || oldNodes >= nodes)) {
      throw bad("--old-nodes needs --beside, and must be 1 to " + (nodes - 1));
    }
    if (beside != null && !Files.isDirectory(beside.resolve("ops/target/dist/lib"))) {
      throw bad(
          "--beside must name a built checkout, but " + beside + " has no ops/target/dist/lib");
    }
  }

  private static OpsException bad(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }

  private ChaosCluster open(Path root, long chosen) throws IOException {
    // Small memtables, so that flushes and compactions happen; short logs, so that checkpoints do.
    List<String> all =
        new ArrayList<>(
            List.of(
                "engine.memtable-bytes=2MiB",
                // A flush that is small beside this size would write no blob file.
                "engine.options=target-file-bytes=1MiB",
                "raft.keep-log-entries=64",
                "raft.unflushed-log-bytes=4MiB",
                "raft.keep-log-millis=5s",
                "node.warm-up-millis=0"));
    CloudProfile cloud = profile.chosen();
    if (cloud != null) {
      all.addAll(cloud.settings(ColdKeys.DATA_BYTES, shards));
      all.add(cloud.iopsSetting());
    }
    if (groups != null) {
      all.add("cluster.groups=" + groups);
    } else if (backups) {
      // A cut has to agree across logs, and a small machine would have only one.
      all.add("cluster.groups=" + Math.min(3, shards));
    }
    all.addAll(placement ? EAGER_PLANNER : List.of());
    all.addAll(settings);
    if (image != null) {
      return new DockerCluster(
          root, new DockerCluster.Options(image, nodes, shards, all), console.nanoClock());
    }
    ClusterRequest wish = ClusterRequest.exactly(nodes, FreePorts.from(FIRST_PORT, PORTS), shards);
    Launcher ours = Launcher.ofThisProcess();
    ProcessCluster cluster =
        ProcessCluster.open(
            root,
            cloud != null || tls ? wish.withTls() : wish,
            new ProcessCluster.Options(
                all, disks || cloud != null ? DISK_BYTES : 0, ours, chosen, cloud),
            console.nanoClock());
    if (beside != null) {
      cluster.keepOld(
          new Launcher(beside.resolve("ops/bin/silkkv").toAbsolutePath(), ours.javaHome()),
          Objects.requireNonNullElse(oldNodes, 1));
    }
    return cluster;
  }

  private ChaosPlan plan(ChaosCluster cluster, long chosen) {
    List<Nemeses.Kind> kinds;
    if (nemeses.equals(List.of("none"))) {
      kinds = List.of();
    } else if (nemeses.isEmpty() && soak) {
      kinds = Nemeses.named(GENTLE, cluster);
    } else if (nemeses.isEmpty() || nemeses.equals(List.of("all"))) {
      kinds = Nemeses.fitting(cluster);
    } else {
      kinds = Nemeses.named(nemeses, cluster);
    }
    return new ChaosPlan(
        kinds,
        Choice.of("--order", order, ORDERS),
        Duration.ofMillis(Math.round(minutes * 60_000)),
        Strikes.Pace.upTo(LONGEST_HOLD, Duration.ofMillis(Math.round(quiet * 1000)))
            .atMost(strikes),
        ChaosPlan.Load.of(rate, workers),
        chosen,
        soak ? ChaosPlan.Goal.SOAK : ChaosPlan.Goal.VERDICT);
  }

  private void progress(long started, String line) {
    double seconds = (console.nanoClock().getAsLong() - started) / 1e9;
    console.err().print(String.format(Locale.ROOT, "%7.1f s  %s%n", seconds, line));
  }
}
