package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The same load against several systems, three server processes each, in one run on one machine.
 * All of them are up all the time and warm; only one is under load at a time, and they take turns,
 * so that all meet the same moods of the machine. For one thread, but {@link #close}.
 */
public final class ClusterBench implements AutoCloseable {
  /** The systems beside SilkKV; a new one is added here and where its parts are made. */
  public static final List<String> PEERS = List.of("etcd", "rheakv");

  /** Fewer rounds tell nothing about the range. */
  static final int ROUNDS_TO_QUOTE = 3;

  /**
   * Keeps a system busy; an open loop may have thousands, which would be a flood without a rate.
   */
  private static final int MOST_IN_WARM_UP = 64;

  /** The kernel counts CPU time in ticks of 10 ms, and an idle server uses few. */
  private static final int IDLE_SECONDS = 10;

  private static final int FIRST_PORT = 7600;
  private static final int PORTS_PER_SYSTEM = 100;

  private final Console console;
  private final Plan plan;
  private final RunProgress progress;
  private final List<Contestant> contestants = new ArrayList<>();

  /** What is open and must not outlive this process. Guarded by itself. */
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /**
   * What is to be measured.
   *
   * @param systems names out of the variants and {@link #PEERS}
   * @param variants what SilkKV's names stand for
   * @param moreShards each adds a system: SilkKV with its defaults and so many shards
   * @param ops each is measured on its own, one after the other
   * @param inFlight each operation is measured with each of them, the load's own among them and
   *     none more than it
   * @param seconds of load per system, step and round
   * @param warmUpSeconds of load before, per system and operation, in a closed loop also when the
   *     rounds have a rate: a JVM gets warm by calls, not by seconds
   */
  public record Plan(
      List<String> systems,
      SilkVariants variants,
      List<Integer> moreShards,
      List<ClusterOp> ops,
      List<Integer> inFlight,
      ClusterLoad load,
      Fault fault,
      double seconds,
      double warmUpSeconds,
      int rounds) {
    public Plan {
      systems = List.copyOf(systems);
      moreShards = List.copyOf(moreShards);
      ops = List.copyOf(ops);
      inFlight = List.copyOf(inFlight);
    }

    private List<Step> steps() {
      return ops.stream()
          .flatMap(op -> inFlight.stream().map(calls -> new Step(op, calls)))
          .toList();
    }
  }

  /** What is measured as one: an operation with so many calls under way. */
  record Step(ClusterOp op, int inFlight) {
    @Override
    public String toString() {
      return op.optionName() + " x" + inFlight;
    }
  }

  /**
   * What was measured.
   *
   * @param faults one per round with a fault, in the order of the measurements
   * @param idle by system; empty unless numbers of shards are compared
   */
  public record Outcome(
      List<Measurement> measurements, List<FaultOutcome> faults, Map<String, Idle> idle) {
    public Outcome {
      measurements = List.copyOf(measurements);
      faults = List.copyOf(faults);
      idle = Map.copyOf(idle);
    }
  }

  /** What one server uses without load, on average. */
  public record Idle(double cpuMillisPerSecond, double threads) {}

  /** What a fault did in one round. */
  public record FaultOutcome(String system, String workload, FaultFigures figures) {}

  /** One system measured once. */
  private record Round(Measurement measurement, @Nullable FaultFigures fault) {}

  /** A system with its load generator. */
  private record Contestant(ClusterSystem system, WorkerProcess worker) {}

  public ClusterBench(Console console, Plan plan, RunProgress progress) {
    this.console = console;
    this.plan = plan;
    this.progress = progress;
  }

  /**
   * @throws OpsException when a name stands for no system
   */
  public static void checkSystems(List<String> names, SilkVariants variants) {
    List<String> known = new ArrayList<>(variants.names());
    known.addAll(PEERS);
    for (String name : names) {
      if (!known.contains(name)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "'" + name + "' is not a system: choose from " + String.join(", ", known));
      }
    }
  }

  /**
   * Starts everything, and measures.
   *
   * @param root an empty or new directory for all data and logs
   * @param finished is told after each round of each system what there is so far
   */
  public Outcome run(Launcher launcher, Path root, Consumer<Outcome> finished)
      throws IOException, InterruptedException {
    Files.createDirectories(root);
    List<ClusterSystem> systems = new ArrayList<>();
    int port = FIRST_PORT;
    Map<String, List<String>> splits = new LinkedHashMap<>();
    plan.systems().forEach(name -> splits.put(name, plan.load().splitAt()));
    for (int shards : plan.moreShards()) {
      splits.put(SilkVariants.DEFAULTS + "-" + shards + "shards", ClusterLoad.splitAt(shards));
    }
    for (Map.Entry<String, List<String>> each : splits.entrySet()) {
      String name = each.getKey();
      port = FreePorts.from(port, ClusterSystem.PORTS);
      systems.add(
          opened(
              ClusterSystem.of(
                  name,
                  plan.variants().settings(name),
                  each.getValue(),
                  root.resolve(name),
                  port,
                  plan.variants().launcher(name, launcher),
                  console)));
      port += PORTS_PER_SYSTEM;
    }
    for (ClusterSystem system : systems) {
      progress.note("starting " + system.name() + ": " + ClusterSystem.MEMBERS + " processes");
      system.start();
      // Another build brings its own client.
      Launcher client = plan.variants().launcher(system.name(), launcher);
      WorkerProcess worker =
          opened(
              new WorkerProcess(
                  client, system, root.resolve(system.name() + "-load.log"), plan.load()));
      contestants.add(new Contestant(system, worker));
      // Before the next system starts: on few CPUs that would make this client time out.
      progress.note("putting " + plan.load().allKeys() + " keys into " + system.name());
      worker.fill();
    }
    for (Contestant contestant : contestants) {
      warmUp(contestant);
    }
    return rounds(finished);
  }

  private <T extends AutoCloseable> T opened(T resource) {
    synchronized (open) {
      open.push(resource);
    }
    return resource;
  }

  /** Few calls at a time get a share too: code that runs once per batch is cold after full ones. */
  private void warmUp(Contestant contestant) throws IOException {
    ClusterLoad load = plan.load();
    List<Integer> loads =
        load.isOpen()
            ? List.of(Math.min(load.inFlight(), MOST_IN_WARM_UP))
            : Stream.of(Collections.min(plan.inFlight()), load.inFlight()).distinct().toList();
    double seconds = plan.warmUpSeconds() / loads.size();
    if (seconds == 0) {
      return;
    }
    for (ClusterOp op : plan.ops()) {
      for (int calls : loads) {
        Step step = new Step(op, calls);
        drive(
            contestant,
            step + " warm-up",
            seconds,
            false,
            () -> contestant.worker().warmUp(step, seconds, progress));
      }
    }
  }

  private Outcome rounds(Consumer<Outcome> finished) throws IOException, InterruptedException {
    List<Measurement> measurements = new ArrayList<>();
    List<FaultOutcome> faults = new ArrayList<>();
    // A moment of the machine's moods must not be all that one of the steps gets.
    for (int round = 1; round <= plan.rounds(); round++) {
      for (Step step : plan.steps()) {
        for (Contestant contestant : contestants) {
          if (plan.load().isOpen() && isQuotable()) {
            awaitCalm();
          }
          Round measured = measure(contestant, step, round);
          measurements.add(measured.measurement());
          @Nullable FaultFigures fault = measured.fault();
          if (fault != null) {
            faults.add(
                new FaultOutcome(
                    contestant.system().name(), measured.measurement().workload(), fault));
          }
          finished.accept(new Outcome(measurements, faults, Map.of()));
          if (fault != null) {
            heal(contestant, fault.member());
          }
        }
      }
    }
    Outcome outcome =
        new Outcome(measurements, faults, plan.moreShards().isEmpty() ? Map.of() : idle());
    finished.accept(outcome);
    return outcome;
  }

  private Map<String, Idle> idle() throws IOException, InterruptedException {
    progress.note("measuring idle servers");
    if (isQuotable()) {
      awaitCalm();
    }
    List<ServerFigures> used = usedIn(IDLE_SECONDS);
    Map<String, Idle> idle = new LinkedHashMap<>();
    for (int i = 0; i < used.size(); i++) {
      idle.put(
          contestants.get(i).system().name(),
          new Idle(
              1e3 * used.get(i).cpuSeconds() / IDLE_SECONDS / ClusterSystem.MEMBERS,
              used.get(i).threads() / ClusterSystem.MEMBERS));
    }
    return idle;
  }

  /** Latencies at a rate show what else the machine does; a closed loop keeps it busy anyway. */
  private void awaitCalm() throws IOException, InterruptedException {
    Aftermath aftermath = new Aftermath();
    List<Double> cores;
    do {
      cores = usedIn(1).stream().map(ServerFigures::cpuSeconds).toList();
    } while (!aftermath.isOver(cores));
  }

  /** What the servers of each contestant use in the next seconds. */
  private List<ServerFigures> usedIn(int seconds) throws IOException, InterruptedException {
    List<ServerFigures> before = servers();
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean unused = new CountDownLatch(1).await(seconds, TimeUnit.SECONDS);
    List<ServerFigures> now = servers();
    return IntStream.range(0, now.size()).mapToObj(i -> now.get(i).since(before.get(i))).toList();
  }

  private List<ServerFigures> servers() throws IOException {
    List<ServerFigures> figures = new ArrayList<>();
    for (Contestant contestant : contestants) {
      figures.add(ServerFigures.read(contestant.system().pids()));
    }
    return figures;
  }

  /** A member that was killed comes back, and gets warm again. */
  private void heal(Contestant contestant, int member) throws IOException, InterruptedException {
    if (plan.fault() == Fault.KILL_LEADER) {
      progress.note("starting member " + member + " of " + contestant.system().name() + " again");
      contestant.system().restart(member);
      warmUp(contestant);
    }
  }

  /** A load that a worker is told to run. */
  @FunctionalInterface
  private interface Run {
    RoundAnswer go() throws IOException;
  }

  private RoundAnswer drive(
      Contestant contestant, String what, double seconds, boolean scheduled, Run run)
      throws IOException {
    progress.begin(contestant.system().name() + " " + what, seconds, scheduled);
    RoundAnswer answer;
    try {
      answer = run.go();
    } finally {
      progress.end();
    }
    LoadResult load = answer.load();
    if (load.operations().stream().noneMatch(kind -> kind.opsPerSecond() > 0)) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          contestant.system().name()
              + " answered nothing in "
              + what
              + ": "
              + String.join("; ", load.firstErrors()));
    }
    return answer;
  }

  private Round measure(Contestant contestant, Step step, int round) throws IOException {
    ServerFigures before = ServerFigures.read(contestant.system().pids());
    IoSeries io = new IoSeries(contestant.system());
    RoundAnswer answer;
    SortedMap<String, List<Double>> ioBytes;
    try {
      answer =
          drive(
              contestant,
              step + " round " + round,
              plan.seconds(),
              plan.load().isOpen(),
              () ->
                  contestant
                      .worker()
                      .run(
                          step,
                          plan.seconds(),
                          plan.fault(),
                          contestant.system().pids(),
                          progress));
    } finally {
      ioBytes = io.end();
    }
    ServerFigures used = ServerFigures.read(contestant.system().pids()).since(before);
    SortedMap<String, String> options = new TreeMap<>(contestant.system().facts());
    options.putAll(answer.facts());
    options.put("keys", String.valueOf(plan.load().allKeys()));
    options.put("warm_up_seconds", String.valueOf(plan.warmUpSeconds()));
    return new Round(
        new Measurement(
            contestant.system().name(),
            plan.load().with(step.inFlight()).workload(step.op(), plan.fault()),
            round,
            quotable(answer.load()),
            used.process(),
            used.storage(
                answer.load(), plan.load().large().keys() > 0 ? 0 : plan.load().valueBytes(), null),
            options,
            ioBytes,
            List.of()),
        answer.fault());
  }

  private boolean isQuotable() {
    return plan.rounds() >= ROUNDS_TO_QUOTE;
  }

  /** Marks what too few rounds found. */
  private LoadResult quotable(LoadResult load) {
    return isQuotable() ? load : load.doubted(List.of("fewer than " + ROUNDS_TO_QUOTE + " rounds"));
  }

  /** Ends all processes that were started; idempotent, and allowed from any thread. */
  @Override
  public void close() {
    List<AutoCloseable> closing;
    synchronized (open) {
      closing = List.copyOf(open);
      open.clear();
    }
    for (AutoCloseable resource : closing) {
      try {
        resource.close();
      } catch (Exception e) {
        console.err().println("silkkv: " + resource + " could not be closed: " + e);
      }
    }
  }
}
