package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.host.VoteBan;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.ratis.log.LogEndMarker;
import io.silkkv.raftsm.ratis.log.StoredMembers;
import io.silkkv.raftsm.transfer.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The files of a group's replica besides its log and its shards.
 *
 * @param directory the replica's own, without the Raft log
 * @param besideLog the replica's own on the log's volume, which links and renames cannot leave
 */
public record ReplicaFiles(
    Path directory,
    Path besideLog,
    LogEndMarker endMarker,
    StoredMembers members,
    VoteBan ban,
    ShardSetFiles shardSet) {
  public static ReplicaFiles of(FileSystem files, ReplicaServerOptions options, UUID group) {
    long number = group.getLeastSignificantBits();
    Path directory = options.shardDirectory(number);
    Path endMarker = options.endMarkerDirectory(group);
    return new ReplicaFiles(
        directory,
        options.besideLog(number),
        new LogEndMarker(files, endMarker, options.peerId()),
        new StoredMembers(files, endMarker),
        new VoteBan(number, options.peerId(), files, directory),
        new ShardSetFiles(files, number, List.of(directory, endMarker)));
  }

  /** Whether a directory, which may be a shard's too, has any of a group's. */
  public static boolean areIn(FileSystem files, Path directory) throws IOException {
    for (String name : List.of("roster", "votes", "vote-ban", "damaged-log", "purged-log")) {
      if (files.exists(directory.resolve(name))) {
        return true;
      }
    }
    return false;
  }

  /** Where purged segments wait to be freed. */
  public Path purgedLog() {
    return besideLog.resolve("purged-log");
  }

  /** Where damaged segments are set aside. */
  public Path damagedLog() {
    return besideLog.resolve("damaged-log");
  }

  /** Deletes all of it. The end marker goes last, so that a start finds what a crash has left. */
  public void delete(FileSystem files) throws IOException {
    shardSet.delete();
    for (Path own :
        List.of(
            directory.resolve("votes"), directory.resolve("vote-ban"), damagedLog(), purgedLog())) {
      Directories.delete(files, own);
    }
    if (!besideLog.equals(directory)) {
      Directories.delete(files, besideLog);
    }
    Directories.delete(files, endMarker.directory());
    for (Path changed :
        List.of(directory, Objects.requireNonNull(endMarker.directory().getParent()))) {
      if (files.exists(changed)) {
        files.syncDirectory(changed);
      }
    }
  }
}
