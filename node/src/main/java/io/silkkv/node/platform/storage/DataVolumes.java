package io.silkkv.node.platform.storage;

import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.PoolConversion;
import io.silkkv.engine.volume.VolumeList;
import io.silkkv.engine.volume.VolumeList.Entry;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectoryException.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked volumes that hold a node's tables besides its data directory; mostly none.
 *
 * <p>The data directory lists them ({@link VolumeList}), so one that is not mounted is never taken
 * for an empty one. While it has references to tables, its {@link NodeIdentity} has a format that
 * older releases refuse. The list is written before that begins and deleted after it ends.
 * Thread-safe.
 */
public final class DataVolumes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataVolumes.class);

  private final Mount files;
  private final DataDirectory data;

  /** Filled while it is opened. */
  private final List<MeasuredDirectory> others = new ArrayList<>();

  private DataVolumes(Mount files, DataDirectory data) {
    this.files = files;
    this.data = data;
  }

  /**
   * Finds the volumes of a node that starts, adds new ones and forgets drained ones.
   *
   * @param wanted the directories besides the data directory
   * @param logs where the Raft logs are
   * @throws DataDirectoryException when a volume is not what it was, or cannot be added
   */
  public static DataVolumes open(Mount files, DataDirectory data, List<Path> wanted, Path logs)
      throws IOException {
    DataVolumes volumes = new DataVolumes(files, data);
    List<Entry> known = volumes.stored();
    VolumeCheck check = new VolumeCheck(files, data, known);
    List<Entry> found = check.identify(wanted);
    check.apart(wanted, List.of(data.root(), logs));
    if (found.isEmpty()) {
      volumes.becomeSingle();
      return volumes;
    }
    boolean opened = false;
    try {
      volumes.lock(found);
      for (Entry entry : found) {
        volumes.claim(entry, known);
      }
      volumes.store(found);
      data.setSpread(true);
      opened = true;
      return volumes;
    } finally {
      if (!opened) {
        volumes.close();
      }
    }
  }

  /**
   * Checks that all tables of a stopped node can be found, and changes nothing.
   *
   * @throws DataDirectoryException when a volume is not where it was
   */
  public static void checkStopped(Mount files, DataDirectory data) throws IOException {
    List<Entry> known = new DataVolumes(files, data).stored();
    var _ =
        new VolumeCheck(files, data, known)
            .identify(known.stream().filter(each -> !each.drained()).map(Entry::path).toList());
  }

  /**
   * Lets a stopped node start without a volume. Its replicas with tables there are damaged then.
   *
   * @param confirm runs after the checks and before the change; may throw
   * @throws DataDirectoryException when the node runs, or has no such volume
   */
  public static void giveUp(Path root, Path volume, Runnable confirm) throws IOException {
    Mount files = new LocalMount();
    try (DataDirectory data = DataDirectory.openStopped(files, root)) {
      DataVolumes volumes = new DataVolumes(files, data);
      List<Entry> rest = new ArrayList<>(volumes.stored());
      if (!rest.removeIf(entry -> entry.path().equals(volume.toAbsolutePath().normalize()))) {
        throw new DataDirectoryException(
            Kind.FOREIGN,
            volume
                + " is none of the further volumes of "
                + root
                + ", which are "
                + rest.stream().map(Entry::path).toList());
      }
      confirm.run();
      volumes.store(rest);
    }
  }

  private List<Entry> stored() throws IOException {
    VolumeList list;
    try {
      list = VolumeList.read(files, engines());
    } catch (IOException e) {
      throw new DataDirectoryException(Kind.CORRUPT, String.valueOf(e.getMessage()));
    }
    if (list == null && data.isSpread()) {
      throw new DataDirectoryException(
          Kind.UNMOUNTED,
          data.root()
              + " has SST files on other volumes, but "
              + VolumeList.file(engines())
              + " is missing. If that is on a volume of its own, mount it; otherwise see"
              + " docs/operate/disks.md#files");
    }
    return list == null ? List.of() : list.entries();
  }

  private void store(List<Entry> entries) throws IOException {
    Path pool = Pool.of(engines()).directory();
    files.createDirectories(pool);
    String name = VolumeList.file(engines()).getFileName().toString();
    DataDirectory.replace(files, pool, name, new VolumeList(entries).bytes());
  }

  private void lock(List<Entry> entries) throws IOException {
    for (Entry entry : entries) {
      others.add(new TableDirectory(files, entry.path()));
    }
  }

  private void claim(Entry entry, List<Entry> known) throws IOException {
    NodeIdentity self = data.identity();
    var owner = new VolumeOwner(self.clusterId(), self.nodeId(), entry.token(), data.root());
    // Another node may have come and gone before the lock was taken.
    VolumeOwner before = VolumeOwner.of(files, entry.path());
    if (before != null && !self.sameNode(before.clusterId(), before.nodeId())) {
      throw new DataDirectoryException(
          Kind.FOREIGN, "volume " + entry.path() + " was just taken by node " + before.nodeId());
    }
    if (!owner.equals(before)) {
      owner.storeIn(files, entry.path());
    }
    files.createDirectories(Pool.of(entry.path()).directory());
    if (known.stream().noneMatch(each -> each.token().equals(entry.token()))) {
      LOG.info("adding the volume {}", entry.path());
    }
  }

  /** Leaves the files of a node that never had another volume. */
  private void becomeSingle() throws IOException {
    Path list = VolumeList.file(engines());
    if (!files.exists(list)) {
      return;
    }
    LOG.info("{} is the only volume from now on", data.root());
    store(List.of());
    new PoolConversion(files, engines()).toPlainTables();
    data.setSpread(false);
    files.delete(list);
    Path pool = Pool.of(engines()).directory();
    if (files.list(pool).isEmpty()) {
      files.delete(pool);
    }
  }

  /** Records that no table needs a volume, so that the next start may do without it. */
  public synchronized void markDrained(Path volume) throws IOException {
    store(
        stored().stream()
            .map(each -> each.path().equals(volume) ? new Entry(each.token(), volume, true) : each)
            .toList());
    LOG.info("volume {} is drained; it may be taken out of node.data-dirs", volume);
  }

  /** The directory that holds all engines, and the first pool. */
  public Path engines() {
    return enginesOf(data.root());
  }

  static Path enginesOf(Path data) {
    return data.resolve("shards");
  }

  /** In the order in which they were given. */
  public List<MeasuredDirectory> others() {
    return List.copyOf(others);
  }

  /** Releases the locks. */
  @Override
  public void close() {
    for (MeasuredDirectory other : others) {
      try {
        other.close();
      } catch (IOException e) {
        LOG.warn("cannot unlock {}", other.root(), e);
      }
    }
  }
}
