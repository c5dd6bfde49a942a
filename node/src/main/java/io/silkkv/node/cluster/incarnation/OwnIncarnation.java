package io.silkkv.node.cluster.incarnation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.BindableService;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.node.platform.storage.IncarnationFile;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a running node its incarnation id, which tells its cluster from any other that was founded
 * from the same settings. Until then the node opens no Raft group and reads nothing from the meta
 * shard. It has the id from its {@link FirstStart}, or else takes that of the nodes that have a
 * shard map.
 *
 * <p>Its rounds do not overlap; all else is thread-safe.
 */
public final class OwnIncarnation {
  private static final Logger LOG = LoggerFactory.getLogger(OwnIncarnation.class);
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final String NO_MAP = "no node that has a shard map answers";

  private final String nodeId;
  private final String peerId;
  private final ShardMapHolder maps;
  private final PeerClient peers;
  private final ControlLoop loop;
  private final Executor disk;
  private final DataDirectory directory;

  /** Whether the directory had a shard map before this start. It may have lost it since. */
  private final boolean served;

  /** The groups that had started before this process did, if the id came from the disk. */
  private final Set<Long> startedBefore;

  // Below: written by one round at a time.
  private volatile CompletableFuture<Void> round = completedFuture(null);
  private volatile IncarnationFile stored;
  private volatile String awaited = NO_MAP;
  private volatile boolean open;

  /** Takes the incarnation id from the disk, or else asks the other nodes once. Waits for them. */
  public OwnIncarnation(
      DataDirectory directory, ShardMapHolder maps, PeerClient peers, ControlLoop loop)
      throws IOException {
    this.nodeId = directory.identity().nodeId();
    this.peerId = directory.identity().peerId();
    this.maps = maps;
    this.peers = peers;
    this.loop = loop;
    this.disk = loop.serialExecutor();
    this.served = directory.hasServed();
    this.directory = directory;
    this.stored = read();
    if (maps.confirmed()) {
      keep(maps.map().incarnationId());
      this.startedBefore = Set.of();
      return;
    }
    UUID id = stored.id();
    if (id != null) {
      maps.belongTo(id);
    }
    IncarnationSurvey survey = survey().join();
    this.startedBefore = id == null ? Set.of() : survey.startedGroups(node -> true);
    if (id == null) {
      follow(survey);
    }
  }

  private IncarnationFile read() throws IOException {
    try {
      return IncarnationFile.read(directory);
    } catch (DataDirectoryException damaged) {
      if (!maps.confirmed()) {
        throw damaged;
      }
      return IncarnationFile.NONE;
    }
  }

  /** The stored shard map has the id too, so a full disk is no reason not to start. */
  private void keep(UUID id) {
    try {
      store(id, stored.started());
    } catch (UncheckedIOException e) {
      LOG.warn("cannot store the incarnation id; the next start tries again", e);
    }
  }

  /**
   * Opens the node's first groups: now if it can, and else once it has its incarnation id.
   *
   * @param groups takes those in which this node may have acknowledged writes, whatever its disk
   *     shows
   */
  public void open(Consumer<Set<Long>> groups) {
    // Where an older release has left logs without an id, only those may be able to tell it.
    if (maps.incarnationId() != null || served) {
      openGroups(groups);
    }
    loop.every(
        "founding",
        PERIOD,
        () -> {
          if (round.isDone() && (maps.incarnationId() == null || !open)) {
            round = round(groups);
          }
        });
  }

  private CompletableFuture<Void> round(Consumer<Set<Long>> groups) {
    CompletableFuture<Void> found =
        maps.incarnationId() == null
            ? survey().thenAcceptAsync(this::follow, disk)
            : completedFuture(null);
    return found
        .thenRunAsync(
            () -> {
              if (maps.incarnationId() != null && !open) {
                openGroups(groups);
              }
            },
            disk)
        .exceptionally(failure -> {
          await("it has failed, and tries again: " + failure.getCause());
          return null;
        });
  }

  private void openGroups(Consumer<Set<Long>> groups) {
    Set<Long> started = new TreeSet<>();
    if (!maps.confirmed()
        && maps.map().nodes().stream().map(NodeInfo::peerId).anyMatch(peerId::equals)) {
      started.addAll(stored.started());
      started.addAll(startedBefore);
    }
    groups.accept(started);
    open = true;
  }

  private CompletableFuture<IncarnationSurvey> survey() {
    return IncarnationSurvey.take(
        peers, maps.map().nodes().stream().filter(node -> !node.nodeId().equals(nodeId)).toList());
  }

  /**
   * A peer of the first map must not vote in the groups that have started: it may have lost files.
   */
  private void follow(IncarnationSurvey survey) {
    Map<UUID, Set<String>> incarnations = survey.largestIncarnations();
    if (incarnations.size() > 1) {
      await(
          "the other nodes belong to different incarnations, "
              + incarnations
              + ". "
              + PeerIncarnations.RUNBOOK);
      return;
    }
    for (var founding : incarnations.entrySet()) {
      if (founding.getValue().stream().anyMatch(survey::knows)) {
        Set<Long> started = survey.startedGroups(founding.getValue()::contains);
        started.add(ShardMap.META_SHARD_ID);
        belongTo(founding.getKey(), started);
        return;
      }
    }
    await(NO_MAP);
  }

  private void await(String why) {
    if (!why.equals(awaited)) {
      awaited = why;
      LOG.info("waits for its incarnation id: {}", why);
    }
  }

  private void belongTo(UUID id, Set<Long> started) {
    store(id, started);
    maps.belongTo(id);
    LOG.info("belongs to incarnation {} of its cluster", id);
  }

  private void store(UUID id, Set<Long> started) {
    IncarnationFile next = stored.belongingTo(id, started);
    try {
      if (!next.equals(stored)) {
        next.write(directory);
        stored = next;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the first groups are open, so that the node may read the meta shard. */
  public boolean isOpen() {
    return open;
  }

  /** Why the node has no incarnation id, or cannot open its groups; empty once they are open. */
  public String problem() {
    return open && maps.incarnationId() != null ? "" : awaited;
  }

  /** What nodes with empty data directories call. */
  public BindableService service() {
    return FirstStartEndpoint.service(caller -> Introductions.of(nodeId, maps));
  }
}
