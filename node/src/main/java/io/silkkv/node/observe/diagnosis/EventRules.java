package io.silkkv.node.observe.diagnosis;

import io.silkkv.node.observe.diagnosis.RecordedPast.Reported;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Suspects what the nodes have logged as events while calls were slow. */
final class EventRules {
  /** Above any measurement: the work of a split or a new leader shows in those too. */
  private static final double DECISIVE = 1.1 * Suspect.CERTAIN;

  /** Below a clear measurement, which would be the reason for the event. */
  private static final double POSSIBLE = 0.6;

  /** A node was found slow by comparison with the others. */
  private static final double VERDICT = 0.7;

  /** An election or a verdict may come this long after the calls that it explains. */
  private static final long DELAY_MILLIS = 5_000;

  private final RecordedPast past;
  private final Symptoms symptoms;
  private final List<Reported> nearby;

  private EventRules(RecordedPast past, Symptoms symptoms) {
    this.past = past;
    this.symptoms = symptoms;
    this.nearby =
        past.events(
            Intervals.start(symptoms.interval()) - DELAY_MILLIS,
            symptoms.interval().getEndMillis() + DELAY_MILLIS);
  }

  static List<Suspect> suspects(RecordedPast past, Symptoms symptoms) {
    EventRules rules = new EventRules(past, symptoms);
    List<Suspect> suspects = new ArrayList<>();
    for (Reported each : rules.nearby) {
      rules.suspect(each).ifPresent(suspects::add);
    }
    return suspects;
  }

  /** Whether a group that serves clients has got another leader. */
  private static boolean changesLeader(Reported reported) {
    String previous = reported.detail(RecordedEvents.PREVIOUS);
    return reported.is(RecordedEvents.LEADER_CHANGED)
        && reported.event().getShardId() != ShardMap.META_SHARD_ID
        && !previous.isEmpty()
        && !previous.equals(reported.detail("leader"));
  }

  private Optional<Suspect> suspect(Reported reported) {
    long id = reported.event().getShardId();
    String node = reported.node();
    return switch (reported.event().getKind()) {
      case RecordedEvents.LEADER_CHANGED -> leaderChange(reported);
      case "split" -> reshaping(reported, "shard " + id + " was split");
      case "roster_changed" ->
          reshaping(
              reported, "the shards of group " + id + " changed: " + reported.detail("change"));
      case "members_changed" -> reshaping(reported, "the members of group " + id + " changed");
      case "node_slow" ->
          Optional.of(
              new Suspect(
                  switch (reported.detail("reason")) {
                    case "cpu" -> Cause.LACK_OF_CPU;
                    case "network" -> Cause.NETWORK;
                    case "writes" -> Cause.COMPACTION;
                    default -> Cause.SLOW_DISK;
                  },
                  node,
                  VERDICT * waitedFor(reported),
                  "it was marked slow: " + reported.detail("detail")));
      case "link_cut" ->
          Optional.of(
              new Suspect(
                  Cause.NETWORK, node, VERDICT, "it could not reach " + reported.detail("to")));
      case "abdicated" -> Optional.of(abdication(reported));
      default -> Optional.empty();
    };
  }

  /** The share of the delay that may have been a wait for what was marked slow. */
  private double waitedFor(Reported mark) {
    boolean own = mark.node().equals(symptoms.node()) && !mark.detail("reason").equals("network");
    return own ? 1 : symptoms.reachOfOthers();
  }

  private static Suspect abdication(Reported reported) {
    if (reported.detail("cause").equals("apply")) {
      String evidence =
          "it gave up the leadership of group "
              + reported.event().getShardId()
              + ", because it was far behind in applying its log";
      return new Suspect(Cause.REPLICA_LAG, reported.node(), POSSIBLE, evidence);
    }
    boolean disk = !reported.detail("cause").equals("replication");
    return new Suspect(
        disk ? Cause.SLOW_DISK : Cause.NETWORK,
        reported.node(),
        disk ? Suspect.CERTAIN : VERDICT,
        "it gave up the leadership of group "
            + reported.event().getShardId()
            + (disk ? ", because its log stalled for " : ", because it could not commit for ")
            + reported.detail("stalled_millis")
            + " ms");
  }

  /** The node is the one that has lost the leadership. */
  private Optional<Suspect> leaderChange(Reported reported) {
    if (!changesLeader(reported)) {
      return Optional.empty();
    }
    String previous = reported.detail(RecordedEvents.PREVIOUS);
    long group = reported.event().getShardId();
    String what = "the leadership of group " + group + " to " + reported.detail("leader");
    // The calls of a node that stood still waited for it, wherever the leadership went meanwhile.
    boolean unfit =
        past.stoodStill(symptoms)
            || hasReported(previous, "node_slow")
            || hasReported(previous, "abdicated");
    if (hasReported(previous, "transfer_started")) {
      double score = unfit || !isDuring(reported) ? POSSIBLE : DECISIVE;
      return Optional.of(new Suspect(Cause.LEADER_CHANGE, previous, score, "it handed " + what));
    }
    long time = reported.event().getUnixMillis();
    boolean gone =
        !past.outlived(previous, time - Intervals.PERIOD.toMillis())
            && !wasHeardAfter(previous, time);
    return Optional.of(
        new Suspect(
            Cause.LEADER_CHANGE,
            previous,
            gone && !unfit ? DECISIVE : POSSIBLE,
            "it lost " + what + " in an election" + (gone ? "; it was down then, or is now" : "")));
  }

  /** It ranks above the leader changes that are a part of it. */
  private Optional<Suspect> reshaping(Reported reported, String evidence) {
    // Each new leader logs its group's members again, and so does a node that replays its log.
    boolean routine =
        reported.is("members_changed")
            && (nearby.stream().anyMatch(each -> each.is(RecordedEvents.LEADER_CHANGED))
                || isStarting(reported));
    // A cluster that starts takes up the moves that were under way or due.
    double score = LoadRules.hasJustStarted(symptoms.interval()) ? POSSIBLE : 1.1 * DECISIVE;
    return routine || !isDuring(reported)
        ? Optional.empty()
        : Optional.of(new Suspect(Cause.SPLIT_OR_MOVE, symptoms.node(), score, evidence));
  }

  /** For a node that cannot be asked now. */
  private boolean wasHeardAfter(String node, long millis) {
    return !past.nodes().contains(node)
        && past.during(millis, millis + DELAY_MILLIS).stream()
            .anyMatch(each -> Intervals.start(each) > millis && Intervals.heard(each, node));
  }

  private boolean isStarting(Reported reported) {
    return past.during(reported.node(), reported.event().getUnixMillis(), Long.MAX_VALUE).stream()
        .limit(1)
        .anyMatch(LoadRules::hasJustStarted);
  }

  private boolean hasReported(String node, String kind) {
    return nearby.stream().anyMatch(each -> each.node().equals(node) && each.is(kind));
  }

  private boolean isDuring(Reported reported) {
    long slack = Math.round(1e3 * symptoms.delay());
    long time = reported.event().getUnixMillis();
    return time >= Intervals.start(symptoms.interval()) - slack
        && time <= symptoms.interval().getEndMillis() + slack;
  }
}
