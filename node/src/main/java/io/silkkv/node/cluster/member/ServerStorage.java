package io.silkkv.node.cluster.member;

import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The Raft server and the stored map, as the {@link ReplicaKeeper} changes them. */
public record ServerStorage(ReplicaServer server, Consumer<ShardMap> storeMap)
    implements ReplicaKeeper.Storage {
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
    var _ = server.open(spec);
  }

  @Override
  public void introduce(List<PeerSpec> peers) {
    server.introduce(peers);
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
    storeMap.accept(map);
  }
}
