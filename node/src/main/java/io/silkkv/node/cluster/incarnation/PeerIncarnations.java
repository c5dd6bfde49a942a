package io.silkkv.node.cluster.incarnation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which other nodes Raft may talk to: those that have this node's incarnation id, and a release
 * that names it. A node is asked until it has shown both, and again once it refuses a call for its
 * id. Thread-safe.
 */
public final class PeerIncarnations implements IncarnationCheck {
  static final String RUNBOOK = "See docs/operate/runbooks.md#a-cluster-was-founded-twice";

  private static final Logger LOG = LoggerFactory.getLogger(PeerIncarnations.class);

  private final String nodeId;
  private final ShardMapHolder maps;
  private final PeerClient peers;

  /** By peer id; at most one for each node of the shard map. */
  private final Map<String, UUID> seen = new ConcurrentHashMap<>();

  /** The versions of those that are too old, by peer id. */
  private final Map<String, String> tooOld = new ConcurrentHashMap<>();

  public PeerIncarnations(String nodeId, ShardMapHolder maps, PeerClient peers) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.peers = peers;
  }

  @Override
  public @Nullable UUID own() {
    return maps.incarnationId();
  }

  /** Whether a peer has last been seen with this node's incarnation id, and is not too old. */
  public boolean accepts(String peerId) {
    return seen.containsKey(peerId) && !excludes(peerId);
  }

  @Override
  public boolean excludes(String peerId) {
    UUID theirs = seen.get(peerId);
    return (theirs != null && !theirs.equals(own())) || tooOld.containsKey(peerId);
  }

  /** Asks a node, and completes with whether it has answered with another incarnation id. */
  public CompletableFuture<Boolean> ask(NodeInfo node) {
    return peers
        .incarnationId(node.nodeId())
        .thenCompose(
            answer -> answer.map(theirs -> note(node, theirs)).orElseGet(() -> claim(node)));
  }

  /** A member that has lost its disk must learn that its cluster exists, whatever it lists. */
  private CompletableFuture<Boolean> claim(NodeInfo silent) {
    var _ = peers.meet(silent.nodeId(), Introductions.of(nodeId, maps));
    return completedFuture(false);
  }

  private CompletableFuture<Boolean> note(NodeInfo node, UUID theirs) {
    List<String> members = maps.map().nodes().stream().map(NodeInfo::peerId).toList();
    seen.keySet().retainAll(members);
    tooOld.keySet().retainAll(members);
    return peers
        .oldVersion(node)
        .thenApply(version -> {
          noteVersion(node, version.orElse(null));
          return noteIncarnation(node, theirs);
        });
  }

  private void noteVersion(NodeInfo node, @Nullable String old) {
    if (old == null) {
      tooOld.remove(node.peerId());
    } else if (!old.equals(tooOld.put(node.peerId(), old))) {
      LOG.warn("{}. They exchange nothing until it is upgraded.", tooOld(node, old));
    }
  }

  private static String tooOld(NodeInfo node, String version) {
    return "Node "
        + node.nodeId()
        + " at "
        + node.address()
        + " runs release "
        + version
        + ", but this node needs "
        + ReleaseVersion.OLDEST_PEER
        + " or later beside it";
  }

  /**
   * Why this node does not start: its cluster still runs as that of an older release. A single old
   * node in an upgraded cluster must keep no other from starting.
   */
  public Optional<String> awaitsOldNodes() {
    List<NodeInfo> nodes = maps.map().nodes();
    if (maps.usable() && nodes.stream().map(NodeInfo::peerId).anyMatch(this::accepts)) {
      return Optional.empty();
    }
    return nodes.stream()
        .flatMap(node -> Stream.ofNullable(tooOld.get(node.peerId())).map(old -> tooOld(node, old)))
        .findFirst()
        .map(why ->
            why
                + ". Stop all older nodes first, or start this one with its old release again;"
                + " see docs/operate/upgrade.md");
  }

  private boolean noteIncarnation(NodeInfo node, UUID theirs) {
    boolean news = !theirs.equals(seen.put(node.peerId(), theirs));
    if (theirs.equals(own())) {
      return false;
    }
    if (news) {
      LOG.warn(
          "The cluster was founded twice: node {} at {} belongs to incarnation {}, and this node to"
              + " {}. They exchange nothing. {}",
          node.nodeId(),
          node.address(),
          theirs,
          own(),
          RUNBOOK);
    }
    return true;
  }

  /**
   * Why this node stops; empty while its meta group can have a majority without the given nodes.
   * Which side has the data that is wanted, only the operator knows.
   *
   * @param foreign the ids of the nodes that have just answered with another incarnation id
   */
  public Optional<String> outnumbered(Collection<String> foreign, Path directory) {
    List<String> voters =
        maps.map().meta().replicas().stream()
            .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
            .map(ReplicaRef::nodeId)
            .toList();
    List<String> lost = voters.stream().filter(foreign::contains).toList();
    if (2 * lost.size() < voters.size()) {
      return Optional.empty();
    }
    return Optional.of(
        "cluster "
            + maps.map().clusterId()
            + " was founded twice. "
            + directory
            + " belongs to incarnation "
            + own()
            + ", which has no majority without "
            + String.join(" and ", lost)
            + " of another incarnation. Keep this directory: it may hold the only copy of its data. "
            + RUNBOOK);
  }
}
