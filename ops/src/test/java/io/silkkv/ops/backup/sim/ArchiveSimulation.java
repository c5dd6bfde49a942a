package io.silkkv.ops.backup.sim;

import com.google.common.base.Throwables;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.Pruning;
import io.silkkv.ops.backup.catalog.Retention;
import io.silkkv.ops.backup.catalog.TimelineSpan;
import io.silkkv.ops.backup.catalog.Verification;
import io.silkkv.ops.backup.follow.Follower;
import io.silkkv.ops.backup.sim.Scheduler.Program;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Followers, prunes, restores, backups and verifications of one destination, for one seed. An hour
 * of faults is followed by an ingest that does not end, and then by calm.
 */
final class ArchiveSimulation {
  static final Duration EVERY = Duration.ofMinutes(1);
  static final Duration BASE_EVERY = Duration.ofMinutes(12);

  private static final Duration TICK = Duration.ofSeconds(10);
  private static final int TICKS_PER_MINUTE = 6;

  /** Each seed has about a third of these. */
  enum Fault {
    KILL,
    FREEZE,
    STORE_OUTAGE,
    CLUSTER_OUTAGE,
    SLOW_CUTS,
    WRONG_CLOCK,
    INGEST,
    LOST_WRITES,
    LOST_OBJECT,
    FOUNDED_AGAIN
  }

  private final RandomGenerator random;
  private final Consumer<String> trace;
  private final Scheduler scheduler;
  private final SimulatedStore store;
  private final Retention keep;
  private final Promises promises;
  private final List<Fault> faults;
  private final List<ModelCluster> clusters = new ArrayList<>();

  /** The programs that run, with the cluster of their start. */
  private final Map<Program, ModelCluster> programs = new LinkedHashMap<>();

  private int followers;
  private int started;

  /** Of the only machine with a wrong clock; null if that is the node, or there is none. */
  private @Nullable Program wrongClock;

  private interface Work {
    void run(BackupCatalog catalog, ModelCluster cluster) throws InterruptedException;
  }

  ArchiveSimulation(long seed, Path scratch, Consumer<String> trace) {
    this.random = new SplittableRandom(seed);
    this.scheduler = new Scheduler(random);
    this.trace =
        line -> trace.accept(scheduler.now() + " " + scheduler.current().name + ": " + line);
    this.store = new SimulatedStore(scheduler, random);
    this.keep =
        random.nextInt(3) == 0
            ? new Retention(1, Duration.ofMinutes(25))
            : new Retention(random.nextInt(1, 4), Duration.ZERO);
    this.promises = new Promises(scheduler, store, random, keep, scratch);
    this.faults = Stream.of(Fault.values()).filter(fault -> random.nextInt(3) == 0).toList();
    clusters.add(new ModelCluster(scheduler, random, promises.cuts));
  }

  Promises run() throws InterruptedException {
    trace.accept(keep + " " + faults);
    try {
      followers = random.nextInt(1, 3);
      if (faults.contains(Fault.SLOW_CUTS) && random.nextBoolean()) {
        beginWithoutPoints();
      }
      live(60, this::disturb);
      heal();
      live(15, cluster()::ingest);
      promises.checkFresh(cluster(), "a", "no points beside an ingest");
      live(8, () -> {});
      promises.checkFresh(cluster(), "", "points do not resume");
      promises.require(
          programs.values().stream().noneMatch(cluster -> cluster.replaced),
          "a follower outlives its cluster",
          programs.size());
      return promises;
    } finally {
      scheduler.end();
    }
  }

  /**
   * Instead of {@link #run}: objects of a folder change but keep their size, and a verification
   * finds them. Points must be restorable again long before the next base is due.
   */
  Promises runWithRot(String folder) throws InterruptedException {
    try {
      followers = 1;
      // So that the files of the first base have content.
      cluster().ingest();
      live(4, () -> {});
      promises.objectsLost = true;
      store.objects.subMap(folder + "/", folder + "/~").values().stream()
          .filter(object -> object.content.length > 0)
          .forEach(object -> object.content[0] ^= 1);
      start("verify", this::verify);
      live(5, () -> {});
      promises.checkFresh(cluster(), "", "points build on damage");
      return promises;
    } finally {
      scheduler.end();
    }
  }

