package io.silkkv.ops.chaos.run;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.feed.FeedCheck;
import io.silkkv.ops.chaos.load.ChaosLoad;
import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strike;
import io.silkkv.ops.chaos.nemesis.Strikes;
import io.silkkv.ops.chaos.nemesis.Supervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * One run. The thread that calls {@link #run} is that of the nemeses, unless all strike at once.
 */
public final class ChaosRun {
  /** Between two turns and at the end: the aftermath belongs to the nemesis that caused it. */
  private static final Duration AFTERMATH = Duration.ofSeconds(3);

  private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(5);

  private final ChaosPlan plan;
  private final ChaosCluster cluster;
  private final LongSupplier nanoClock;
  private final Consumer<String> progress;
  private final List<SideCheck> sides;
  private final CountDownLatch enough = new CountDownLatch(1);

  @GuardedBy("this")
  private final List<Strike> strikes = new ArrayList<>();

  @GuardedBy("this")
  private final Set<String> told = new HashSet<>();

  /**
   * @param cluster a new cluster that was not started
   * @param progress one line for each stage, each strike and each finding so far, from any thread
   */
  public ChaosRun(
      ChaosPlan plan, ChaosCluster cluster, LongSupplier nanoClock, Consumer<String> progress) {
    this(plan, cluster, nanoClock, progress, List.of());
  }

  /**
   * @param sides not started; the caller closes them. They are finished in this order
   */
  public ChaosRun(
      ChaosPlan plan,
      ChaosCluster cluster,
      LongSupplier nanoClock,
      Consumer<String> progress,
      List<SideCheck> sides) {
    this.sides = List.copyOf(sides);
    this.plan = plan;
    this.cluster = cluster;
    this.nanoClock = nanoClock;
    this.progress = progress;
  }

  /** Runs to the end; the cluster is stopped then, its data is left. */
  public ChaosResult run() throws IOException, InterruptedException {
    try (Stages stages = Stages.start(progress)) {
      stages.begin("starting the nodes");
      cluster.start();
      if (!sides.isEmpty()) {
        stages.begin("writing the first data");
        sides.forEach(SideCheck::fill);
      }
      stages.begin("starting the load");
      return runUnderLoad(stages);
    }
  }

  private ChaosResult runUnderLoad(Stages stages) throws IOException, InterruptedException {
    ChaosLoad.Options options =
        new ChaosLoad.Options(
            cluster.endpoints(),
            cluster.credentials(),
            plan.load().ratePerSecond(),
            plan.load().workers(),
            plan.load().generation(),
            plan.seed());
    try (Supervisor supervisor = new Supervisor(cluster, nanoClock);
        ChaosLoad load = new ChaosLoad(options, nanoClock);
        FeedCheck feed = new FeedCheck(cluster.clientBuilder(), plan.seed(), nanoClock);
        ResourceWatch watch =
            new ResourceWatch(supervisor, nanoClock, load.successTimes().origin(), SAMPLE_PERIOD)) {
      load.start();
      feed.start(Nemeses.loseFiles(plan.kinds()));
      for (SideCheck side : sides) {
        side.start();
      }
      // Faults hit the first generation too, when it is in the middle of its work.
      pause(plan.load().generation().dividedBy(2));
      stages.end("the load runs; faults begin");
      strike(supervisor, load, feed);
      sides.forEach(SideCheck::endFaults);
      if (isOver(supervisor, load, feed)) {
        return result(load, feed, supervisor.incidents(), 0);
      }
      pauseAfter();
      progress.accept("faults are over; the rest is judged");
      stages.begin("waiting for all nodes");
      supervisor.awaitAll();
      stages.begin("checking the last calls");
      if (!supervisor.hasLostShard()) {
        for (SideCheck side : sides) {
          side.finish();
        }
        load.finish();
        feed.finish();
      }
      if (isOver(supervisor, load, feed)) {
        return result(load, feed, supervisor.incidents(), 0);
      }
      stages.begin("comparing the replicas");
      List<Finding> others = new ArrayList<>();
      ReplicaCheck replicas = new ReplicaCheck(cluster, nanoClock);
      others.addAll(replicas.awaitEqual());
      watch.sample();
      if (!LeakCheck.baseline(watch.samples()).isEmpty()) {
        stages.begin("waiting for idle threads to end");
        pause(LeakCheck.POOLS_IDLE);
        watch.sample();
      }
      List<ResourceSample> samples = watch.samples();
      others.addAll(LeakCheck.baseline(samples));
      others.addAll(plan.goal() == ChaosPlan.Goal.SOAK ? LeakCheck.growth(samples) : List.of());
      watch.end();
      others.addAll(TaskCheck.of(cluster, Nemeses.breakDisks(plan.kinds())));
      // From here on nodes end because they are asked to.
      supervisor.end();
      others.addAll(stopAll());
      ReplicaCheck.Answer answer = replicas.compare();
      others.addAll(answer.findings());
      List<Incident> incidents = new ArrayList<>(supervisor.incidents());
      others.forEach(finding -> incidents.add(Incident.atTheEnd(finding)));
      return result(load, feed, incidents, answer.compared());
    }
  }

  /** No further fault begins; {@link #run} judges what happened so far. From any thread. */
  public void endFaults() {
    enough.countDown();
  }

  /** Asks all nodes to end at the same time: the last ones could not hand over anything. */
  private List<Finding> stopAll() throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(cluster.nodes().size());
    try {
      Map<String, Future<Boolean>> stops = new LinkedHashMap<>();
      for (String node : cluster.nodes()) {
        stops.put(node, threads.submit(() -> cluster.stop(node)));
      }
      List<Finding> findings = new ArrayList<>();
      for (Map.Entry<String, Future<Boolean>> stop : stops.entrySet()) {
        if (!stop.getValue().get()) {
          findings.add(
              new Finding(
                  "nodes",
                  stop.getKey() + " did not stop cleanly",
                  List.of(cluster.lastWords(stop.getKey()))));
        }
      }
      return findings;
    } catch (ExecutionException e) {
      throw new IOException("a node could not be stopped: " + e.getCause(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private ChaosResult result(
      ChaosLoad load, FeedCheck feed, List<Incident> incidents, int replicas) {
    return new ChaosResult(
        plan,
        cluster.describe(),
        load.successTimes().origin(),
        strikes(),
        load.judge().judged(),
        Stream.concat(incidents.stream(), sideIncidents(feed).stream()).toList(),
        feed.statistics(),
        replicas,
        load.successTimes().successes(),
        load.successTimes().gaps(),
        load.failures());
  }

  private List<Incident> sideIncidents(FeedCheck feed) {
    return Stream.concat(
            feed.incidents().stream(), sides.stream().flatMap(one -> one.incidents().stream()))
        .toList();
  }

  /** Whether all is known that the run is for. */
  private boolean isOver(Supervisor supervisor, ChaosLoad load, FeedCheck feed) {
    return supervisor.hasLostShard()
        || (plan.goal() == ChaosPlan.Goal.FIRST_FEED_FINDING && !feed.incidents().isEmpty())
        || (plan.goal() == ChaosPlan.Goal.FIRST_FINDING
            && (sides.stream().anyMatch(side -> !side.incidents().isEmpty())
                || load.judge().judged().stream()
                    .anyMatch(judged -> !judged.findings().isEmpty())));
  }

  private synchronized List<Strike> strikes() {
    List<Strike> sorted = new ArrayList<>(strikes);
    sorted.sort(Comparator.comparingLong(Strike::from));
    return sorted;
  }

  private synchronized void struck(Strike strike, List<Finding> findings) {
    strikes.add(strike);
    progress.accept(strike.nemesis() + ": " + strike.text());
    for (Finding finding : findings) {
      String line = "finding of " + finding.check() + ": " + finding.text();
      if (told.add(line)) {
        progress.accept(line);
      }
    }
  }

  private List<Finding> findings(Supervisor supervisor, ChaosLoad load, FeedCheck feed) {
    return Stream.concat(
            Stream.concat(supervisor.incidents().stream(), sideIncidents(feed).stream())
                .map(Incident::finding),
            load.judge().judged().stream().flatMap(judged -> judged.findings().stream()))
        .toList();
  }

  private void strike(Supervisor supervisor, ChaosLoad load, FeedCheck feed)
      throws InterruptedException {
    long end = nanoClock.getAsLong() + plan.length().toNanos();
    Random random = new Random(plan.seed() ^ 0x5DEECE66DL);
    Strikes faults =
        new Strikes(
            supervisor,
            nanoClock,
            plan.pace(),
            () -> enough.getCount() == 0 || isOver(supervisor, load, feed),
            strike -> struck(strike, findings(supervisor, load, feed)));
    if (plan.kinds().isEmpty() || enough.getCount() == 0) {
      pause(plan.length());
    } else if (plan.order() == ChaosPlan.Order.RANDOM) {
      faults.untilEnd(plan.kinds(), random, end);
    } else if (plan.order() == ChaosPlan.Order.TOGETHER) {
      faults.together(plan.kinds(), random, end);
    } else {
      Duration share = plan.length().dividedBy(plan.kinds().size());
      for (Nemeses.Kind kind : plan.kinds()) {
        if (enough.getCount() == 0 || supervisor.hasLostShard()) {
          break;
        }
        load.roll();
        faults.untilEnd(
            List.of(kind), random, nanoClock.getAsLong() + share.minus(AFTERMATH).toNanos());
        pauseAfter();
      }
    }
    load.roll();
  }

  private void pauseAfter() throws InterruptedException {
    if (plan.goal() != ChaosPlan.Goal.FIRST_FINDING) {
      pause(AFTERMATH);
    }
  }

  /** Ends early when faults are to end. */
  private void pause(Duration length) throws InterruptedException {
    boolean _ = enough.await(length.toNanos(), TimeUnit.NANOSECONDS);
  }
}
