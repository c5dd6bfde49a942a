package io.silkkv.node.platform.storage;

import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectoryException.Kind;
import io.silkkv.node.platform.storage.LogPlaces.Place;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked directory that holds a node's Raft logs: the data directory, or one of their own.
 *
 * <pre>
 * log-dir/
 *   LOCK                  held while a process uses the directory
 *   LOG_IDENTITY          see {@link LogOwner}
 *   DISK_PROBE, raft/, raft-removed/    as in a {@link DataDirectory}
 *   shards/ID/            damaged and purged segments of each group
 * </pre>
 *
 * <p>The data directory records the place ({@link LogPlaces}), so a volume that is not mounted is
 * never taken for an empty one. A move copies the logs, switches that record, and deletes the old
 * ones. After a crash, the record tells which copy counts. Not thread-safe.
 */
public final class LogVolume implements AutoCloseable {
  static final String MANUAL = "docs/operate/disks.md#wrong-mounts";

  private static final Logger LOG = LoggerFactory.getLogger(LogVolume.class);

  private final Mount files;
  private final DataDirectory data;

  private Place place;

  /** Null in the data directory, which has its own. */
  private @Nullable Closeable lock;

  private LogVolume(Mount files, DataDirectory data, Place place) {
    this.files = files;
    this.data = data;
    this.place = place;
  }

  /**
   * Finds the logs of a node that starts, and moves them if they are wanted elsewhere.
   *
   * @param wanted {@code node.log-dir}; null when it is not set
   * @throws DataDirectoryException when they are not where they were, or cannot go there
   */
  public static LogVolume open(Mount files, DataDirectory data, @Nullable Path wanted)
      throws IOException {
    LogPlaces stored = LogPlaces.of(data);
    Place place = stored.logs();
    if (wanted == null && !place.isDataDirectory()) {
      throw new DataDirectoryException(
          Kind.FOREIGN,
          "the Raft logs of "
              + data.root()
              + " are in "
              + place.path()
              + ", but node.log-dir is not set. Set it to that directory; or to "
              + data.root()
              + " for one start, which moves them back");
    }
    LogOwner there = wanted == null ? null : LogOwner.of(files, wanted);
    if (wanted != null && there != null && there.token().equals(place.token())) {
      // It may be mounted at another path now.
      place = new Place(wanted, there.token());
    }
    LogVolume volume = new LogVolume(files, data, place);
    boolean opened = false;
    try {
      volume.enter(stored.leftover());
      volume.settle(stored);
      if (wanted != null && !files.isSame(wanted, place.path())) {
        volume.moveTo(wanted);
      }
      opened = true;
      return volume;
    } finally {
      if (!opened) {
        volume.close();
      }
    }
  }

  /**
   * Finds the logs of a stopped node, and changes nothing.
   *
   * @throws DataDirectoryException when they are not where they were
   */
  public static LogVolume openStopped(Mount files, DataDirectory data) throws IOException {
    LogPlaces stored = LogPlaces.of(data);
    LogVolume volume = new LogVolume(files, data, stored.logs());
    volume.enter(stored.leftover());
    return volume;
  }

  /** Checks that the logs are in their place and nowhere else, and locks it. */
  private void enter(@Nullable Place leftover) throws IOException {
    if (place.isDataDirectory()) {
      return;
    }
    LogOwner owner = LogOwner.of(files, root());
    if (owner == null) {
      throw new DataDirectoryException(
          Kind.UNMOUNTED,
          "the Raft logs of "
              + data.root()
              + " belong in "
              + root()
              + ", which has no "
              + LogOwner.FILE
              + ". Mount their volume there. If it is lost or has another path, see "
              + MANUAL);
    }
    if (!owner.token().equals(place.token())) {
      throw foreign(root(), owner);
    }
    if (isAlsoUsedBy(owner.data())) {
      throw new DataDirectoryException(
          Kind.FOREIGN,
          "log directory "
              + root()
              + " belongs to "
              + owner.data()
              + ", and "
              + data.root()
              + " is a copy of that. If the copy replaces it, rename or unmount the old one");
    }
    boolean moving = leftover != null && leftover.isDataDirectory();
    if (!moving && new LogFiles(files, data.root()).hasLogs()) {
      throw new DataDirectoryException(
          Kind.FOREIGN,
          "there are Raft logs both in "
              + root()
              + " and in "
              + data.root()
              + ", perhaps because an older release ran here; see "
              + MANUAL);
    }
    lock = lock(root());
  }

  private boolean isAlsoUsedBy(Path other) throws IOException {
    Path file = other.resolve(LogPlaces.FILE);
    if (files.isSame(other, data.root()) || !files.exists(file)) {
      return false;
    }
    Place theirs = LogPlaces.parse(other, DataDirectory.read(files, file)).logs();
    return files.isSame(theirs.path(), root());
  }

