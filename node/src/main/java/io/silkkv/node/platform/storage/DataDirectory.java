package io.silkkv.node.platform.storage;

import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeMoves;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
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
 *   IDENTITY        who owns it, see {@link NodeIdentity}
 *   FOUNDING        which incarnation of that cluster, see {@link IncarnationFile}
 *   SHARD_MAP       the newest shard map this node has seen (protobuf silkkv.v1.ShardMap)
 *   VOLUME          its bandwidth and IOPS, see {@link VolumeMeasurement}
 *   DISK_PROBE      written to see how fast the volume is, see {@link io.silkkv.node.platform.disk.DiskWatch}
 *   MOVES           addresses that the map lacks (protobuf silkkv.v1.NodeMoves)
 *   RECOVERY        while a recovery replaces the replicas: the reports that its plan follows from
 *   FENCED          once the cluster was recovered without this directory; empty
 *   LOG_DIR         where the next two are, if elsewhere; see {@link LogVolume}
 *   diagnostics/    the recording for silkkv why
 *   raft/           Raft logs, one directory per shard
 *   raft-removed/   Raft logs of replicas that were removed
 *   shards/ID/      engine files of each shard
 *   shards/tables/  with several volumes; see {@link DataVolumes}
 *   witness/        log end markers: how far each log reached, so that a loss is noticed
 * </pre>
 *
 * <p>Opening is for one thread; reading and writing the shard map is thread-safe.
 */
