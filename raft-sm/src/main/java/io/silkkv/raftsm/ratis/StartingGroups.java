package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.ratis.log.LogDirectory;
import io.silkkv.raftsm.recover.RecoveryFiles;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Checks the directories of groups before Ratis does, which would take a lost one for a new one and
 * format it. What is in them is left to {@link StartingLog}.
 */
public final class StartingGroups {
  private final FileSystem files;
  private final ReplicaServerOptions options;

  public StartingGroups(FileSystem files, ReplicaServerOptions options) {
    this.files = files;
    this.options = options;
  }

  /** The groups that have a log or an end marker. */
  public Set<UUID> onDisk() throws IOException {
    Set<UUID> groups = new TreeSet<>(LogDirectory.groups(files, options.raftDirectory()));
    groups.addAll(LogDirectory.groups(files, options.endMarkersDirectory()));
    return groups;
  }

  public void prepareAll() throws IOException {
    // What a killed survey left would keep deleted tables on the disk.
    new RecoveryFiles(files, options.dataDirectory(), options.logDirectory()).discardScratch();
    for (UUID group : onDisk()) {
      ReplicaFiles own = ReplicaFiles.of(files, options, group);
      LogDirectory log = log(group);
      if (log.isBlank()) {
        // Not formatted until it is opened: it may be what an interrupted removal left.
        if (hasRun(own)) {
          lost(own, log, List.of());
        }
      } else {
        log.makeDurable();
        restoreMembers(own, log);
      }
    }
  }

  /** For a voter that may have run here. What a split has laid down waits for its first start. */
  public void expect(GroupSpec spec) throws IOException {
    ReplicaFiles own = ReplicaFiles.of(files, options, spec.groupId());
    LogDirectory log = log(spec.groupId());
    if (log.isBlank() && !ReplicaStore.hasData(files, own.directory())) {
      lost(own, log, spec.peers());
    }
  }

  /**
   * For a group that is about to be added.
   *
   * @param shardLeft whether the shard of its number is on this node through another group, so that
   *     its engine tells nothing
   */
  public void prepare(GroupSpec spec, boolean shardLeft) throws IOException {
    ReplicaFiles own = ReplicaFiles.of(files, options, spec.groupId());
    LogDirectory log = log(spec.groupId());
    boolean ran = shardLeft ? files.exists(own.endMarker().directory()) : hasRun(own);
    if (log.isBlank() && (own.ban().inForce() || ran)) {
      lost(own, log, spec.peers());
      log.format();
      restoreMembers(own, log);
    }
  }

  private LogDirectory log(UUID group) {
    return new LogDirectory(files, options.raftDirectory().resolve(group.toString()));
  }

  /** Engine and end marker are opened after the log's directory is durable. */
  private boolean hasRun(ReplicaFiles own) throws IOException {
    return files.exists(own.endMarker().directory())
        || ReplicaStore.wasOpened(files, own.directory());
  }

  private static void lost(ReplicaFiles own, LogDirectory log, List<PeerSpec> peers)
      throws IOException {
    Set<String> voters = new TreeSet<>(own.members().votersInCopy());
    peers.forEach(peer -> voters.add(peer.peerId()));
    own.ban().lost("its Raft log " + log.path() + " is missing or empty", voters);
  }

  private static void restoreMembers(ReplicaFiles own, LogDirectory log) throws IOException {
    own.members().reconcile(log.path());
    if (own.ban().lossAccepted()) {
      own.members().backdate(log.path());
    }
    own.members().hideFromRatis(log.path());
  }
}
