package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a replica to a peer's position without the log. As a rule that is only the peer's shard
 * set: the replica follows the log from there, and {@link GroupRepair} fetches its shards.
 *
 * <p>Otherwise, and in a solo group, the shards that changed come first, one by one. Each takes its
 * place at once, so a later attempt goes on with the rest. That has to outrun the peer's log.
 */
public final class GroupFetch {
  private static final Logger LOG = LoggerFactory.getLogger(GroupFetch.class);

  private final long group;
  private final GroupState state;
  private final PeerCopies copies;

  private final Predicate<String> mayFollowAtOnce;

  /**
   * @param mayFollowAtOnce by the peer that gives the shard set; see {@link
   *     IntactPeers#allowFollowing}
   */
  public GroupFetch(GroupState state, PeerCopies copies, Predicate<String> mayFollowAtOnce) {
    this.mayFollowAtOnce = mayFollowAtOnce;
    this.group = state.shardSet().group();
    this.state = state;
    this.copies = copies;
  }

  /** Whether the log from its first entry on is not enough: shards may have come with data. */
  boolean isFounded(String peerId) throws IOException {
    return copies.shardSet(group, peerId, -1).founded();
  }

  /**
   * @param urgent whether the group has lost redundancy
   * @param wanted asked before each shard
   * @return the position that the replica has durably now; at least {@code minIndex}
   */
  public Position run(String peerId, long minIndex, boolean urgent, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    ShardSet shardSet = copies.shardSet(group, peerId, minIndex);

    if (shardSet.index() < minIndex) {
      throw new IOException(
          "the checkpoint of "
              + peerId
              + " ends at index "
              + shardSet.index()
              + ", before "
              + minIndex);
    }
    if (shardSet.founded()) {
      state.snapshots().store();
    }
    boolean shardsLater = shardSet.founded() && mayFollowAtOnce.test(peerId);
    for (ShardSetEntry listed : shardSet.entries()) {
      if (!wanted.getAsBoolean() || state.isClosed()) {
        throw new IOException("the checkpoint of " + peerId + " is not wanted any more");
      }
      // A store that is further than its files would lack nothing, until a crash.
      if (!shardsLater || state.stores().get(listed.shardId()).reaches(listed.last().index())) {
        shard(listed.shardId(), peerId, listed.last().index(), urgent);
      }
    }
    state.install(shardSet);
    return shardSet.position();
  }

  private void shard(long shardId, String peerId, long index, boolean urgent)
      throws IOException, InterruptedException {
    ReplicaStore store = state.stores().get(shardId);
    store
        .checkpoints()
        .receive(
            index,
            (directory, minIndex) -> {
              LogPosition position = copies.shard(shardId, peerId, minIndex, directory, urgent);
              copies.verify(store, peerId, directory);
              return position;
            });
    if (store.flushed().index() < index && store.flushes().flush().join().index() < index) {
      throw new IOException("the copy of shard " + shardId + " ends before index " + index);
    }
  }

  /** Frees the space of what attempts left, also those of an earlier process. */
  void dropLeftovers() {
    List<ReplicaStore> inRepair = state.unhealthy();
    for (ReplicaStore store : state.stores().all()) {
      try {
        if (!inRepair.contains(store)) {
          store.checkpoints().dropIncoming();
        }
      } catch (IOException e) {
        LOG.warn("shard {}: received files take space that nobody needs", store.shardId(), e);
      }
    }
  }
}
