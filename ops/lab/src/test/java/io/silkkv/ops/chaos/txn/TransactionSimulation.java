package io.silkkv.ops.chaos.txn;

import io.silkkv.node.sim.ClusterSimulation;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.node.sim.Workload;
import io.silkkv.ops.backup.take.SimulatedBackups;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * The workloads and checkers of {@code chaos --transactions} in the simulation, with backups. Calls
 * come in bursts, so that they meet each other, and without pause while a shard is about to change.
 */
public final class TransactionSimulation implements Workload {
  private static final int CALLERS = 8;
  private static final int BURST = 5;
  private static final Duration BEAT = Duration.ofMillis(5);
  private static final int BEATS_PER_BURST = 50;
  private static final int BEATS_PER_TALLY = 800;
  private static final int BURSTS_PER_BACKUP = 5;
  private static final Duration RUSH = Duration.ofMillis(150);
  private static final int MOST_MILLIS_TO_RESHAPE = 8_000;

  private final SimulatedCluster cluster;
  private final World world;
  private final Queue<SimulatedCaller> idle = new ArrayDeque<>();
  private final Queue<SimulatedCaller> counters = new ArrayDeque<>();
  private final Lists lists;
  private final Tallies tallies;
  private final SimulatedBackups backups;
  private final Bank bank = new Bank();
  private long mapVersion;
  private long rushUntil;
  private long tallyUntil;
  private boolean stopped;
  private boolean audited;

  private TransactionSimulation(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.backups = new SimulatedBackups(cluster);
    this.tallies = new Tallies(finding -> world.found(finding.text()));
    this.lists =
        new Lists(
            (index, called, outcome, steps) ->
                world.note("call " + called + " " + outcome + " " + steps),
            finding -> world.found(finding.text() + " " + finding.details()));
    Stream.generate(() -> new SimulatedCaller(cluster)).limit(CALLERS).forEach(idle::add);
    Stream.generate(() -> new SimulatedCaller(cluster)).limit(CALLERS).forEach(counters::add);
  }

  /** An even seed begins with three groups, an odd one with one. */
  static ClusterSimulation.Variant variant(long seed) {
    return new ClusterSimulation.Variant(
        OptionalInt.of(seed % 2 == 0 ? 3 : 1), TransactionSimulation::new);
  }

  /** See {@link ClusterSimulation#main}. */
  public static void main(String[] arguments) {
    ClusterSimulation.search(arguments, TransactionSimulation::variant);
  }

  @Override
  public void start(Runnable reshape) {
    world.every(() -> world.between(1, MOST_MILLIS_TO_RESHAPE), reshape);

    world.every(() -> BEAT, this::beat);
  }

  private void beat() {
    ShardMap map = cluster.map();
    if (map.version() != mapVersion
        && !(map.splitting().isEmpty() && map.merges().isEmpty() && map.handovers().isEmpty())) {
      rushUntil = world.now() + RUSH.toNanos();
    }
    mapVersion = map.version();
    boolean due = world.random().nextInt(BEATS_PER_BURST) == 0;
    if (world.random().nextInt(BEATS_PER_TALLY) == 0) {
      tallyUntil = world.now() + RUSH.toNanos();
    }
    if (!stopped && (world.now() < tallyUntil || world.now() < rushUntil)) {
      tally();
    }
    if (due || world.now() < rushUntil) {
      for (int i = 0; i < BURST && !idle.isEmpty(); i++) {
        begin(idle.remove());
      }
    }
    if (due && !stopped && world.random().nextInt(BURSTS_PER_BACKUP) == 0) {
      world.after(world.between(0, 20), this::backUp);
    }
  }

  /** Changes follow each other closely, so that reads fall among their commits. */
  private void tally() {
    SimulatedCaller caller = counters.poll();
    if (caller != null && world.random().nextInt(3) > 0) {
      caller.countIn(tallies, () -> counters.add(caller));
    } else if (caller != null) {
      caller.read(tallies, () -> counters.add(caller));
    }
  }

  private void begin(SimulatedCaller caller) {
    Runnable done = () -> idle.add(caller);
    int choice = world.random().nextInt(10);
    if (stopped ? !audited : choice == 0) {
      boolean last = stopped;
      caller.audit(
          bank,
          answered -> {
            audited |= last && answered;
            done.run();
          });
    } else if (choice < 4 && !stopped) {
      caller.transferIn(bank, done);
    } else {
      lists.begin(world.random()).ifPresentOrElse(call -> caller.call(call, done), done);
    }
  }

  private void backUp() {
    Bank.Audit audit = bank.audit();
    backups.take(values -> {
      values.keySet().retainAll(Bank.KEYS);
      audit.fault(values).ifPresent(why -> world.found("a backup " + why));
    });
  }

  @Override
  public void stop() {
    stopped = true;
    lists.stop();
  }

  @Override
  public Optional<String> unfinished() {
    if (!lists.isJudged() || !audited) {
      return Optional.of("keys of transactions cannot be read");
    }
    return bank.committed() == 0 || tallies.committed() == 0
        ? Optional.of("no transfer or no tally has committed")
        : Optional.empty();
  }
}
