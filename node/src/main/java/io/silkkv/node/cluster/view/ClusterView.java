package io.silkkv.node.cluster.view;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.cluster.view.ClientPort.Need;
import io.silkkv.node.cluster.view.PulseReports.Report;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PeerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the others without asking: their statuses and delays, which the pulse
 * brings when they change. It watches the nodes that share a group with this one, and at the
 * coordinator all. A node counts as answering only while its {@link ClientPort} does. Its readers
 * count no silence of their own, but ask {@link #isSilent}.
 *
 * <p>A status may be seconds old, and has no log indexes or shards. So a decision of safety asks
 * the nodes themselves.
 *
 * <p>It works on one thread, in rounds of half a second. Methods that name no thread are for any,
 * and none waits.
 */
public final class ClusterView {
  /** Between two calls of {@link #round}. */
  public static final Duration ROUND = Pulse.PERIOD;

  private final String nodeId;
  private final ShardMapHolder maps;
  private final PeerClient client;
  private final LongSupplier nanoTime;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final Runnable refresh = new PeriodicTask("the view of the cluster", this::refresh);

  /** When each watched node was last heard on both ports, by node id. */
  private final Map<String, Long> heardAt = new ConcurrentHashMap<>();

  // Below: written by the thread.
  private volatile @Nullable Sources sources;
  private volatile Map<String, Peer> peers = Map.of();
  private volatile Map<String, NodeStatus> statuses = Map.of();
  private volatile Set<String> silent = Set.of();

  // Below: confined to the thread.
  private List<String> neighbours = List.of();
  private List<String> closedPorts = List.of();
  private Predicate<String> wanted = _ -> false;
  private @Nullable Choice choice;
  private PeerReport own = PeerReport.getDefaultInstance();
  private @Nullable NodeStatus ownStatus;

  private record Sources(
      Pulse pulse, PulseReports reports, BooleanSupplier coordinates, Executor thread) {}

  /** All that decides which nodes are watched. */
  private record Choice(long mapVersion, boolean coordinates, Predicate<String> wanted) {}

  private static final class Peer {
    private final String peerId;
    private final ClientPort port;

    /** In the last round; confined to the thread. */
    private @Nullable Heard heard;

    Peer(String peerId, ClientPort port) {
      this.peerId = peerId;
      this.port = port;
    }
  }

  public ClusterView(String nodeId, ShardMapHolder maps, PeerClient client, LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.client = client;
    this.nanoTime = nanoTime;
  }

  /**
   * Begins to listen, before the first {@link #round}.
   *
   * @param coordinates whether this node leads the meta group
   * @param thread that of the rounds
   */
  public void follow(Pulse pulse, BooleanSupplier coordinates, Executor thread) {
    PulseReports reports = new PulseReports(pulse, nanoTime, this::refreshSoon);
    sources = new Sources(pulse, reports, coordinates, thread);
    pulse.listen(reports);
  }

  /** The listener runs on the thread, after each change of the {@link #statuses}. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Those of this node and of the watched nodes that answer, by node id. It is the same object
   * until one changes.
   */
  public Map<String, NodeStatus> statuses() {
    return statuses;
  }

  /** The ids of the other nodes that it watches. */
  public Set<String> watched() {
    return peers.keySet();
  }

  /** Whether a watched node has not been heard for three seconds in which this process ran. */
  public boolean isSilent(String node) {
    return silent.contains(node);
  }

  /** When a watched node was last heard, by this node's clock. */
  public OptionalLong heardAt(String node) {
    Long nanos = heardAt.get(node);
    return nanos == null ? OptionalLong.empty() : OptionalLong.of(nanos);
  }

  /** Whether a node answers, and reports a map of the same recovery that is no newer. */
  public boolean agrees(NodeInfo node, ShardMap map) {
    Sources from = sources;
    Report report = from == null ? null : from.reports.of(node.peerId());
    return report != null
        && statuses.containsKey(node.nodeId())
        && report.message().getRecoveries() == map.recoveries()
        && report.status().getShardMapVersion() <= map.version();
  }

  /** The ids of the nodes that share a group with this one. For the thread. */
  public List<String> neighbours() {
    return neighbours;
  }

  /** Null unless a node has been heard in the last round. For the thread. */
  public @Nullable Heard heard(String node) {
    Peer peer = peers.get(node);
    return peer == null ? null : peer.heard;
  }

  /** Whether the client port of a watched node owes an answer. For the thread. */
  public boolean owes(String node) {
    return Objects.requireNonNull(peers.get(node)).port.owes();
  }

  /** Since the client port of a watched node last answered. For the thread. */
  public int roundsSinceAnswer(String node) {
    return Objects.requireNonNull(peers.get(node)).port.roundsSinceAnswer();
  }

  /** From the next round on it also watches the nodes with these ids. For the thread. */
  public void alsoWatch(Predicate<String> nodeIds) {
    wanted = nodeIds;
  }

  /** Replaces what the others know of this node, unless it is the same. For the thread. */
  public void report(NodeStatus status, DelayReport delays) {
    boolean changed = !status.equals(ownStatus);
    int recoveries = maps.map().recoveries();
    if (!changed
        && recoveries == own.getRecoveries()
        && delays.equals(own.getDelays())
        && closedPorts.equals(own.getClosedPortsList())) {
      return;
    }
    own =
        PeerReport.newBuilder()
            .setStatus(changed ? status.toByteString() : own.getStatus())
            .setDelays(delays)
            .setRecoveries(recoveries)
            .addAllClosedPorts(closedPorts)
            .build();
    sources().pulse.publish(own.toByteArray());
    if (changed) {
      ownStatus = status;
      refresh();
    }
  }

  /**
   * For the thread, twice a second.
   *
   * @param resting whether only the ports of {@link #alsoWatch} are needed
   */
  public void round(boolean resting) {
    Sources from = sources();
    choose(from);
    Set<String> doubted = new HashSet<>();
    for (Peer peer : peers.values()) {
      Report report = from.reports.of(peer.peerId);
      doubted.addAll(report == null ? List.of() : report.message().getClosedPortsList());
    }

    List<String> closed = new ArrayList<>();
    peers.forEach((node, peer) -> {
      Report report = from.reports.of(peer.peerId);
      Need used = !resting || wanted.test(node) ? Need.USED : Need.UNUSED;
      peer.heard =
          peer.port.round(
              report == null ? null : report.heard(), doubted.contains(node) ? Need.DOUBTED : used);
      if (report != null && peer.port.owes()) {
        closed.add(node);
      }
      if (peer.heard != null && !peer.port.owes()) {
        heardAt.put(node, report == null ? nanoTime.getAsLong() : report.echoedAt());
      }
    });
    closedPorts = closed;
    refresh();
  }

  private void choose(Sources from) {
    ShardMap map = maps.map();
    Choice next = new Choice(map.version(), from.coordinates.getAsBoolean(), wanted);
    if (!maps.confirmed() || next.equals(choice)) {
      return;
    }
    choice = next;
    neighbours =
        map.groups().stream()
            .filter(group -> group.replicaOn(nodeId) != null)
            .map(Group::replicas)
            .flatMap(List::stream)
            .map(ReplicaRef::nodeId)
            .filter(other -> !other.equals(nodeId))
            .distinct()
            .toList();
    Map<String, Peer> chosen = new TreeMap<>();
    for (NodeInfo node : map.nodes()) {
      String id = node.nodeId();
      if (!id.equals(nodeId) && (next.coordinates || neighbours.contains(id) || wanted.test(id))) {
        Peer known = peers.get(id);
        boolean same = known != null && known.peerId.equals(node.peerId());
        chosen.put(id, same ? Objects.requireNonNull(known) : watch(node, chosen.size(), from));
      }
    }
    peers = Collections.unmodifiableMap(chosen);
    heardAt.keySet().retainAll(chosen.keySet());
    from.reports.retain(map.nodes().stream().map(NodeInfo::peerId).collect(Collectors.toSet()));
    from.pulse.include(
        chosen.values().stream().map(peer -> peer.peerId).collect(Collectors.toSet()));
  }

  private Peer watch(NodeInfo node, int turn, Sources from) {
    Predicate<NodeStatus> isOwn = status -> status.getPeerId().equals(node.peerId());
    var calls =
        new ClientPort.Calls(
            () -> client.delays(node.nodeId()),
            () -> client.status(node).thenApply(said -> said.filter(isOwn)));
    return new Peer(node.peerId(), new ClientPort(calls, turn, from.thread, nanoTime, refresh));
  }

  private void refreshSoon() {
    if (refreshing.compareAndSet(false, true)) {
      sources().thread.execute(refresh);
    }
  }

  private void refresh() {
    refreshing.set(false);
    Map<String, NodeStatus> next = new TreeMap<>();
    if (ownStatus != null) {
      next.put(nodeId, ownStatus);
    }
    peers.forEach((node, peer) -> {
      Report report = sources().reports.of(peer.peerId);
      NodeStatus status = report == null ? peer.port.status() : report.status();
      if (status != null && peer.port.answers() && status.getPeerId().equals(peer.peerId)) {
        next.put(node, status);
      }
    });
    silent =
        peers.entrySet().stream()
            .filter(peer -> peer.getValue().port.isSilent())
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    if (!next.equals(statuses)) {
      statuses = Collections.unmodifiableMap(next);
      listeners.forEach(Runnable::run);
    }
  }

  private Sources sources() {
    return Objects.requireNonNull(sources, "the view follows no pulse yet");
  }
}
