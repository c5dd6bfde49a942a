package io.silkkv.node.cluster.recover;

import io.silkkv.engine.EngineResources;
import io.silkkv.node.cluster.map.MapBootstrap;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataVolumes;
import io.silkkv.node.platform.storage.LogVolume;
import io.silkkv.node.platform.storage.NodeIdentity;
import io.silkkv.raftsm.recover.RecoveryFiles;
import io.silkkv.raftsm.recover.Salvage;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Survivor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One locked data directory in a recovery. It is surveyed, staged, marked, replaced and unmarked.
 * Up to the mark its replicas are unchanged; from there on it can only go forward. Not thread-safe.
 */
final class SurvivingDisk implements AutoCloseable {
  private final DataDirectory directory;
  private final LogVolume logs;
  private final RecoveryFiles files;
  private final Salvage salvage;
  private @Nullable Survivor surveyed;

  SurvivingDisk(Path root, EngineResources resources) throws IOException {
    Mount mount = new LocalMount(resources.files());
    directory = DataDirectory.openStopped(mount, root);
    try {
      DataVolumes.checkStopped(mount, directory);
      logs = LogVolume.openStopped(mount, directory);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
    files = new RecoveryFiles(resources.files(), root, logs.root());
    salvage = new Salvage(files, resources, MapBootstrap.MAP_KEY);
  }

  DataDirectory directory() {
    return directory;
  }

  /** The reports of an interrupted recovery; empty when there is none. */
  List<Survivor> mark() throws IOException {
    byte[] stored = directory.readRecovery();
    return stored == null
        ? List.of()
        : SurvivorReports.decode(directory.root().resolve("RECOVERY"), stored);
  }

  Survivor survey(Consumer<String> progress) throws IOException {
    if (surveyed == null) {
      progress.accept("Reading the logs and SST files in " + directory.root() + " ...");
      ShardMap stored = directory.shardMap();
      if (stored != null) {
        RecoveryPlanner.checkLevel(stored);
      }
      NodeIdentity self = directory.identity();
      Survivor.Builder found = salvage.survey(stored);
      if (found.hasMap()) {
        found.setMap(directory.readMoves().shownIn(ShardMap.fromProto(found.getMap())).toProto());
      }
      surveyed =
          found
              .setClusterId(self.clusterId().toString())
              .setNodeId(self.nodeId())
              .setPeerId(self.peerId())
              .build();
    }
    return surveyed;
  }

  /** Whether its old replicas are gone. */
  boolean isPeerOf(RecoveryPlan plan) {
    return plan.after().nodes().stream()
        .anyMatch(node -> node.peerId().equals(directory.identity().peerId()));
  }

  boolean hasBegun(RecoveryPlan plan) throws IOException {
    return isPeerOf(plan) || !mark().isEmpty();
  }

  void stage(RecoveryPlan plan, long sequence) throws IOException {
    Map<String, String> peers = new HashMap<>();
    plan.survivors()
        .forEach(each -> peers.put(each.getPeerId(), plan.after().node(each.getNodeId()).peerId()));
    for (Shard shard : plan.after().all()) {
      if (shard.replicaOn(directory.identity().nodeId()) != null) {
        SurvivingCopy source = plan.sources().get(shard.shardId());
        salvage.stage(plan.after(), shard, source == null ? null : source.copy(), sequence, peers);
      }
    }
  }

  /** May be repeated while it is marked. The identity tells old replicas from new ones. */
  void replace(RecoveryPlan plan) throws IOException {
    NodeInfo self = plan.after().node(directory.identity().nodeId());
    if (!isPeerOf(plan)) {
      directory.becomePeer(self.peerId(), files.setAside(plan.after().recoveries()));
    }
    files.install(plan.after(), self);
    directory.writeShardMap(plan.after().toProto().toByteArray());
  }

  @Override
  public void close() throws IOException {
    try (directory;
        logs) {
      if (directory.readRecovery() == null) {
        files.discardScratch();
      }
    }
  }
}
