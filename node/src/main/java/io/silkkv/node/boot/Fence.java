package io.silkkv.node.boot;

import io.silkkv.node.cluster.incarnation.PeerIncarnations;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.cluster.view.ClusterView;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.MapChanges;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's shard map with those of the others, before Raft starts and then every two
 * seconds. It needs no quorum. So it stops old members of a recovered cluster, which could form a
 * quorum of their own, and finds a meta leader that moved while this node was down. It also stops a
 * node whose cluster was founded again by a majority. One comparison at a time.
 *
 * <p>While the {@link ClusterView} shows that all nodes which it watches agree, it asks only one of
 * the others, in turn.
 */
public final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);
  private static final long SECONDS = 2;

  private final DataDirectory directory;
  private final String peerId;
  private final ShardMapHolder maps;
  private final PeerClient peers;
  private final PeerIncarnations incarnations;

  /** Written once, by the comparison that ends the node. */
  private volatile boolean fenced;

  /** Confined to the control loop's thread. */
  private int turn;

  private Fence(DataDirectory directory, ShardMapHolder maps, PeerClient peers) {
    this.directory = directory;
    this.peerId = directory.identity().peerId();
    this.maps = maps;
    this.peers = peers;
    this.incarnations = new PeerIncarnations(directory.identity().nodeId(), maps, peers);
  }

  /**
   * What one node has said.
   *
   * @param map null when it has no news, or gives no usable answer in time
   * @param foreign whether it belongs to another incarnation
   */
  private record Answer(String nodeId, @Nullable ShardMap map, boolean foreign) {}

  /**
   * Puts the stored moves into effect, and watches until the loop ends.
   *
   * @return what it finds out about the incarnation ids of the other nodes
   * @throws StartException when the node is elsewhere, a majority belongs to another incarnation,
   *     or its cluster runs too old a release
   * @throws DataDirectoryException when its cluster was recovered without it
   */
  public static PeerIncarnations start(
      NodeConfig config,
      DataDirectory directory,
      ShardMapHolder maps,
      PeerClient peers,
      ClusterView view,
      FaultHandler faults,
      ControlLoop loop)
      throws IOException {
    Fence fence = new Fence(directory, maps, peers);
    fence.admit(config);
    // It writes a file when the node has missed a recovery.
    Executor serialExecutor = loop.serialExecutor();
    Runnable look =
        () -> {
          List<NodeInfo> nodes = fence.inDoubt(view);
          if (!nodes.isEmpty()) {
            var _ =
                fence
                    .ask(nodes, maps.confirmed() ? maps.map() : null)
                    .thenAcceptAsync(theirs -> fence.compare(theirs, faults), serialExecutor);
          }
        };
    loop.every("fence", Duration.ofSeconds(SECONDS), look);
    return fence.incarnations;
  }

  private List<NodeInfo> inDoubt(ClusterView view) {
    ShardMap map = maps.map();
    List<NodeInfo> unknown =
        others().stream()
            .filter(node -> !incarnations.accepts(node.peerId()) || !view.agrees(node, map))
            .toList();
    boolean allAgree =
        !view.watched().isEmpty()
            && unknown.stream().map(NodeInfo::nodeId).noneMatch(view.watched()::contains);
    return allAgree && !unknown.isEmpty()
        ? List.of(unknown.get(Math.floorMod(turn++, unknown.size())))
        : unknown;
  }

  /** None until this node has its incarnation id. */
  private List<NodeInfo> others() {
    List<NodeInfo> nodes = maps.incarnationId() == null ? List.of() : maps.map().nodes();
    return nodes.stream()
        .filter(node -> !node.nodeId().equals(directory.identity().nodeId()))
        .toList();
  }

  private void compare(List<Answer> theirs, FaultHandler faults) {
    if (fenced) {
      return;
    }
    try {
      checkIncarnation(theirs);
      newest(theirs).ifPresent(this::follow);
    } catch (DataDirectoryException | StartException e) {
      fenced = true;
      faults.fatal("this node is no member any more", e);
    } catch (RuntimeException e) {
      LOG.debug("the maps of the other nodes cannot be compared now", e);
    }
  }

  private void admit(NodeConfig config) throws IOException {
    AddressChanges moves = directory.readMoves();
    AddressChanges.Move own = moves.of(peerId);
    if (own != null) {
      checkLeft(own.from());
    }
    maps.move(moves);
    List<Answer> theirs = ask(others(), null).join();
    checkIncarnation(theirs);
    incarnations.awaitsOldNodes().ifPresent(Fence::refuse);
    ShardMap newer = newest(theirs).orElse(null);
    if (newer == null) {
      return;
    }
    follow(newer);
    if (own == null && maps.confirmed()) {
      checkNotLeftBehind(config, newer);
    }
  }

  private void checkIncarnation(List<Answer> theirs) {
    List<String> foreign = theirs.stream().filter(Answer::foreign).map(Answer::nodeId).toList();
    incarnations.outnumbered(foreign, directory.root()).ifPresent(Fence::refuse);
  }

  private static void refuse(String why) {
    throw new StartException(StartException.BAD_INPUT, why);
  }

  /** Two processes with one peer id would vote twice. */
  private void checkLeft(NodeInfo old) {
    if (peers.status(old).join().filter(status -> status.getPeerId().equals(peerId)).isPresent()) {
      throw new StartException(
          StartException.IN_USE,
          "node "
              + old.nodeId()
              + " still runs at "
              + old.address()
              + ". Stop it, then copy its data directory again: this copy lacks its latest writes");
    }
  }

  /** What a move leaves on the old machine lacks the votes and writes since. */
  private void checkNotLeftBehind(NodeConfig config, ShardMap newer) throws IOException {
    NodeInfo there = newer.findNode(config.self().id());
    boolean shares =
        newer.groups().stream()
            .anyMatch(group -> group.replicaOf(peerId) != null && group.replicas().size() > 1);
    NodeInfo here = maps.map().findNode(config.self().id());
    if (shares
        && there != null
        && here != null
        && !there.raftAddress().equals(here.raftAddress())
        && !AddressCheck.reaches(there.raftAddress(), config)) {
      throw new StartException(
          StartException.BAD_INPUT,
          "node "
              + there.nodeId()
              + " has moved to the raft-address "
              + there.raftAddress()
              + ", so "
              + directory.root()
              + " is an outdated copy. Only if the node never ran there, run 'silkkv readdress' here");
    }
  }

  private void follow(ShardMap newer) {
    // Before the map: a new node may get its first one just now.
    boolean confirmed = maps.confirmed();
    ShardMap own = maps.recorded();
    if (newer.recoveries() > own.recoveries() && (confirmed || newer.hasForgotten(peerId))) {
      throw directory.fence();
    }
    for (NodeInfo node : own.nodes()) {
      NodeInfo now = newer.findNode(node.nodeId());
      if (confirmed
          && newer.version() > own.version()
          && now != null
          && !now.isAt(node)
          && now.peerId().equals(node.peerId())
          && !now.peerId().equals(peerId)) {
        maps.move(new AddressChanges(List.of(new AddressChanges.Move(node, now))));
      }
    }
  }

  private Optional<ShardMap> newest(List<Answer> theirs) {
    ShardMap own = maps.map();
    Comparator<ShardMap> age =
        Comparator.comparingInt(ShardMap::recoveries).thenComparingLong(ShardMap::version);
    return theirs.stream()
        .flatMap(answer -> Stream.ofNullable(answer.map()))
        .filter(map -> map.clusterId().equals(own.clusterId()))
        .filter(map -> map.incarnationId().equals(maps.incarnationId()))
        .filter(map -> age.compare(map, own) > 0)
        .max(age);
  }

  /**
   * @param known maps that have no news beyond it may be left out; null to get all
   */
  private CompletableFuture<List<Answer>> ask(List<NodeInfo> nodes, @Nullable ShardMap known) {
    var answers = nodes.stream().map(node -> ask(node, known)).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Answer> ask(NodeInfo node, @Nullable ShardMap known) {
    if (incarnations.accepts(node.peerId())) {
      return askForMap(node, known);
    }
    return askForIncarnation(node)
        .thenCompose(answer ->
            incarnations.accepts(node.peerId())
                ? askForMap(node, known)
                : CompletableFuture.completedFuture(answer));
  }

  private CompletableFuture<Answer> askForIncarnation(NodeInfo node) {
    return incarnations.ask(node).thenApply(foreign -> new Answer(node.nodeId(), null, foreign));
  }

  private CompletableFuture<Answer> askForMap(NodeInfo node, @Nullable ShardMap known) {
    GetShardMapRequest.Builder request = MapChanges.request(known);
    return peers
        .shardMap(node.nodeId(), request.build(), SECONDS)
        .thenApply(response -> new Answer(node.nodeId(), MapChanges.read(known, response), false))
        .exceptionallyCompose(failure -> askForIncarnation(node));
  }
}