  private ModelCluster cluster() {
    return clusters.getLast();
  }

  private void beginWithoutPoints() throws InterruptedException {
    cluster().tooSlowForPoints = true;
    live(50, () -> {});
    promises.require(cluster().expectsPoints, "no alert can fire", "before the first point");
    promises.require(
        keep.last() > 1 || !keep.within().isZero() || promises.backups(cluster()) <= 2L * followers,
        "bases without points are not pruned",
        promises.backups(cluster()));
    cluster().tooSlowForPoints = false;
  }

  private void live(int minutes, Runnable eachTick) throws InterruptedException {
    for (int tick = 1; tick <= minutes * TICKS_PER_MINUTE; tick++) {
      while (runningFollowers().size() < followers) {
        start("follower", this::follow);
      }
      for (int writes = random.nextInt(3); writes > 0; writes--) {
        cluster().write();
      }
      eachTick.run();
      scheduler.current().pause(TICK);
      if (tick % (13 * TICKS_PER_MINUTE) == 0) {
        promises.checkOffers(clusters);
      }
    }
  }

  private List<Program> runningFollowers() {
    return programs.keySet().stream().filter(each -> each.name.startsWith("follower")).toList();
  }

  private void disturb() {
    switch (random.nextInt(150)) {
      case 0, 1, 2, 3, 4 -> start("restore", this::restore);
      case 5, 6, 7 -> start("prune", (catalog, cluster) -> prune(catalog));
      case 8, 9 -> start("verify", this::verify);
      case 10 -> start("backup", this::backUp);
      case 11 -> changeFollowers();
      case 12, 13, 14, 15, 16, 17, 18, 19 -> {
        if (!faults.isEmpty()) {
          strike(pick(faults));
        }
      }
      default -> {}
    }
    if (random.nextInt(12) == 0) {
      endOutages();
    }
  }

  private void changeFollowers() {
    followers = 3 - followers;
    if (runningFollowers().size() > followers) {
      kill(pick(runningFollowers()));
    }
  }

  private void strike(Fault fault) {
    trace.accept(fault.toString());
    Program victim = pick(List.copyOf(programs.keySet()));
    switch (fault) {
      case KILL -> kill(victim);
      case FREEZE -> {
        victim.disturbed = true;
        victim.freeze(Duration.ofSeconds(random.nextInt(30, 700)));
      }
      case STORE_OUTAGE -> store.failuresPerMille = random.nextBoolean() ? 1000 : 100;
      case CLUSTER_OUTAGE -> cluster().down = true;
      case SLOW_CUTS -> cluster().tooSlowForPoints = true;
      case WRONG_CLOCK -> setOneClock(victim);
      case INGEST -> cluster().ingest();
      case LOST_WRITES -> {
        promises.writesLost = true;
        cluster().loseWrites(random.nextBoolean());
      }
      case LOST_OBJECT -> loseObject();
      case FOUNDED_AGAIN -> {
        if (clusters.size() == 1) {
          cluster().replaced = true;
          clusters.add(new ModelCluster(scheduler, random, promises.cuts));
        }
      }
    }
  }

  /** At most one clock is wrong at a time. */
  private void setOneClock(Program program) {
    rightClocks();
    promises.wrongClocks++;
    Duration skew = Duration.ofMinutes(pick(List.of(-120, -20, -3, 3, 20, 120)));
    if (random.nextBoolean()) {
      cluster().skew = skew;
    } else {
      program.skew = skew;
      program.disturbed = true;
      wrongClock = program;
    }
  }

  private void rightClocks() {
    cluster().skew = Duration.ZERO;
    if (wrongClock != null) {
      wrongClock.skew = Duration.ZERO;
    }
  }

  private void loseObject() {
    List<String> paths =
        store.objects.keySet().stream()
            .filter(path -> !path.matches("locks/.*|backups/.marker-.*"))
            .toList();
    if (paths.isEmpty()) {
      return;
    }
    String path = pick(paths);
    trace.accept("loses " + path);
    promises.objectsLost = true;
    SimulatedStore.Stored object = store.objects.get(path);
    if (path.matches("(changes|files)/.*") && object.content.length > 0 && random.nextBoolean()) {
      object.content = Arrays.copyOf(object.content, object.content.length - 1);
    } else {
      store.objects.remove(path);
    }
  }

