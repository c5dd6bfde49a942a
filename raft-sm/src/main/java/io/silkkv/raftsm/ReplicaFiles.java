package io.silkkv.raftsm;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.log.StoredMembers;
import io.silkkv.raftsm.log.Witness;
import java.nio.file.Path;
import java.util.UUID;

/**
 * What a replica keeps on the disk besides its log and its engine.
 *
 * @param directory the replica's own, without the Raft log
 */
record ReplicaFiles(Path directory, Witness witness, StoredMembers members, VoteBan ban) {
  static ReplicaFiles of(FileSystem files, ReplicaServerOptions options, UUID group) {
    long shardId = group.getLeastSignificantBits();
    Path directory = options.shardDirectory(shardId);
    Path witness = options.witnessDirectory(group);
    return new ReplicaFiles(
        directory,
        new Witness(files, witness, options.peerId()),
        new StoredMembers(files, witness),
        new VoteBan(shardId, options.peerId(), files, directory));
  }
}
