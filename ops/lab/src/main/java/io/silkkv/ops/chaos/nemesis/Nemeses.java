package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** All nemeses by name, with what a cluster must offer for them. */
public final class Nemeses {
  private static final Map<String, Kind> ALL = new LinkedHashMap<>();

  /**
   * One kind of fault.
   *
   * @param name on the command line and in reports
   * @param description what it does
   * @param nemesis does it
   * @param fits whether a cluster can suffer it
   */
  public record Kind(
      String name, String description, Nemesis nemesis, Predicate<ChaosCluster> fits) {}

  static {
    Predicate<ChaosCluster> spareNode = c -> c.nodes().size() > ShardMap.REPLICAS;
    Predicate<ChaosCluster> network = c -> c.network().isPresent();
    Predicate<ChaosCluster> delays = c -> c.delays().isPresent();
    Predicate<ChaosCluster> clocks = c -> c.clocks().isPresent();
    Predicate<ChaosCluster> data = c -> c.data(c.nodes().get(0)).isPresent();
    Predicate<ChaosCluster> limits = c -> c.limits().isPresent();

    // Each node has one of its own: filling the machine's would harm others.
    Predicate<ChaosCluster> disks = c -> c.disks().isPresent();
    add("kill", "kill -9 of a node, mostly of a leader", ProcessFaults::kill);
    add("kill-all", "kill -9 of all nodes", ProcessFaults::killAll);
    add("power-cut", "the power of a node, or of all, is cut", DiskFaults::powerCut, disks);
    add(
        "outage",
        "a node is dead for 20 to 30 s: with --placement, long enough to be replaced",
        ProcessFaults::outage,
        spareNode);
    add("stop", "clean stop of a node", ProcessFaults::stop);
    add("rolling-restart", "clean restart of each node", ProcessFaults::rollingRestart);
    add("pause", "a node, sometimes a majority, stands still", ProcessFaults::pause);
    add(
        "brief-pauses",
        "a leader stands still for about as long as the others wait for it",
        BriefFaults::pauses);
    add(
        "brief-cuts",
        "a leader's links are cut for about as long, in one direction or both",
        BriefFaults::cuts,
        network);
    add("starve", "a node runs a fifth of the time", ProcessFaults::starve);
    add(
        "stalled-threads",
        "single threads of Raft stand still while another leader is elected",
        ThreadFaults::stall,
        c -> c.stalls().isPresent());
    add("partition-majority", "the majority loses its leader", NetworkFaults::majority, network);
    add("partition-minority", "a few are cut off", NetworkFaults::minority, network);
    add("partition-all", "no node reaches another", NetworkFaults::all, network);
    add(
        "partition-one-way",
        "a node hears but is not heard, or the reverse",
        NetworkFaults::oneWay,
        network);
    add("partition-bridge", "only one node reaches both halves", NetworkFaults::bridge, network);
    add(
        "partition-link",
        "a leader and one node do not reach each other",
        NetworkFaults::link,
        network);
    add("partition-client", "clients do not reach a leader", NetworkFaults::client, network);
    add("isolate", "a node reaches nobody", NetworkFaults::isolate, network);
    add("delay", "what nodes send is late", NetworkFaults::delay, delays);
    add("loss", "packets between nodes are lost", NetworkFaults::loss, delays);
    add("thin-links", "links between nodes are full", NetworkFaults::thin, delays);
    add(
        "small-packets",
        "only small packets pass from a leader, to and from it, or between all nodes",
        NetworkFaults::smallPackets,
        delays);
    add("resets", "connections of clients break", NetworkFaults::resets, delays);
    add(
        "late-answers",
        "clients hear late from a leader, and repeat calls",
        NetworkFaults::lateAnswers,
        delays);
    add("transfers", "leaders move all the time", AdminFaults::transfers);
    add("lease-switches", "lease reads are turned on and off", AdminFaults::leaseSwitches);
    add("flushes", "memtables are flushed all the time", AdminFaults::flushes);
    add(
        "refusing-leader",
        "only a leader's compactions fall behind, so it refuses writes",
        EngineFaults::refusingLeader);
    add("replicas", "replicas come, go and move", AdminFaults::replicas);
    add("releases", "what was placed by hand is left to the planner", AdminFaults::release);
    add("splits", "shards are split", ShardFaults.repeated(ShardChoices::split));
    add("merges", "shards are merged", ShardFaults.repeated(ShardChoices::merge));
    add("handovers", "shards pass between groups", ShardFaults.repeated(ShardChoices::handover));
    add("moves", "shards move to other nodes", ShardFaults.repeated(ShardChoices::move), spareNode);
    add("kill-in-split", "kill -9 at a step of a split", ShardFaults.killed(ShardChoices::split));
    add("kill-in-merge", "kill -9 at a step of a merge", ShardFaults.killed(ShardChoices::merge));
    add(
        "kill-in-handover",
        "kill -9 at a step of a handover",
        ShardFaults.killed(ShardChoices::handover));
    add(
        "kill-in-move",
        "kill -9 at a step of a move",
        ShardFaults.killed(ShardChoices::move),
        spareNode);
    add(
        "greedy-client",
        "a client asks for all that the limits allow, and reads slowly",
        GreedyClient::strike);
    add("clock", "a node's clock jumps", ProcessFaults::clock, clocks);
    add("corrupt-table", "a bit of a table file is flipped", DataFaults::table, data);
    add("corrupt-log", "a bit of a log file is flipped", DataFaults::log, data);
    add("lost-files", "a node loses logs or tables", LossFaults::lost, data);
    add("old-files", "logs or tables of a node are rolled back", LossFaults::old, data);
    add(
        "returning-volumes",
        "nodes ask to join without their volumes, which then come back",
        ReturningVolumes::strike,
        c -> c.joins().isPresent());
    add("dead-disk", "a node's disk fails for good", DiskFaults::dead, disks);
    add("full-disk", "a node's disk is full", DiskFaults::full, disks);
    add("filled-disk", "clients write until a disk is full", FillingClient::strike, disks);
    add("slow-cpu", "a node has little processor time", LimitFaults::cpu, limits);
    add("slow-disk", "a node's disk is slow", DiskFaults::slow, disks);
    add("stalled-disk", "a node's disk stands still", DiskFaults::stalled, disks);
    add(
        "hung-disk",
        "a node's disk calls hang, at times until it ends itself",
        DiskFaults::hung,
        disks);
    add("little-memory", "a node starts again with little memory", LimitFaults::memory, limits);
  }

