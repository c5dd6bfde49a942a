package io.silkkv.ops.bench.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.LoadGenerator;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.CpuTime;
import io.silkkv.ops.bench.system.RheaSystem;
import io.silkkv.ops.bench.system.SilkReplicas;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A running system with its load generator. For one thread. */
public final class BenchCluster {

  private static final double LEAD_LIMIT_SECONDS = 60;
  private static final double LEAD_POLL_SECONDS = 0.1;
  private static final int WARM_UP_IN_FLIGHT = 64;

  private final Testbed testbed;
  private final Bench bench;
  private final ClusterSystem system;
  private final Machines machines;
  private final ClusterLoad load;
  private final Worker worker;
  private final LoadGenerator.Calls generator;

  /** Threads with a priority of their own, by the option under which a report says so. */
  private final Map<String, ScheduledThreads> scheduled = new TreeMap<>();

  /** What the event beside the present load has measured. */
  private final Map<Metric, Double> noted = new EnumMap<>(Metric.class);

  /** Once it has, an open loop without a success is a result, and no fault of the set-up. */
  private boolean hasServed;

  private boolean asksSchedulers = true;
  private @Nullable SilkReplicas replicas;

  /** Starts a generator for running servers. It ends with the testbed. */
  BenchCluster(
      Testbed testbed,
      ClusterSystem system,
      Machines machines,
      ClusterLoad load,
      LoadGenerator.Client client)
      throws IOException, InterruptedException {
    this.testbed = testbed;
    this.bench = testbed.bench();
    this.system = system;
    this.machines = machines;
    this.load = load;
    Worker.Launch launch =
        new Worker.Launch(
            system.name().replaceFirst("-.*", ""),
            system.clientEnvironment(),
            testbed.directory().resolve(system.name() + "-load.log"),
            bench.progress(),
            // Under overload, its client may write thread dumps too.
            system instanceof RheaSystem ? testbed.directory() : null);
    this.worker =
        testbed.worker(launch, LoadGenerator.class, client, system.clientEndpoints(), load);
    this.generator = worker.as(LoadGenerator.Calls.class);
  }

  /**
   * Another generator for the same servers, with values of the same size. It lives as long as they
   * do: a virtual machine may stall while it returns an ended process's memory to its host.
   */
  public BenchCluster neighbour(LoadGenerator.Client client, int keys)
      throws IOException, InterruptedException {
    return new BenchCluster(
        testbed, system, machines, ClusterLoad.plain(keys, load.valueBytes()), client);
  }

  public ClusterSystem system() {
    return system;
  }

  public Testbed testbed() {
    return testbed;
  }

  public Machines machines() {
    return machines;
  }

  public ClusterLoad load() {
    return load;
  }

  /** Only SilkKV has them. They are closed with the testbed. */
  public SilkReplicas replicas() {
    if (replicas == null) {
      replicas = ((SilkSystem) system).replicas();
      testbed.atEnd("the clients of the replicas", replicas::close);
    }
    return replicas;
  }

  /**
   * Names threads with a priority of their own in the report, and arranges them before each event.
   */
  public void schedule(String option, ScheduledThreads threads) {
    scheduled.put(option, threads);
  }

  public long generatorPid() {
    return worker.pid();
  }

  /** Where the kernel shows the generator's threads. */
  public Path generatorTasks() {
    return Path.of("/proc", String.valueOf(worker.pid()), "task");
  }

  /**
   * From now on, loads follow each other without the pause in which the I/O schedulers' counts are
   * fetched.
   */
  public void skipSchedulerCounts() {
    asksSchedulers = false;
  }

  /** Puts the first keys once. */
  void put(int keys, int inFlight) throws IOException, InterruptedException {
    bench.note("putting %d keys into %s", (long) keys * load.batch(), system.name());
    generator.fill(keys, inFlight);
  }

  /** The member that leads the lowest keys; waits for one. */
  public int leader() throws IOException, InterruptedException {
    return system.endpoints().indexOf(generator.leader());
  }

  /** The member after the leader. */
  public int follower() throws IOException, InterruptedException {
    return (leader() + 1) % system.members();
  }

  /**
   * Makes a member lead all data. One that has just returned may have to catch up first.
   *
   * @return false if it did already
   */
  @CanIgnoreReturnValue
  public boolean lead(int member) throws IOException, InterruptedException {
    long began = bench.nanos();
    String obstacle = "its leaders did not hand over";
    for (int attempt = 0; bench.secondsSince(began) < LEAD_LIMIT_SECONDS; attempt++) {
      try {
        if (system.leads(member)) {
          return attempt > 0;
        }
        system.transferTo(member);
      } catch (OpsException refused) {
        obstacle = String.valueOf(refused.getMessage());
      }
      Polling.pause(LEAD_POLL_SECONDS);
    }
    throw new OpsException(
        ExitCode.UNAVAILABLE,
        "member " + member + " of " + system.name() + " does not lead: " + obstacle);
  }

