package io.silkkv.node.cluster.map;

import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The replicas of one node, as the test puts them there. */
public final class FakeReplicas implements ReplicaDirectory {
  private final Map<Long, Replica> replicas = new ConcurrentSkipListMap<>();
  private final Map<Long, LocalGroup> groups = new ConcurrentSkipListMap<>();

  public FakeReplicas add(Replica replica) {
    replicas.put(replica.shardId(), replica);
    return add(replica.group());
  }

  public FakeReplicas add(LocalGroup group) {
    groups.put(group.number(), group);
    return this;
  }

  /** Removes the shard and the group with this number. */
  public void remove(long number) {
    replicas.remove(number);
    groups.remove(number);
  }

  @Override
  public @Nullable LocalGroup group(long number) {
    return groups.get(number);
  }

  @Override
  public Collection<LocalGroup> groups() {
    return groups.values();
  }

  @Override
  public @Nullable Replica replica(long shardId) {
    return replicas.get(shardId);
  }

  @Override
  public Collection<Replica> replicas() {
    return replicas.values();
  }

  /** For writers: it answers no read through another node. */
  public MetaStore metaStore() {
    return new MetaStore(this, key -> new CompletableFuture<>());
  }
}