  private DataDirectoryException foreign(Path directory, LogOwner owner) {
    String whose =
        data.identity().sameNode(owner.clusterId(), owner.nodeId())
            ? "other logs of this node than those of "
                + data.root()
                + ". If that data directory is new, empty the log directory; otherwise see "
                + MANUAL
            : "the logs of node "
                + owner.nodeId()
                + " of cluster "
                + owner.clusterId()
                + ", but this is "
                + data.identity()
                + "; give this node its own";
    return new DataDirectoryException(
        Kind.FOREIGN, "log directory " + directory + " holds " + whose);
  }

  /** Deletes what a move has left, and records where both directories are now. */
  private void settle(LogPlaces stored) throws IOException {
    Place leftover = stored.leftover();
    if (leftover != null && leftover.isDataDirectory()) {
      new LogFiles(files, data.root()).deleteFromData();
    } else if (leftover != null) {
      LogOwner owner = LogOwner.of(files, leftover.path());
      if (owner != null && owner.token().equals(leftover.token())) {
        new LogFiles(files, leftover.path()).deleteWithOwner();
      }
    }
    LogPlaces settled = new LogPlaces(place, null);
    if (!settled.equals(stored)) {
      settled.storeIn(data);
    }
    claim(place);
  }

  private void claim(Place claimed) throws IOException {
    UUID token = claimed.token();
    if (token != null) {
      NodeIdentity self = data.identity();
      LogOwner owner = new LogOwner(self.clusterId(), self.nodeId(), token, data.root());
      if (!owner.equals(LogOwner.of(files, claimed.path()))) {
        owner.storeIn(files, claimed.path());
      }
    }
  }

  private void moveTo(Path wanted) throws IOException {
    Place from = place;
    Place to =
        files.isSame(wanted, data.root())
            ? new Place(data.root(), null)
            : new Place(wanted, UUID.randomUUID());
    Closeable oldLock = lock;
    try (oldLock) {
      if (to.isDataDirectory()) {
        lock = null;
      } else {
        checkApart(wanted);
        checkEmpty(wanted);
        lock = lock(wanted);
        // Another node may have come and gone in between.
        checkEmpty(wanted);
      }
      LogFiles logs = new LogFiles(files, from.path());
      long bytes = logs.bytes();
      if (bytes > files.freeBytes(wanted)) {
        throw unfit(
            wanted,
            "has no space for the " + bytes + " bytes of logs in " + from.path() + "; make some");
      }
      LOG.info("moving {} bytes of Raft logs from {} to {}", bytes, from.path(), to.path());
      new LogPlaces(from, to).storeIn(data);
      claim(to);
      logs.copyTo(to.path());
      LogPlaces moved = new LogPlaces(to, from);
      moved.storeIn(data);
      place = to;
      settle(moved);
    }
  }

  /** It is not created: its absence is the best sign of a volume that is not mounted. */
  private void checkApart(Path wanted) throws IOException {
    if (!files.isDirectory(wanted)) {
      throw unfit(wanted, "is no directory; mount its volume, and create it for the node's user");
    }
    if (wanted.toString().contains("\n")) {
      throw unfit(wanted, "has a line break in its name; choose another");
    }
    for (Path used : List.of(data.root(), root(), root().resolve("raft"))) {
      if (files.isDirectory(used) && files.overlap(wanted, used)) {
        throw unfit(wanted, "overlaps " + used + "; choose a directory apart from it");
      }
    }
  }

  private void checkEmpty(Path wanted) throws IOException {
    LogOwner owner = LogOwner.of(files, wanted);
    if (owner != null) {
      throw foreign(wanted, owner);
    }
    List<String> names = new ArrayList<>(files.list(wanted));
    names.removeIf(DataDirectory.OF_THE_VOLUME.asMatchPredicate());
    names.removeAll(Set.of(DataDirectory.LOCK_FILE, LogOwner.FILE + ".new"));
    if (!names.isEmpty()) {
      throw unfit(wanted, "holds other files (" + names + "); choose an empty directory");
    }
  }

  private static DataDirectoryException unfit(Path wanted, String why) {
    return new DataDirectoryException(Kind.FOREIGN, "node.log-dir " + wanted + " " + why);
  }

  private Closeable lock(Path directory) throws IOException {
    return DataDirectory.lock(
        files, "log", directory, "stop that node, or give this one its own node.log-dir");
  }

  /** The directory that holds {@code raft}. */
  public Path root() {
    return place.path();
  }

  /** Whether the logs compete with the tables for one file system, under whatever mount points. */
  public boolean sharesDataVolume() throws IOException {
    return place.isDataDirectory() || files.device(root()).equals(files.device(data.root()));
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
