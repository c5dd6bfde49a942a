package io.silkkv.node.serve.ready;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.view.ClusterView;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Whether this node reaches a leader. One of any group is enough, so the outage of a group makes no
 * node look cut off. There are three proofs:
 *
 * <ul>
 *   <li>It leads a group itself. A leader without a majority steps down.
 *   <li>It follows a leader, which also answers on the client port, where calls are forwarded.
 *   <li>The leader of any other group answers, while no group in which this node votes has a leader
 *       that it does not hear. This is the proof of a node without votes.
 * </ul>
 *
 * <p>It reads the {@link ClusterView}, and lets that watch all nodes while it has no proof. Groups
 * without shards do not count. Time is counted in the view's rounds, so a pause of the process is
 * no loss of contact. Works on the view's thread; any thread may ask for the results.
 */
public final class LeaderContact {
  private static final Duration TICK = ClusterView.ROUND;

  /** A proof that is missing for so many ticks is looked for at all nodes. */
  private static final int SEARCH_TICKS = 2;

  /** Short election timeouts do not make a peer answer sooner. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_NAMES = 5;

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final ClusterView view;

  /** Ticks that outlast an election with a split vote. */
  private final long timeout;

  private volatile String problem = "reaches no leader yet";

  /** By group: the ticks in which this voter knew no leader of it, but had contact with another. */
  private volatile Map<Long, Long> leaderless = Map.of();

  // Below: confined to the view's thread. Nodes are named by their ids, and times are ticks.
  private long now;
  private long provedAt;

  /** When it last saw a proof, which may have been older. */
  private long foundAt;

  /** The node whose status was the last proof; empty for this one, and during a search. */
  private String prover = "";

  /** The last leader that answered, but that this node as its voter did not follow. */
  private String unheard = "";

  private long unheardAt;

  /**
   * @param electionTimeout the longest
   */
  public LeaderContact(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      ClusterView view,
      Duration electionTimeout) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.view = view;
    this.timeout =
        Math.max(MIN_TIMEOUT.dividedBy(TICK), electionTimeout.multipliedBy(3).dividedBy(TICK));
    // A node starts without contact.
    this.now = timeout;
  }

  /** Why the node has had no contact for longer than an election takes; else empty. */
  String problem() {
    return problem;
  }

  /** For how long this voter has known no leader of a group; zero while an election explains it. */
  public Duration leaderless(long group) {
    long ticks = leaderless.getOrDefault(group, 0L);
    return ticks < timeout ? Duration.ZERO : TICK.multipliedBy(ticks);
  }

  /**
   * Whether a group has lacked a leader for so long that a starting node should not wait for it.
   */
  public boolean isOut(long group) {
    return leaderless.getOrDefault(group, 0L) >= 3 * timeout;
  }

  /** After each round of the view. */
  public void tick() {
    now++;
    look();
    if (now - foundAt >= SEARCH_TICKS) {
      prover = "";
      view.alsoWatch(_ -> true);
    }

    ShardMap map = maps.map();
    boolean inContact = now - provedAt < timeout;
    Map<Long, Long> counted = new HashMap<>();
    for (LocalGroup group : replicas.groups()) {
      if (group.leaderPeerId() == null && votes(map, group.number())) {
        counted.put(
            group.number(), leaderless.getOrDefault(group.number(), 0L) + (inContact ? 1 : 0));
      }
    }
    leaderless = counted;
    if (!inContact) {
      problem = "reaches no leader" + cause(map);
    }
  }

  /** Looks for a proof. Also between two ticks, when the view has changed. */
  public void look() {
    ShardMap map = maps.map();
    if (replicas.groups().stream()
        .anyMatch(group -> group.leads() && !isEmpty(map, group.number()))) {
      proved("", 0);
      return;
    }

    boolean voter = map.groups().stream().anyMatch(group -> votes(map, group.number()));
    String stranger = "";
    for (String nodeId : candidates()) {
      NodeStatus node = view.statuses().get(nodeId);
      List<Long> led = node == null ? List.of() : ledBy(map, node);
      // The search for another proof must not wait until this node counts as silent.
      if (node == null || led.isEmpty() || view.owes(nodeId)) {
        continue;
      }
      if (!voter || led.stream().anyMatch(group -> follows(node.getPeerId(), group))) {
        proved(nodeId, view.roundsSinceAnswer(nodeId));
        return;
      } else if (led.stream().anyMatch(group -> votes(map, group))) {
        unheard = nodeId;
        unheardAt = now;
      } else if (stranger.isEmpty()) {
        stranger = nodeId;
      }
    }
    if (!stranger.isEmpty() && now - unheardAt >= timeout) {
      proved(stranger, view.roundsSinceAnswer(stranger));
    }
  }

  /** The last prover comes first, so that the view goes on watching the same nodes. */
  private List<String> candidates() {
    List<String> nodeIds = new ArrayList<>(view.watched());
    if (nodeIds.remove(prover)) {
      nodeIds.addFirst(prover);
    }
    return nodeIds;
  }

  /** Only a leader's own word counts: others may name one that is gone. */
  private static List<Long> ledBy(ShardMap map, NodeStatus node) {
    return node.getGroupsList().stream()
        .filter(group -> group.getRole().equals("LEADER") && !isEmpty(map, group.getNumber()))
        .map(GroupStatus::getNumber)
        .toList();
  }

  /**
   * @param age of the last answer on the prover's client port
   */
  private void proved(String by, int age) {
    if (!by.equals(prover) || now - foundAt >= SEARCH_TICKS) {
      view.alsoWatch(by::equals);
    }
    prover = by;
    foundAt = now;
    provedAt = Math.max(provedAt, now - age);
    problem = "";
  }

  private String cause(ShardMap map) {
    List<String> silent =
        view.watched().stream()
            .filter(node -> !view.statuses().containsKey(node) || view.owes(node))
            .toList();
    if (now - unheardAt < timeout) {
      return "; " + unheard + " leads and answers, but is not heard on the Raft port";
    }
    for (NodeInfo node : map.nodes()) {
      if (silent.contains(node.nodeId())
          && map.groups().stream().anyMatch(group -> follows(node.peerId(), group.number()))) {
        return "; " + node.nodeId() + " leads, but gives no answer on the client port";
      }
    }
    if (silent.isEmpty()) {
      return "; no node is known to lead";
    }
    return "; no answer from "
        + silent.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
        + (silent.size() > MAX_NAMES ? " and others" : "");
  }

  private boolean follows(String leaderPeerId, long number) {
    LocalGroup group = replicas.group(number);
    return group != null && leaderPeerId.equals(group.leaderPeerId());
  }

  /** A replica that is leaving hears no leader once it is out, which the map says only later. */
  private boolean votes(ShardMap map, long number) {
    var group = map.group(number);
    ReplicaRef own = group == null ? null : group.replicaOf(peerId);
    return own != null && own.role() == ReplicaRef.Role.VOTER && !isEmpty(map, number);
  }

  private static boolean isEmpty(ShardMap map, long number) {
    return map.group(number) != null && map.shardsOf(number).isEmpty();
  }
}