  /** Replaces the generator's client by one that remembers no fault. */
  public void reconnect() throws IOException, InterruptedException {
    generator.reconnect();
  }

  /** A JVM gets warm by calls; and code that runs once per batch, by small batches. */
  public void warmUp(double seconds) throws IOException, InterruptedException {
    if (seconds > 0) {
      drive("warm-up", 1, Drive.closed(ClusterOp.MIXED, WARM_UP_IN_FLIGHT, seconds / 2));
      drive("warm-up", 2, Drive.closed(ClusterOp.MIXED, 2, seconds / 2));
    }
  }

  /** Lets a load run before its event. */
  void leadIn(double seconds) throws IOException, InterruptedException {
    long began = bench.nanos();
    // Twice, because the load's new sender thread may start late.
    for (double pause : scheduled.isEmpty() ? List.<Double>of() : List.of(0.05, 0.3)) {
      Polling.pause(pause);
      for (ScheduledThreads threads : scheduled.values()) {
        threads.arrange();
      }
    }
    Polling.pause(seconds - bench.secondsSince(began));
  }

  /** During an event: adds a statistic to the measurement of its load. */
  public void note(Metric metric, double value) {
    noted.put(metric, value);
  }

  /**
   * Runs a load.
   *
   * @throws OpsException when no call succeeded, unless the load has a limit that it may break
   */
  @CanIgnoreReturnValue
  public Measurement drive(String workload, int round, Drive drive)
      throws IOException, InterruptedException {
    return drive(workload, round, drive, null);
  }

  /** Runs a load that goes on until an action that begins with it has ended. */
  @CanIgnoreReturnValue
  Measurement drive(String workload, int round, Drive drive, Bench.@Nullable Action beside)
      throws IOException, InterruptedException {
    String what = system.name() + " " + workload + " " + round;
    CpuTime before = CpuTime.read(system.pids());
    BlockDevice.Traffic trafficBefore = BlockDevice.traffic(system.dataDirectories());
    VolumeUse volumes =
        load.cloud() == null ? null : VolumeUse.read(system, bench.nanos(), asksSchedulers);
    bench.progress().begin(what, drive.seconds());
    LoadResult result;
    noted.clear();
    generator.begin(drive, beside != null);
    try {
      if (beside != null) {
        beside.run();
      }
    } finally {
      result = generator.end();
    }
    CpuTime used = CpuTime.read(system.pids()).since(before);
    hasServed |= result.rate() > 0;
    if (result.rate() == 0 && !(hasServed && drive.isOpen()) && drive.p99LimitMillis() == 0) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "no call of " + what + " succeeded: " + String.join("; ", result.firstErrors()));
    }
    Map<String, String> options = new TreeMap<>(system.facts());
    scheduled.forEach((option, threads) -> options.put(option, threads.state()));
    BlockDevice.Traffic traffic =
        BlockDevice.traffic(system.dataDirectories()).since(trafficBefore);
    options.put("conditions", Objects.toString(load.cloud(), "this machine"));
    Map<Metric, Double> statistics = new EnumMap<>(noted);
    if (volumes != null) {
      statistics.putAll(VolumeUse.read(system, bench.nanos(), asksSchedulers).since(volumes));
    }
    statistics.put(Metric.CPU_S, used.cpuSeconds());
    statistics.put(
        Metric.CPU_PER_CALL_US,
        1e6 * (used.cpuSeconds() - used.compilerSeconds()) / Math.max(1, result.count()));
    statistics.put(Metric.WRITE_AMP, perBytePut(result, traffic.writtenBytes()));
    statistics.put(Metric.DEVICE_AMP, perBytePut(result, traffic.bytes()));
    return new Measurement(system.name(), workload, round, result, statistics, options);
  }

  /** From now on so many separate clients take turns. */
  public void useClients(int count) throws IOException, InterruptedException {
    generator.useClients(count);
  }

  /** Runs an open loop that may fail all its calls. */
  public LoadGenerator.Flood flood(Drive drive) throws IOException, InterruptedException {
    bench.progress().begin(system.name() + " overload", drive.seconds());
    return generator.flood(drive);
  }

  /**
   * Per member; NaN when unknown.
   *
   * @param bytes by the disks' count: that of a process has whole folios of the page cache, however
   *     little of them changed
   */
  private double perBytePut(LoadResult result, double bytes) {
    double put = (double) result.puts() * load.putBytes() * system.members();
    return put > 0 ? bytes / put : Double.NaN;
  }
}