public final class DataDirectory implements MeasuredDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  /** Stands for the cluster id until a node knows it. */
  public static final UUID NO_CLUSTER = new UUID(0, 0);

  static final String LOCK_FILE = "LOCK";
  static final String IDENTITY_FILE = "IDENTITY";
  static final String SHARD_MAP_FILE = "SHARD_MAP";
  static final String VOLUME_FILE = "VOLUME";
  private static final String MOVES_FILE = "MOVES";
  static final String RECOVERY_FILE = "RECOVERY";
  static final String FENCED_FILE = "FENCED";

  /** What file systems, storage appliances and desktops put on a fresh volume. */
  static final Pattern OF_THE_VOLUME =
      Pattern.compile(
          "lost\\+found|\\..*|a?quota\\.(user|group)|@eaDir|[#~](recycle|snapshot)"
              + "|\\$RECYCLE\\.BIN|System Volume Information|Thumbs\\.db|desktop\\.ini");

  private final Mount fileSystem;
  private final Path root;
  private final Closeable lock;

  /** Changed only by a first start and by a recovery, while no node runs. */
  private volatile NodeIdentity identity;

  private DataDirectory(Mount fileSystem, Path root, Closeable lock, NodeIdentity identity) {
    this.fileSystem = fileSystem;
    this.root = root;
    this.lock = lock;
    this.identity = identity;
  }

  /**
   * Whose directory it should be.
   *
   * @param clusterId identity of the cluster; null for any
   * @param nodeId name of the node
   */
  public record Owner(@Nullable UUID clusterId, String nodeId) {}

  /** Whether an empty directory may be used, and as whose. */
  public enum Claim {
    /** Not at all: it is a lost one. */
    REFUSE,
    /** By a node that may found a cluster. If it does, its peer id is its node id. */
    FOUND,
    /** By a new peer of a cluster that exists. */
    JOIN
  }

  /**
   * Creates a directory with the mode of a node's own, for a command that lays out nodes' files.
   */
  public static void createPrivate(Path directory) throws IOException {
    PrivateDirectories.create(directory);
  }

  /**
   * Locks the directory and checks that it belongs to this node, or claims it when it is empty.
   *
   * @param owner who this process is
   * @param claim whether an empty directory may be claimed
   * @param ids gives a new peer the random part of its id
   * @throws DataDirectoryException when it is locked, of another owner, of another format, or empty
   *     without leave to claim it
   * @throws IOException when the disk fails
   */
  public static DataDirectory open(
      Mount fileSystem, Path root, Owner owner, Claim claim, Supplier<UUID> ids)
      throws IOException {
    fileSystem.createDirectories(root);
    Closeable lock =
        lock(fileSystem, "data", root, "stop that node, or give this one its own node.data-dir");
    boolean opened = false;
    try {
      NodeIdentity identity = DirectoryOwnership.check(fileSystem, root, owner, claim, ids);
      DataDirectory directory = new DataDirectory(fileSystem, root, lock, identity);
      opened = true;
      return directory;
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  /**
   * Locks a directory whose node is stopped, whoever it belongs to.
   *
   * @throws DataDirectoryException when it is locked or no data directory
   * @throws IOException when the disk fails
   */
  public static DataDirectory openStopped(Mount fileSystem, Path root) throws IOException {
    if (!isClaimed(fileSystem, root)) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.FOREIGN,
          root + " is no data directory: it has no file " + IDENTITY_FILE);
    }
    Closeable lock = lock(fileSystem, "data", root, "stop that node first");
    boolean opened = false;
    try {
      DataDirectory directory =
          new DataDirectory(fileSystem, root, lock, DirectoryOwnership.stored(fileSystem, root));
      opened = true;
      return directory;
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  /** Whether a node has ever started in a directory. */
  public static boolean isClaimed(Mount fileSystem, Path root) throws IOException {
    return fileSystem.exists(root.resolve(IDENTITY_FILE));
  }

  static Closeable lock(Mount files, String kind, Path root, String remedy) throws IOException {
    Closeable lock = files.tryLock(root.resolve(LOCK_FILE));
    if (lock == null) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.LOCKED,
          kind + " directory " + root + " is in use by another process; " + remedy);
    }
    return lock;
  }

  /** The volume that it is on. */
  public Mount mount() {
    return fileSystem;
  }

  /** Who owns it. */
  public NodeIdentity identity() {
    return identity;
  }

  /** Whether a shard map was ever stored in it. */
  public synchronized boolean hasServed() throws IOException {
    return DirectoryOwnership.hasServed(fileSystem, root);
  }

  /** Whether it has never held a shard map or a replica. */
  public synchronized boolean isBlank() throws IOException {
    return !hasServed() && !DirectoryOwnership.hasContent(fileSystem, root);
  }

  /** Durably gives it another identity; it must hold no replica. */
  public synchronized void assume(NodeIdentity next) throws IOException {
    replace(
        fileSystem, root, IDENTITY_FILE, next.format(isSpread()).getBytes(StandardCharsets.UTF_8));
    identity = next;
  }

  /** Makes a blank directory that of a new peer, if it was claimed for a founder. */
  public synchronized void stopFounding(UUID random) throws IOException {
    if (identity.isFounder()) {
      assume(NodeIdentity.ofNewPeer(identity.clusterId(), identity.nodeId(), random));
    }
  }

  /** Whether its format is the one with tables on other volumes. */
  synchronized boolean isSpread() throws IOException {
    byte[] stored = read(fileSystem, root.resolve(IDENTITY_FILE));
    return new String(stored, StandardCharsets.UTF_8).startsWith(NodeIdentity.SPREAD);
  }

  /** Durably. */
  synchronized void setSpread(boolean spread) throws IOException {
    if (spread != isSpread()) {
      String text =
          identity.format(spread)
              + (DirectoryOwnership.hasServed(fileSystem, root) ? NodeIdentity.SERVED : "");
      replace(fileSystem, root, IDENTITY_FILE, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Override
  public Path root() {
    return root;
  }

  /** A small file in the root; null when there is none. */
  public synchronized byte @Nullable [] readFile(String name) throws IOException {
    Path file = root.resolve(name);
    return fileSystem.exists(file) ? read(fileSystem, file) : null;
  }

  /** Durably replaces a small file in the root. */
  public synchronized void writeFile(String name, byte[] bytes) throws IOException {
    replace(fileSystem, root, name, bytes);
  }

  /** The newest shard map that this node stored, as protobuf bytes; null before the first. */
  public synchronized byte @Nullable [] readShardMap() throws IOException {
    return readFile(SHARD_MAP_FILE);
  }

  /**
   * The stored shard map, parsed.
   *
   * @throws DataDirectoryException when it is damaged
   */
  public @Nullable ShardMap shardMap() throws IOException {
    byte[] stored = readShardMap();
    try {
      return stored == null ? null : ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(stored));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw damagedShardMap(e);
    }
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
    if (!DirectoryOwnership.hasServed(fileSystem, root)) {
      String text = identity.format(isSpread()) + NodeIdentity.SERVED;
      replace(fileSystem, root, IDENTITY_FILE, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Stores a map, and forgets the moves that it records. A failure is only logged. */
  public void keep(ShardMap map) {
    try {
      writeShardMap(map.toProto().toByteArray());
      writeMoves(readMoves().pendingIn(map));
    } catch (IOException e) {
      // Only a copy: the meta shard holds the map, and the next update tries again.
      LOG.warn("the shard map could not be stored in {}", root, e);
    }
  }

  /** Addresses that the stored map may lack. */
  public synchronized AddressChanges readMoves() throws IOException {
    Path file = root.resolve(MOVES_FILE);
    try {
      return fileSystem.exists(file)
          ? AddressChanges.fromProto(NodeMoves.parseFrom(read(fileSystem, file)))
          : AddressChanges.NONE;
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          file + " is damaged (" + e.getMessage() + "); run 'silkkv readdress' again");
    }
  }

  /** Durably replaces them. */
  public synchronized void writeMoves(AddressChanges moves) throws IOException {
    if (moves.all().isEmpty()) {
      remove(MOVES_FILE);
    } else {
      replace(fileSystem, root, MOVES_FILE, moves.toProto().toByteArray());
    }
  }

  /** From now on no node starts here. Returns what to tell the operator. */
  public synchronized DataDirectoryException fence() {
    DataDirectoryException refusal = DirectoryOwnership.fenced(root);
    try {
      replace(fileSystem, root, FENCED_FILE, new byte[0]);
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
    return refusal;
  }

  /** What {@link #beginRecovery} stored; null unless a recovery was interrupted. */
  public synchronized byte @Nullable [] readRecovery() throws IOException {
    return readFile(RECOVERY_FILE);
  }

  /** No node starts here until {@link #endRecovery}. */
  public synchronized void beginRecovery(byte[] reports) throws IOException {
    replace(fileSystem, root, RECOVERY_FILE, reports);
  }

  /**
   * Makes the directory that of a new Raft peer; it must hold no replica of the old one.
   *
   * @param keep a directory that gets copies of the old identity and map
   */
  public synchronized void becomePeer(String peerId, Path keep) throws IOException {
    for (String name : List.of(IDENTITY_FILE, SHARD_MAP_FILE)) {
      byte[] old = readFile(name);
      if (old != null) {
        replace(fileSystem, keep, name, old);
      }
    }
    assume(new NodeIdentity(identity.clusterId(), identity.nodeId(), peerId));
  }

  /** The directory is a member of the recovered cluster. */
  public synchronized void endRecovery() throws IOException {
    for (String name : List.of(MOVES_FILE, FENCED_FILE, RECOVERY_FILE)) {
      remove(name);
    }
  }

  synchronized void remove(String name) throws IOException {
    if (fileSystem.exists(root.resolve(name))) {
      fileSystem.delete(root.resolve(name));
      fileSystem.syncDirectory(root);
    }
  }

  @Override
  public synchronized @Nullable VolumeMeasurement readVolume() throws IOException {
    Path file = root.resolve(VOLUME_FILE);
    return fileSystem.exists(file)
        ? VolumeMeasurement.parse(new String(read(fileSystem, file), StandardCharsets.UTF_8))
        : null;
  }

  @Override
  public synchronized void writeVolume(VolumeMeasurement facts) throws IOException {
    replace(fileSystem, root, VOLUME_FILE, facts.format().getBytes(StandardCharsets.UTF_8));
  }

  static byte[] read(FileSystem fileSystem, Path file) throws IOException {
    try (ReadableFile readable = fileSystem.open(file)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(readable.size()));
      readable.read(0, bytes, IoClass.RECOVERY);
      return bytes.array();
    }
  }

  static void replace(FileSystem fileSystem, Path root, String name, byte[] bytes)
      throws IOException {
    new AtomicFile(fileSystem, root.resolve(name)).write(bytes);
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
