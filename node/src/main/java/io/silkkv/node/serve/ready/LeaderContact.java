package io.silkkv.node.serve.ready;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.router.MapChanges;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardLeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
 * <p>A node that has a proof asks one peer once a second. Groups without shards do not count. Time
 * is counted in ticks, so a pause of the process is no loss of contact. Works on the control loop's
 * thread; any thread may ask for the results.
 */
public final class LeaderContact {
  /** How long a peer may take to answer. An overloaded one is slow, but not cut off. */
  public static final long ANSWER_SECONDS = 4;

  static final Duration TICK = Duration.ofMillis(200);

  private static final long SECOND = Duration.ofSeconds(1).dividedBy(TICK);

  /** Short election timeouts do not make a peer answer sooner. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_NAMES = 5;

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final BiFunction<String, GetShardMapRequest, CompletableFuture<GetShardMapResponse>> ask;
  private final ControlLoop loop;

  /** Ticks that outlast an election with a split vote. */
  private final long timeout;

  private volatile String problem = "reaches no leader yet";

  /** By group: the ticks in which this voter knew no leader of it, but had contact with another. */
  private volatile Map<Long, Long> leaderless = Map.of();

  // Below: confined to the loop's thread. Nodes are named by their ids, and times are ticks.
  private final Set<String> asking = new HashSet<>();
  private final Set<String> silent = new TreeSet<>();
  private long now;
  private long provedAt;
  private long askedAllAt;

  /** The node whose answer alone was the last proof. */
  private @Nullable String prover;

  /** The last leader that answered, but that this node as its voter did not follow. */
  private String unheard = "";

  private long unheardAt;

  /**
   * @param ask calls {@code GetShardMap} at a node, with a deadline. An event loop answers that,
   *     however busy the node's other threads and its disks are
   * @param electionTimeout the longest
   */
  public LeaderContact(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      BiFunction<String, GetShardMapRequest, CompletableFuture<GetShardMapResponse>> ask,
      Duration electionTimeout,
      ControlLoop loop) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.ask = ask;
    this.loop = loop;
    this.timeout =
        Math.max(MIN_TIMEOUT.dividedBy(TICK), electionTimeout.multipliedBy(3).dividedBy(TICK));
    // A node starts without contact.
    this.now = timeout;
  }

  /** Why the node has had no contact for longer than an election takes; else empty. */
  String problem() {
    return problem;
  }

  /** Whether the node has had no contact for longer than an election takes, or none yet. */
  public boolean isLost() {
    return !problem.isEmpty();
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

  void tick() {
    now++;
    ShardMap map = maps.map();
    if (replicas.groups().stream()
        .anyMatch(group -> group.leads() && !isEmpty(map, group.number()))) {
      proved(null);
    } else if (maps.confirmed() && now - provedAt >= SECOND) {
      worthAsking(map).forEach(node -> ask(map, node));
    }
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

  private List<NodeInfo> worthAsking(ShardMap map) {
    NodeInfo last = prover == null ? null : map.findNode(prover);
    if (last != null && now - provedAt < 2 * SECOND) {
      return List.of(last);
    }
    Set<String> peers = new HashSet<>();
    for (LocalGroup group : replicas.groups()) {
      String leader = group.leaderPeerId();
      if (leader != null) {
        peers.add(leader);
      }
    }
    if (now - askedAllAt >= SECOND) {
      askedAllAt = now;
      map.groups().forEach(group -> group.replicas().forEach(each -> peers.add(each.peerId())));
    }
    peers.remove(peerId);
    return map.nodes().stream().filter(node -> peers.contains(node.peerId())).toList();
  }

  private void ask(ShardMap map, NodeInfo node) {
    if (asking.add(node.nodeId())) {
      var _ =
          ask.apply(node.nodeId(), MapChanges.request(map).build())
              .whenCompleteAsync((answer, failure) -> heard(node, answer), loop::execute);
    }
  }

  private void heard(NodeInfo node, @Nullable GetShardMapResponse answer) {
    String nodeId = node.nodeId();
    asking.remove(nodeId);
    if (answer == null) {
      silent.add(nodeId);
      return;
    }
    silent.remove(nodeId);
    ShardMap map = maps.map();
    // Only a leader's own answer counts: others may name one that is gone.
    List<Long> led =
        answer.getLeadersList().stream()
            .filter(leader -> leader.getNodeId().equals(nodeId))
            .map(ShardLeader::getGroup)
            .filter(group -> !isEmpty(map, group))
            .toList();
    if (led.isEmpty()) {
      return;
    }
    if (map.groups().stream().noneMatch(group -> votes(map, group.number()))
        || led.stream().anyMatch(group -> follows(node, group))) {
      proved(nodeId);
    } else if (led.stream().anyMatch(group -> votes(map, group))) {
      unheard = nodeId;
      unheardAt = now;
    } else if (now - unheardAt >= timeout) {
      proved(null);
    }
  }

  private void proved(@Nullable String by) {
    provedAt = now;
    prover = by;
    silent.clear();
    problem = "";
  }

  private String cause(ShardMap map) {
    silent.removeIf(nodeId -> map.findNode(nodeId) == null);
    if (now - unheardAt < timeout) {
      return "; " + unheard + " leads and answers, but is not heard on the Raft port";
    }
    for (NodeInfo node : map.nodes()) {
      if (silent.contains(node.nodeId())
          && map.groups().stream().anyMatch(group -> follows(node, group.number()))) {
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

  private boolean follows(NodeInfo leader, long number) {
    LocalGroup group = replicas.group(number);
    return group != null && leader.peerId().equals(group.leaderPeerId());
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
