package io.silkkv.node.founding;

import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.FoundingCheck;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The founding ids with which the other nodes have last been seen. A node is asked until it has
 * shown this node's id, and again once it refuses a call for that. Thread-safe.
 */
public final class PeerFoundings implements FoundingCheck {
  static final String RUNBOOK = "See docs/runbooks.md#a-cluster-was-founded-twice";

  private static final Logger LOG = LoggerFactory.getLogger(PeerFoundings.class);

  private final ShardMapHolder maps;
  private final PeerClient peers;

  /** By peer id; at most one for each node of the shard map. */
  private final Map<String, UUID> seen = new ConcurrentHashMap<>();

  public PeerFoundings(ShardMapHolder maps, PeerClient peers) {
    this.maps = maps;
    this.peers = peers;
  }

  @Override
  public @Nullable UUID own() {
    return maps.foundingId();
  }

  @Override
  public boolean hasOwn(String peerId) {
    UUID theirs = seen.get(peerId);
    return theirs != null && theirs.equals(own());
  }

  @Override
  public boolean hasAnother(String peerId) {
    UUID theirs = seen.get(peerId);
    return theirs != null && !theirs.equals(own());
  }

  /** Asks a node, and completes with whether it has answered with another founding id. */
  public CompletableFuture<Boolean> ask(NodeInfo node) {
    return peers
        .foundingId(node.nodeId())
        .thenApply(answer -> answer.map(theirs -> note(node, theirs)).orElse(false));
  }

  private boolean note(NodeInfo node, UUID theirs) {
    seen.keySet().retainAll(maps.map().nodes().stream().map(NodeInfo::peerId).toList());
    boolean news = !theirs.equals(seen.put(node.peerId(), theirs));
    if (theirs.equals(own())) {
      return false;
    }
    if (news) {
      LOG.warn(
          "The cluster was founded twice: node {} at {} belongs to founding {}, and this node to"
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
   * @param foreign the ids of the nodes that have just answered with another founding id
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
            + " belongs to founding "
            + own()
            + ", which has no majority without "
            + String.join(" and ", lost)
            + " of another founding. Keep this directory: it may hold the only copy of its data. "
            + RUNBOOK);
  }
}
