package io.silkkv.node.platform.storage;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Who owns a data directory. Stored as text lines, so that a person can read it:
 *
 * <pre>
 * silkkv-data-directory 1
 * cluster UUID
 * node ID
 * peer ID
 * served        once a shard map was stored: this file alone is then no first start
 * </pre>
 *
 * The number in the first line is the format version of the whole directory: 2 while it has tables
 * on other volumes (see {@link DataVolumes}), else 1.
 *
 * @param clusterId identity of the cluster
 * @param nodeId name of the node
 * @param peerId Raft peer id, which belongs to the contents of the directory: a node that lost its
 *     disk gets another one, because it may have promised votes and writes that it no longer knows
 */
public record NodeIdentity(UUID clusterId, String nodeId, String peerId) {
  private static final String MAGIC = "silkkv-data-directory";
  private static final int FORMAT_VERSION = 2;
  static final String SPREAD = MAGIC + " 2\n";

  static final String SERVED = "served\n";

  /** That of a directory which joins a cluster. */
  public static NodeIdentity ofNewPeer(UUID clusterId, String nodeId, UUID random) {
    return new NodeIdentity(clusterId, nodeId, nodeId + "-" + random.toString().substring(0, 8));
  }

  /** Whether the directory has founded its cluster, or is about to. */
  public boolean isFounder() {
    return peerId.equals(nodeId);
  }

  String format(boolean spread) {
    return MAGIC
        + (spread ? " 2" : " 1")
        + "\ncluster "
        + clusterId
        + "\nnode "
        + nodeId
        + "\npeer "
        + peerId
        + "\n";
  }

  /**
   * @throws DataDirectoryException when the text is damaged or of a newer format
   */
  static NodeIdentity parse(Path file, String text) {
    Map<String, String> fields = FieldLines.parse(text);
    try {
      int version = Integer.parseInt(fields.getOrDefault(MAGIC, ""));
      if (version > FORMAT_VERSION) {
        throw new DataDirectoryException(
            DataDirectoryException.Kind.TOO_NEW,
            file
                + " has format version "
                + version
                + ", newer than this release reads (at most "
                + FORMAT_VERSION
                + "); use a newer SilkKV");
      }
      String node = fields.getOrDefault("node", "");
      String peer = fields.getOrDefault("peer", "");
      if (version >= 1 && !node.isEmpty() && !peer.isEmpty()) {
        return new NodeIdentity(UUID.fromString(fields.getOrDefault("cluster", "")), node, peer);
      }
    } catch (IllegalArgumentException e) {
      throw corrupt(file, e.toString());
    }
    throw corrupt(file, "a line is missing");
  }

  private static DataDirectoryException corrupt(Path file, String detail) {
    return new DataDirectoryException(
        DataDirectoryException.Kind.CORRUPT,
        file
            + " is damaged ("
            + detail
            + "); put a copy of it back, or move the directory away and start this node as a new"
            + " peer (cluster.join=true)");
  }

  /**
   * Whether both are the same node of the same cluster, perhaps with another disk. Null is any
   * cluster.
   */
  public boolean sameNode(@Nullable UUID cluster, String node) {
    return (cluster == null || clusterId.equals(cluster)) && nodeId.equals(node);
  }

  @Override
  public String toString() {
    return "node " + nodeId + " of cluster " + clusterId;
  }
}
