package io.silkkv.node.platform.storage;

import static io.silkkv.node.platform.storage.DataDirectory.FENCED_FILE;
import static io.silkkv.node.platform.storage.DataDirectory.IDENTITY_FILE;
import static io.silkkv.node.platform.storage.DataDirectory.LOCK_FILE;
import static io.silkkv.node.platform.storage.DataDirectory.OF_THE_VOLUME;
import static io.silkkv.node.platform.storage.DataDirectory.RECOVERY_FILE;
import static io.silkkv.node.platform.storage.DataDirectory.SHARD_MAP_FILE;
import static io.silkkv.node.platform.storage.DataDirectory.read;
import static io.silkkv.node.platform.storage.DataDirectory.replace;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.node.platform.storage.DataDirectory.Claim;
import io.silkkv.node.platform.storage.DataDirectory.Owner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Whose a locked {@link DataDirectory} is, and whether a node may start in it. */
final class DirectoryOwnership {
  private static final Set<String> REPLICA_DIRECTORIES =
      Set.of("raft", "raft-removed", "shards", "witness");

  private DirectoryOwnership() {}

  static NodeIdentity stored(FileSystem fileSystem, Path root) throws IOException {
    Path file = root.resolve(IDENTITY_FILE);
    return NodeIdentity.parse(file, new String(read(fileSystem, file), StandardCharsets.UTF_8));
  }

  static NodeIdentity check(
      FileSystem fileSystem, Path root, Owner owner, Claim claim, Supplier<UUID> ids)
      throws IOException {
    if (fileSystem.exists(root.resolve(IDENTITY_FILE))) {
      NodeIdentity found = stored(fileSystem, root);
      if (!found.sameNode(owner.clusterId(), owner.nodeId())) {
        throw new DataDirectoryException(
            DataDirectoryException.Kind.FOREIGN,
            "data directory "
                + root
                + " belongs to "
                + found
                + ", but this is node "
                + owner.nodeId()
                + (owner.clusterId() == null ? "" : " of cluster " + owner.clusterId())
                + "; point node.data-dir at this node's own directory");
      }
      checkRecovery(fileSystem, root);
      if (hasServed(fileSystem, root)) {
        checkServed(fileSystem, root);
      }
      return found;
    }
    List<String> contents = contents(fileSystem, root);
    if (!Set.of(LOCK_FILE, IDENTITY_FILE + ".new").containsAll(contents)) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.FOREIGN,
          "data directory "
              + root
              + " holds other files ("
              + contents.stream().filter(name -> !name.equals(LOCK_FILE)).toList()
              + ") and no "
              + IDENTITY_FILE
              + "; point node.data-dir at an empty directory or at this node's own"
              + ". If the file is lost, put it back, or move the directory away and start this"
              + " node as a new peer (cluster.join=true)");
    }
    if (claim == Claim.REFUSE) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.WIPED,
          "data directory "
              + root
              + " is empty. If its volume is not mounted, mount it. Otherwise set"
              + " cluster.bootstrap=true: the node then joins the cluster of the nodes in"
              + " cluster.nodes, or founds it with them if all are empty");
    }
    UUID cluster = Objects.requireNonNullElse(owner.clusterId(), DataDirectory.NO_CLUSTER);
    NodeIdentity claimed =
        claim == Claim.FOUND
            ? new NodeIdentity(cluster, owner.nodeId(), owner.nodeId())
            : NodeIdentity.ofNewPeer(cluster, owner.nodeId(), ids.get());
    replace(
        fileSystem, root, IDENTITY_FILE, claimed.format(false).getBytes(StandardCharsets.UTF_8));
    return claimed;
  }

  private static void checkRecovery(FileSystem fileSystem, Path root) throws IOException {
    if (fileSystem.exists(root.resolve(RECOVERY_FILE))) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.FOREIGN,
          "the recovery of " + root + " was interrupted; run the same 'silkkv recover' again");
    }
    if (fileSystem.exists(root.resolve(FENCED_FILE))) {
      throw fenced(root);
    }
  }

  static DataDirectoryException fenced(Path root) {
    return new DataDirectoryException(
        DataDirectoryException.Kind.FOREIGN,
        "the cluster was recovered, and "
            + root
            + " is from before that. Keep it if writes are missing, and start this node with"
            + " an empty data directory and cluster.join=true. If it is one of the survivors,"
            + " run 'silkkv recover' on it first. See docs/operate/runbooks.md#old-members");
  }

  /** Names in the directory, without the volume's own and without empty mount points. */
  private static List<String> contents(FileSystem fileSystem, Path root) throws IOException {
    Predicate<String> ofTheVolume = OF_THE_VOLUME.asMatchPredicate();
    List<String> names = new ArrayList<>();
    for (String name : fileSystem.list(root)) {
      boolean empty =
          REPLICA_DIRECTORIES.contains(name)
              && fileSystem.list(root.resolve(name)).stream().allMatch(ofTheVolume);
      if (!empty && !ofTheVolume.test(name)) {
        names.add(name);
      }
    }
    return names;
  }

  static boolean hasServed(FileSystem fileSystem, Path root) throws IOException {
    return new String(read(fileSystem, root.resolve(IDENTITY_FILE)), StandardCharsets.UTF_8)
        .endsWith(NodeIdentity.SERVED);
  }

  /** Whether it has a shard map, or a trace of a replica. */
  static boolean hasContent(FileSystem fileSystem, Path root) throws IOException {
    List<String> contents = contents(fileSystem, root);
    return contents.contains(SHARD_MAP_FILE)
        || !Collections.disjoint(contents, REPLICA_DIRECTORIES);
  }

  /** With some content, a node finds out by itself what it has lost. */
  private static void checkServed(FileSystem fileSystem, Path root) throws IOException {
    if (!hasContent(fileSystem, root)) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.WIPED,
          "data directory "
              + root
              + " has lost its shard map and all its replicas. Restore it, or move it away and"
              + " start this node as a new peer (cluster.join=true)");
    }
  }
}