  /** After these a node may lack changes that it had kept for watchers. */
  private static final Set<String> LOSE_FILES =
      Set.of(
          "power-cut",
          "corrupt-table",
          "corrupt-log",
          "lost-files",
          "old-files",
          "dead-disk",
          "full-disk",
          "filled-disk",
          "returning-volumes");

  private static final Set<String> BREAK_DISKS = Set.of("power-cut", "dead-disk", "full-disk");

  private Nemeses() {}

  /** Whether one of some kinds destroys files, or keeps a node from writing them. */
  public static boolean loseFiles(List<Kind> kinds) {
    return kinds.stream().map(Kind::name).anyMatch(LOSE_FILES::contains);
  }

  /** Whether one of some kinds makes the writes of a node fail, whatever the node does. */
  public static boolean breakDisks(List<Kind> kinds) {
    return kinds.stream().map(Kind::name).anyMatch(BREAK_DISKS::contains);
  }

  private static void add(String name, String description, Nemesis nemesis) {
    add(name, description, nemesis, cluster -> true);
  }

  private static void add(
      String name, String description, Nemesis nemesis, Predicate<ChaosCluster> fits) {
    ALL.put(name, new Kind(name, description, nemesis, fits));
  }

  /** All kinds, in the order of the reference. */
  public static List<Kind> all() {
    return List.copyOf(ALL.values());
  }

  /** All kinds that a cluster can suffer. */
  public static List<Kind> fitting(ChaosCluster cluster) {
    return ALL.values().stream().filter(kind -> kind.fits().test(cluster)).toList();
  }

  /**
   * Kinds by name.
   *
   * @throws OpsException for an unknown name, or one that the cluster cannot suffer
   */
  public static List<Kind> named(List<String> names, ChaosCluster cluster) {
    List<Kind> kinds = new ArrayList<>();
    for (String name : names) {
      Kind kind = Choice.of("nemesis", name, ALL);
      if (!kind.fits().test(cluster)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "nemesis "
                + name
                + " does not work on "
                + cluster.describe()
                + "; it works on: "
                + String.join(", ", fitting(cluster).stream().map(Kind::name).toList()));
      }
      kinds.add(kind);
    }
    return kinds;
  }
}
