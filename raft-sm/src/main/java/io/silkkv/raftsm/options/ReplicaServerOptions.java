package io.silkkv.raftsm.options;

import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.router.tls.NodeTls;
import java.nio.file.Path;
import java.util.UUID;

/**
 * What a node's replicas need to know about the node.
 *
 * @param peerId this node's Raft peer id; belongs to the contents of its disk
 * @param dataDirectory the node's data directory; {@code endMarker} and {@code shards} are created
 *     in it
 * @param raftHost address or name to bind the Raft port to
 * @param raftPort the Raft port, 1 to 65535
 * @param raft how Raft runs
 * @param replicas how replicas work; the session bounds in it are equal on all nodes
 * @param transfer limits of checkpoint transfers
 * @param expectedShards groups that a new node gets at once; more may come and go later
 * @param tls of the Raft port and of connections to peers
 * @param logDirectory the data directory, or one on another volume; {@code raft}, {@code
 *     raft-removed} and {@code shards} are created in it
 */
public record ReplicaServerOptions(
    String peerId,
    Path dataDirectory,
    String raftHost,
    int raftPort,
    RaftSettings raft,
    ReplicaOptions replicas,
    TransferOptions transfer,
    int expectedShards,
    NodeTls tls,
    Path logDirectory) {
  /** What surrounds a single command in a log entry, generously. */
  private static final int ENTRY_EXTRA_BYTES = 2 * 1024;

  /**
   * @throws IllegalArgumentException when the parts do not fit together
   */
  public ReplicaServerOptions {
    int commandBytes = replicas.proposals().commandBytes();
    if (commandBytes > raft.entryBytes() - ENTRY_EXTRA_BYTES) {
      throw new IllegalArgumentException(
          "commands of "
              + commandBytes
              + " bytes do not fit into log entries of "
              + raft.entryBytes()
              + " bytes: raise entryBytes or lower commandBytes");
    }
    if (raftPort < 1 || raftPort > 65_535) {
      throw new IllegalArgumentException("the Raft port must be 1 to 65535, is " + raftPort);
    }
  }

  /** Where the Raft logs are. */
  public Path raftDirectory() {
    return logDirectory.resolve("raft");
  }

  /** Where the logs of groups go that were removed from this node. */
  public Path removedDirectory() {
    return logDirectory.resolve("raft-removed");
  }

  /** What belongs to the shard and to the group of a number, apart from the log. */
  public Path shardDirectory(long shardId) {
    return shardsDirectory().resolve(Long.toString(shardId));
  }

  /** Where segments go that leave the log of a group. */
  public Path besideLog(long group) {
    return logDirectory.resolve("shards").resolve(Long.toString(group));
  }

  /** What a replica had, see {@link io.silkkv.raftsm.ratis.log.LogEndMarker}. */
  public Path endMarkerDirectory(UUID group) {
    return endMarkersDirectory().resolve(group.toString());
  }

  public Path endMarkersDirectory() {
    return dataDirectory.resolve("witness");
  }

  /** The parent of all shard directories. */
  public Path shardsDirectory() {
    return dataDirectory.resolve("shards");
  }
}
