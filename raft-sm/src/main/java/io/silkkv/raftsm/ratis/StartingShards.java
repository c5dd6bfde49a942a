package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.group.StartingShardSet;
import io.silkkv.raftsm.ratis.log.LogCheck;
import io.silkkv.raftsm.ratis.log.Segment;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Verifies the shards of a replica that starts. One that has lost files is built again from the
 * log, or else fetched from a peer while the replica keeps its vote: its log is intact, and it does
 * not serve that shard before. Where there is no peer, the start is refused.
 */
record StartingShards(FileSystem files, ReplicaFiles own, Path log) {
  /**
   * @param givenVoters whom the group starts with when the disk names nobody; may be empty
   * @throws LogDamagedException when data is lost that no other replica can have
   */
  StartingShardSet open(ShardStores.Claims stores, Set<String> givenVoters) throws IOException {
    StartingShardSet start = StartingShardSet.read(own.shardSet(), stores);
    List<ShardSetEntry> lost = start.lostShards();
    boolean accepted = own.ban().lossAccepted();
    if (lost.isEmpty() && !accepted) {
      return start;
    }
    long index = start.shardSet().index();
    LogCheck check = LogCheck.of(files, log, index);
    long first = Segment.firstIndex(files, log);
    if (accepted && start.isLost() && (first > 0 || check.lastIndex() < 0)) {
      throw new IOException(
          "both copies of the shard set (the file roster) are lost, in "
              + own.shardSet().directories()
              + ": the shards cannot be used without it. Put a copy back");
    }
    Set<String> voters = check.voters().isEmpty() ? givenVoters : check.voters();
    if (accepted && own.ban().isAlone(voters)) {
      stores.giveUpTables(check.lastIndex());
    }
    // Only shards that began empty have all their data in the log.
    if (!lost.isEmpty()
        && first == 0
        && check.state() == LogCheck.State.INTACT
        && check.lastIndex() >= index
        && lost.stream().allMatch(listed -> listed.since() < 0)) {
      return start.fromTheBeginning();
    }

    if (accepted && start.stored()) {
      start.acceptLoss(first > index + 1 ? index : check.lastIndex(), own.ban().isAlone(voters));
    } else if (!lost.isEmpty() && own.ban().isAlone(voters)) {
      Path engine = own.directory().resolveSibling(Long.toString(lost.get(0).shardId()));
      own.ban()
          .lost(
              "files of "
                  + lost.size()
                  + " of its shards are missing or old, the first in "
                  + engine,
              voters);
    }
    return start;
  }
}
