package io.silkkv.raftsm.group;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStep;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/**
 * The shard set that a replica starts with, and how it fits the stores on the disk.
 *
 * @param stored whether it came from its files, and not from the engine of a solo group
 */
public record StartingShardSet(
    ShardSet shardSet, boolean stored, ShardSetFiles files, ShardStores.Claims stores) {
  /**
   * Reads the shard set and opens its stores. When it is lost, it is that before the first entry.
   */
  public static StartingShardSet read(ShardSetFiles files, ShardStores.Claims stores)
      throws IOException {
    ShardSet shardSet = files.read();
    boolean stored = shardSet != null;
    if (shardSet == null) {
      ReplicaStore solo = stores.get(files.group());
      Position flushed = Position.of(solo.flushed());
      shardSet = ShardSet.solo(files.group(), solo.shared() ? Position.NONE : flushed);
    }
    GroupState.openStores(shardSet, stores);
    return new StartingShardSet(shardSet, stored, files, stores);
  }

  /** Whether the files of a founded shard set are missing, as far as its first shard tells. */
  public boolean isLost() {
    return !stored && stores.get(shardSet.group()).shared();
  }

  /** The served shards whose stores lack what they had flushed. */
  public List<ShardSetEntry> lostShards() {
    return shardSet.entries().stream()
        .filter(listed ->
            !listed.released() && !stores.get(listed.shardId()).reaches(listed.last().index()))
        .sorted(Comparator.comparingLong(ShardSetEntry::shardId))
        .toList();
  }

  /** For a replica that has the log from the first entry on, and builds lost shards from it. */
  public StartingShardSet fromTheBeginning() {
    ShardSet first = ShardSet.solo(shardSet.group(), Position.NONE);
    GroupState.openStores(first, stores);
    return new StartingShardSet(first, stored, files, stores);
  }

  /**
   * Gives up what is lost: each store goes on with what it has. The shard set moves to the store
   * that is furthest if the log ends before that, since new entries must not be taken for old ones.
   *
   * @param logEnd the last entry that can be applied after the shard set
   * @param alone whether no peer could give a lost shard
   */
  public void acceptLoss(long logEnd, boolean alone) throws IOException {
    List<ShardSetEntry> served =
        shardSet.entries().stream().filter(listed -> !listed.released()).toList();
    for (ShardSetEntry listed : served) {
      Position reached = Position.of(stores.get(listed.shardId()).applied()).minus(listed.offset());
      if (reached.index() > Math.max(logEnd, shardSet.index())) {
        shardSet.passed(reached);
      }
    }
    for (ShardSetEntry listed : shardSet.entries()) {
      ReplicaStore store = stores.get(listed.shardId());
      if (alone && !store.reaches(listed.last().index())) {
        store.steps().share(new ShardStep(-1, listed.last().term(), listed.last().index()));
        LogPosition _ = store.flushes().flush().join();
      }
    }
    files.write(shardSet);
  }
}
