package io.silkkv.node;

import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.raftsm.GroupSpec;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft server and the data directory, as the {@link ReplicaKeeper} changes them. */
record KeptStorage(ReplicaServer server, DataDirectory directory) implements ReplicaKeeper.Storage {
  private static final Logger LOG = LoggerFactory.getLogger(KeptStorage.class);

  @Override
  public void expect(GroupSpec spec) {
    try {
      server.expect(spec);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void open(GroupSpec spec) {
    var unused = server.open(spec);
  }

  @Override
  public void introduce(List<PeerSpec> peers) {
    server.introduce(peers);
  }

  @Override
  public boolean hasData(long shardId) {
    return server.hasData(shardId);
  }

  @Override
  public Set<UUID> running() {
    return server.runningGroups();
  }

  @Override
  public Set<Long> withFiles() {
    return server.groupsWithFiles();
  }

  @Override
  public void remove(UUID groupId) {
    server.removeGroup(groupId);
  }

  @Override
  public void sweep(LongPredicate wanted) {
    server.sweep(wanted);
  }

  @Override
  public void store(ShardMap map) {
    try {
      directory.writeShardMap(map.toProto().toByteArray());
      directory.writeMoves(directory.readMoves().pendingIn(map));
    } catch (IOException e) {
      // Only a copy: the meta shard holds the map, and the next update tries again.
      LOG.warn("the shard map could not be stored in {}", directory.root(), e);
    }
  }
}
