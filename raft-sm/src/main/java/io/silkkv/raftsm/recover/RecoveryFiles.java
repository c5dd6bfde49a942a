package io.silkkv.raftsm.recover;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.InitialShardSet;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.ratis.log.LogDirectory;
import io.silkkv.raftsm.ratis.log.LogEnd;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Where a recovery works in a data directory. Nothing moves between {@code shards}, {@code raft}
 * and {@code endMarker}, because each may be a volume of its own.
 *
 * <pre>
 * shards/recovery/shards, witness   a scratch copy, to which the logs are applied
 * shards/recovery/new/ID            the shards of the recovered cluster, until they are installed
 * DIR/before-recovery-N             what recovery number N replaced, in each of the three
 * </pre>
 *
 * @param logRoot holds {@code raft}, and {@code shards} with segments that left the logs
 */
public record RecoveryFiles(FileSystem files, Path root, Path logRoot) {
  /** Where the shards of a new group are flushed. Its log begins behind it. */
  static final Position START = new Position(1, 1);

  private static final String SHARD = "[1-9]\\d{0,17}";
  private static final String OURS = SHARD + "|staged|[-0-9a-f]{36}";

  Path logs() {
    return logRoot.resolve("raft");
  }

  Path endMarkers() {
    return root.resolve("witness");
  }

  private Path shards() {
    return root.resolve("shards");
  }

  private Path scratch() {
    return shards().resolve("recovery");
  }

  Path scratchShards() {
    return scratch().resolve("shards");
  }

  Path scratchEngine(long shardId) {
    return scratchShards().resolve(shardId + "/engine");
  }

  Path newShard(long shardId) {
    return scratch().resolve("new/" + shardId);
  }

  LogDirectory log(UUID group) {
    return new LogDirectory(files, logs().resolve(group.toString()));
  }

  ShardSetFiles scratchShardSet(UUID group) {
    return shardSet(scratch(), group);
  }

  private ShardSetFiles shardSet(Path base, UUID group) {
    long number = group.getLeastSignificantBits();
    return new ShardSetFiles(
        files, number, List.of(base.resolve("shards/" + number), base.resolve("witness/" + group)));
  }

  /** Tables never change, so they are linked. */
  void copyToScratch() throws IOException {
    discardScratch();
    files.createDirectories(scratchShards());
    for (Path from : List.of(shards(), endMarkers())) {
      for (String name : names(from, OURS)) {
        copy(from.resolve(name), scratch().resolve(from.getFileName()).resolve(name));
      }
    }
  }

  private void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      files.createDirectories(to);
      for (String name : files.list(from)) {
        if (name.matches("engine|ready") || Files.isRegularFile(from.resolve(name))) {
          copy(from.resolve(name), to.resolve(name));
        }
      }
    } else if (from.toString().endsWith(".sst")) {
      files.link(from, to);
    } else {
      Files.copy(from, to);
    }
  }

  /** Deletes the scratch copy, with new shards that are not installed. */
  public void discardScratch() throws IOException {
    if (files.exists(scratch())) {
      delete(scratch());
    }
  }

  private void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (String name : files.list(path)) {
        delete(path.resolve(name));
      }
    }
    files.delete(path);
  }

  /**
   * Moves all replicas aside. May be repeated until {@link #install} begins.
   *
   * @return where the shards are now
   */
  public Path setAside(int recovery) throws IOException {
    String aside = "before-recovery-" + recovery;
    for (Path directory : List.of(logs(), endMarkers(), shards())) {
      move(directory, OURS, directory.resolve(aside));
    }
    if (!logRoot.equals(root)) {
      Path besideLogs = logRoot.resolve("shards");
      move(besideLogs, SHARD, besideLogs.resolve(aside));
    }
    return shards().resolve(aside);
  }

  /**
   * Puts the new shards in place, in groups of which this node is the only voter. May be repeated.
   */
  public void install(ShardMap map, NodeInfo self) throws IOException {
    move(scratch().resolve("new"), SHARD, shards());
    for (Group group : map.groups()) {
      if (group.replicaOf(self.peerId()) == null) {
        continue;
      }
      UUID id = ShardMap.groupId(map.clusterId(), group.number());
      log(id)
          .formatAlone(self.peerId(), self.raftAddress(), new LogEnd(START.term(), START.index()));
      if (group.number() != ShardMap.META_SHARD_ID) {
        List<Long> shardIds = map.shardsOf(group.number()).stream().map(Shard::shardId).toList();
        shardSet(root, id)
            .write(InitialShardSet.of(group.number(), map.version(), shardIds, START));
      }
    }
    discardScratch();
  }

  private void move(Path from, String pattern, Path to) throws IOException {
    files.createDirectories(to);
    for (String name : names(from, pattern)) {
      files.rename(from.resolve(name), to.resolve(name));
    }
    files.syncDirectory(to);
    if (files.exists(from)) {
      files.syncDirectory(from);
    }
  }

  private List<String> names(Path directory, String pattern) throws IOException {
    return files.exists(directory)
        ? files.list(directory).stream().filter(name -> name.matches(pattern)).toList()
        : List.of();
  }
}
