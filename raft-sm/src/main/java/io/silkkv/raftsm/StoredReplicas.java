package io.silkkv.raftsm;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.consensus.Consensus;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.CheckpointService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongPredicate;

/**
 * Finds the groups and shards that have files on a node, open or not, and deletes the shards that
 * no group needs. {@link ReplicaServer} documents the methods.
 */
record StoredReplicas(
    ReplicaServerOptions options,
    FileSystem files,
    ShardStores stores,
    CheckpointService checkpoints,
    Consensus consensus,
    ReplicaListener listener) {
  void sweep(LongPredicate wanted) {
    try {
      for (long shardId : stores.unclaimed()) {
        if (!wanted.test(shardId)) {
          stores.deleteUnclaimed(shardId, hadData -> swept(shardId, hadData));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + options.shardsDirectory(), e);
    }
  }

  private void swept(long shardId, boolean hadData) throws IOException {
    checkpoints.forget(shardId);
    Path directory = options.shardDirectory(shardId);
    if (!consensus.running().contains(shardId)
        && files.exists(directory)
        && files.list(directory).isEmpty()) {
      files.delete(directory);
      files.syncDirectory(options.shardsDirectory());
    }
    if (hadData) {
      listener.event(ReplicaEvent.of(ReplicaEvent.Kind.REMOVED, shardId));
    }
  }

  Set<UUID> runningGroups() {
    try {
      return consensus.onDisk();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + options.raftDirectory(), e);
    }
  }

  Set<Long> groupsWithFiles() {
    try {
      Set<Long> groups = new TreeSet<>();
      for (long number : stores.directories()) {
        if (consensus.hasFiles(number)) {
          groups.add(number);
        }
      }
      return groups;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + options.shardsDirectory(), e);
    }
  }
}