  private void endOutages() {
    store.failuresPerMille = 0;
    cluster().down = false;
    cluster().tooSlowForPoints = false;
  }

  private void heal() {
    endOutages();
    rightClocks();
    programs.keySet().forEach(program -> program.freeze(Duration.ZERO));
  }

  private void kill(Program program) {
    program.kill();
    programs.remove(program);
  }

  private void start(String kind, Work work) {
    Program program = scheduler.new Program(kind + " " + started++);
    ModelCluster cluster = cluster();
    programs.put(program, cluster);
    var _ =
        program.spawn(
            kind,
            () -> {
              try {
                trace.accept("starts");
                work.run(new BackupCatalog(store, program, null), cluster);
                trace.accept("is done");
              } catch (OpsException e) {
                trace.accept("exits with " + e.exitCode() + ": " + e.getMessage());
                promises.require(
                    e.exitCode() != ExitCode.DAMAGED || promises.objectsLost || isDisturbed(),
                    "a " + kind + " loses what it needs",
                    e.getMessage());
              } catch (InterruptedException | RuntimeException | Error e) {
                promises.require(
                    program.isKilled(), "a program crashes", Throwables.getStackTraceAsString(e));
              } finally {
                kill(program);
              }
            });
  }

  /** Whether the locks of this program, or of a prune beside it, may have been void. */
  private boolean isDisturbed() {
    return scheduler.current().disturbed || faults.contains(Fault.FREEZE);
  }

  private void follow(BackupCatalog catalog, ModelCluster cluster) throws InterruptedException {
    var listener =
        new Follower.Listener() {
          @Override
          public void note(String text) {
            trace.accept(text);
            promises.require(
                !text.matches(".*(was deleted|is missing).*gap.*")
                    || promises.objectsLost
                    || isDisturbed(),
                "a follower loses what it needs",
                text);
          }

          @Override
          public void based(BackupRun.Result base) {
            trace.accept("base " + base.backup().id());
          }

          @Override
          public void published(PointName point, Duration held) {
            trace.accept(point.toString());
          }

          @Override
          public void rebased() {
            try {
              prune(catalog);
            } catch (OpsException e) {
              trace.accept("the prune has failed: " + e.getMessage());
            }
          }
        };
    var options = new Follower.Options(EVERY, Duration.ofMillis(100), BASE_EVERY);
    var follower = new Follower(catalog, cluster, options, listener);
    follower.announce();
    follower.run();
  }

  /** Its user takes minutes to confirm. */
  private void restore(BackupCatalog catalog, ModelCluster cluster) throws InterruptedException {
    List<TimelineSpan> offers = Promises.offers(catalog);
    if (!offers.isEmpty()) {
      TimelineSpan offer = pick(offers);
      try (var chosen =
          Promises.choose(
              catalog, offer.incarnationId(), random.nextBoolean() ? offer.from() : null)) {
        trace.accept("has chosen " + chosen.source());
        catalog.runtime().pause(Duration.ofSeconds(random.nextInt(900)));
        promises.restore(
            catalog, chosen.source(), pick(List.of("", "a", "b", ModelCluster.INGESTED)));
      }
    }
  }

  private void prune(BackupCatalog catalog) {
    Pruning pruning = new Pruning(catalog, List.of(), keep, trace);
    trace.accept("frees " + pruning.run() + " of " + pruning.deleted());
  }

  private void verify(BackupCatalog catalog, ModelCluster cluster) {
    Verification verification = new Verification(catalog, bytes -> {});
    List<String> problems = new ArrayList<>();
    for (String id : verification.ids()) {
      verification.problemsUnlessPruned(id, trace).ifPresent(problems::addAll);
    }
    promises.require(
        problems.isEmpty() || promises.objectsLost || isDisturbed(),
        "verify finds damage that is none",
        problems);
  }

  private void backUp(BackupCatalog catalog, ModelCluster cluster) throws InterruptedException {
    var _ =
        cluster.backUp(
            catalog,
            (writer, backup) -> {
              promises.ownBackups.add(scheduler.now());
              writer.commit(backup);
            });
  }

  private <T> T pick(List<T> among) {
    return among.get(random.nextInt(among.size()));
  }
}
