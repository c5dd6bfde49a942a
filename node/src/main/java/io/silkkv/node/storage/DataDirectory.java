package io.silkkv.node.storage;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked data directory of a node.
 *
 * <pre>
 * data-dir/
 *   LOCK            held while a process uses the directory
 *   IDENTITY        who owns it, see {@link Identity}
 *   SHARD_MAP       the newest shard map this node has seen (protobuf silkkv.v1.ShardMap)
 *   VOLUME          what the volume carries, see {@link VolumeFacts}
 *   DISK_PROBE      written to see how fast the volume is, see {@link DiskProbe}
 *   raft/           Raft logs, one directory per shard
 *   raft-removed/   Raft logs of replicas that were removed
 *   shards/ID/      engine files of each shard
 *   witness/        how far each log reached, so that a loss is noticed
 * </pre>
 *
 * <p>Opening is for one thread; reading and writing the shard map is thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final String LOCK_FILE = "LOCK";
  private static final String IDENTITY_FILE = "IDENTITY";
  private static final String SHARD_MAP_FILE = "SHARD_MAP";
  private static final String VOLUME_FILE = "VOLUME";

  private static final Set<String> REPLICA_DIRECTORIES =
      Set.of("raft", "raft-removed", "shards", "witness");

  /** What file systems, storage appliances and desktops put on a fresh volume. */
  private static final Pattern OF_THE_VOLUME =
      Pattern.compile(
          "lost\\+found|\\..*|a?quota\\.(user|group)|@eaDir|[#~](recycle|snapshot)"
              + "|\\$RECYCLE\\.BIN|System Volume Information|Thumbs\\.db|desktop\\.ini");

  private final FileSystem fileSystem;
  private final Path root;
  private final FileChannel lockChannel;
  private final Identity identity;

  private DataDirectory(
      FileSystem fileSystem, Path root, FileChannel lockChannel, Identity identity) {
    this.fileSystem = fileSystem;
    this.root = root;
    this.lockChannel = lockChannel;
    this.identity = identity;
  }

  /**
   * Whose directory it should be.
   *
   * @param clusterId identity of the cluster
   * @param nodeId name of the node
   */
  public record Owner(UUID clusterId, String nodeId) {}

  /** Whether an empty directory may be used, and as whose. */
  public enum Claim {
    /** Not at all: it is a lost one. */
    REFUSE,
    /** By a founding node of a new cluster, whose peer id is its node id. */
    FOUND,
    /** By a new peer of a cluster that exists. */
    JOIN
  }

  /**
   * Locks the directory and checks that it belongs to this node, or claims it when it is empty.
   *
   * @param owner who this process is
   * @param claim whether an empty directory may be claimed
   * @throws DataDirectoryException when it is locked, of another owner, of another format, or empty
   *     without leave to claim it
   * @throws IOException when the disk fails
   */
  public static DataDirectory open(FileSystem fileSystem, Path root, Owner owner, Claim claim)
      throws IOException {
    fileSystem.createDirectories(root);
    FileChannel lockChannel = lock(root);
    boolean opened = false;
    try {
      Identity identity = checkOwner(fileSystem, root, owner, claim);
      DataDirectory directory = new DataDirectory(fileSystem, root, lockChannel, identity);
      opened = true;
      return directory;
    } finally {
      if (!opened) {
        lockChannel.close();
      }
    }
  }

  /**
   * Locks a directory whose node is stopped, whoever it belongs to.
   *
   * @throws DataDirectoryException when it is locked or no data directory
   * @throws IOException when the disk fails
   */
  public static DataDirectory openStopped(FileSystem fileSystem, Path root) throws IOException {
    if (!fileSystem.exists(root.resolve(IDENTITY_FILE))) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.FOREIGN,
          root + " is no data directory: it has no file " + IDENTITY_FILE);
    }
    FileChannel lockChannel = lock(root);
    boolean opened = false;
    try {
      DataDirectory directory =
          new DataDirectory(fileSystem, root, lockChannel, stored(fileSystem, root));
      opened = true;
      return directory;
    } finally {
      if (!opened) {
        lockChannel.close();
      }
    }
  }

  private static FileChannel lock(Path root) throws IOException {
    FileChannel channel =
        FileChannel.open(
            root.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    @Nullable FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // This process holds it already: the same answer as for another process.
      lock = null;
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    if (lock == null) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.LOCKED,
          "data directory "
              + root
              + " is in use by another process; stop that node, or give this one its own"
              + " node.data-dir");
    }
    return channel;
  }

  private static Identity stored(FileSystem fileSystem, Path root) throws IOException {
    Path file = root.resolve(IDENTITY_FILE);
    return Identity.parse(file, new String(read(fileSystem, file), StandardCharsets.UTF_8));
  }

  private static Identity checkOwner(FileSystem fileSystem, Path root, Owner owner, Claim claim)
      throws IOException {
    if (fileSystem.exists(root.resolve(IDENTITY_FILE))) {
      Identity found = stored(fileSystem, root);
      if (!found.sameNode(owner.clusterId(), owner.nodeId())) {
        throw new DataDirectoryException(
            DataDirectoryException.Kind.FOREIGN,
            "data directory "
                + root
                + " belongs to "
                + found
                + ", but this is node "
                + owner.nodeId()
                + " of cluster "
                + owner.clusterId()
                + "; point node.data-dir at this node's own directory");
      }
      if (hasServed(fileSystem, root)) {
        checkServed(fileSystem, root, claim);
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
              + " is empty and cluster.bootstrap is false. A node that lost its disk must not"
              + " rejoin under its old name, because it may have promised votes and writes that it"
              + " no longer knows. Restore the directory, or set cluster.join=true to make it a new"
              + " member that gets its data from the others, or cluster.bootstrap=true if this is"
              + " the first start of a new cluster");
    }
    String peerId =
        claim == Claim.FOUND
            ? owner.nodeId()
            : owner.nodeId() + "-" + UUID.randomUUID().toString().substring(0, 8);
    Identity claimed = new Identity(owner.clusterId(), owner.nodeId(), peerId);
    replace(fileSystem, root, IDENTITY_FILE, claimed.format().getBytes(StandardCharsets.UTF_8));
    return claimed;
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

  private static boolean hasServed(FileSystem fileSystem, Path root) throws IOException {
    return new String(read(fileSystem, root.resolve(IDENTITY_FILE)), StandardCharsets.UTF_8)
        .endsWith(Identity.SERVED);
  }

  /** With a shard map or a trace of its replicas, a node finds out by itself what it has lost. */
  private static void checkServed(FileSystem fileSystem, Path root, Claim claim)
      throws IOException {
    List<String> contents = contents(fileSystem, root);
    if (!contents.contains(SHARD_MAP_FILE) && Collections.disjoint(contents, REPLICA_DIRECTORIES)) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.WIPED,
          "data directory "
              + root
              + " has lost its shard map and all its replicas. Restore it, or move it away and"
              + " start this node as a new peer (cluster.join=true)");
    }
    if (claim == Claim.FOUND) {
      LOG.warn(
          "cluster.bootstrap is still true. Turn it off: if {} is ever lost, this node could"
              + " vote as if it had never promised anything",
          root);
    }
  }

  /** Who owns it. */
  public Identity identity() {
    return identity;
  }

  public Path root() {
    return root;
  }

  /** The newest shard map that this node stored, as protobuf bytes; null before the first. */
  public synchronized byte @Nullable [] readShardMap() throws IOException {
    Path file = root.resolve(SHARD_MAP_FILE);
    return fileSystem.exists(file) ? read(fileSystem, file) : null;
  }

  /** What to say when the stored shard map makes no sense. */
  public DataDirectoryException damagedShardMap(Exception cause) {
    return new DataDirectoryException(
        DataDirectoryException.Kind.CORRUPT,
        root.resolve(SHARD_MAP_FILE)
            + " is damaged ("
            + cause.getMessage()
            + "); it is only a copy: remove it, and the node reads the map from the meta shard");
  }

  /** Durably replaces the stored shard map. */
  public synchronized void writeShardMap(byte[] map) throws IOException {
    replace(fileSystem, root, SHARD_MAP_FILE, map);
    if (!hasServed(fileSystem, root)) {
      String text = identity.format() + Identity.SERVED;
      replace(fileSystem, root, IDENTITY_FILE, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * What was measured of the volume; null before the first time.
   *
   * @throws IllegalArgumentException when the file holds something else
   */
  public synchronized @Nullable VolumeFacts readVolume() throws IOException {
    Path file = root.resolve(VOLUME_FILE);
    return fileSystem.exists(file)
        ? VolumeFacts.parse(new String(read(fileSystem, file), StandardCharsets.UTF_8))
        : null;
  }

  /** Durably replaces what was measured of the volume. */
  public synchronized void writeVolume(VolumeFacts facts) throws IOException {
    replace(fileSystem, root, VOLUME_FILE, facts.format().getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] read(FileSystem fileSystem, Path file) throws IOException {
    try (ReadableFile readable = fileSystem.open(file)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(readable.size()));
      readable.read(0, bytes, IoClass.RECOVERY);
      return bytes.array();
    }
  }

  /** Write beside, sync, rename over, sync the directory: the old or the new, never a mixture. */
  private static void replace(FileSystem fileSystem, Path root, String name, byte[] bytes)
      throws IOException {
    Path draft = root.resolve(name + ".new");
    if (fileSystem.exists(draft)) {
      fileSystem.delete(draft);
    }
    try (WritableFile file = fileSystem.create(draft, IoClass.LOG)) {
      file.write(ByteBuffer.wrap(bytes));
      file.sync();
    }
    fileSystem.rename(draft, root.resolve(name));
    fileSystem.syncDirectory(root);
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    lockChannel.close();
  }
}
