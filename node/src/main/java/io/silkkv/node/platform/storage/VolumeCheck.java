package io.silkkv.node.platform.storage;

import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.VolumeList;
import io.silkkv.engine.volume.VolumeList.Entry;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectoryException.Kind;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the directories that a node is given with the volumes that it had. Changes nothing, and
 * throws a {@link DataDirectoryException} that names the first one that is wrong.
 */
final class VolumeCheck {
  private static final Set<String> OURS =
      Set.of(DataDirectory.LOCK_FILE, VolumeOwner.FILE + ".new");

  private final Mount files;
  private final DataDirectory data;
  private final List<Entry> known;

  VolumeCheck(Mount files, DataDirectory data, List<Entry> known) {
    this.files = files;
    this.data = data;
    this.known = known;
  }

  /** The volumes at these paths: known ones with their token, new ones with a new one. */
  List<Entry> identify(List<Path> paths) throws IOException {
    Map<UUID, Entry> found = new LinkedHashMap<>();
    for (Path path : paths) {
      Entry entry = new Entry(tokenOf(path), path, false);
      Entry twin = found.put(entry.token(), entry);
      if (twin != null) {
        throw refusal(path, "is " + twin.path() + " again, or a copy of it; list each volume once");
      }
    }
    for (Entry entry : known) {
      if (!entry.drained() && !found.containsKey(entry.token())) {
        throw refusal(
            entry.path(),
            "holds SST files of this node, but is not in node.data-dirs. List it. To remove it, drain"
                + " it first (node.drain-dirs)"
                + ifLost(entry.path()));
      }
    }
    return List.copyOf(found.values());
  }

  /** No two may be one directory, or one within the other. */
  void apart(List<Path> paths, List<Path> used) throws IOException {
    List<Path> others = new ArrayList<>(used);
    for (Path path : paths) {
      for (Path other : others) {
        if (files.isSame(path, other)) {
          throw refusal(path, "is " + other + " again; list each volume once");
        }
        if (files.overlap(path, other)) {
          throw refusal(path, "overlaps " + other + "; choose a directory apart from it");
        }
      }
      others.add(path);
    }
  }

  private UUID tokenOf(Path path) throws IOException {
    VolumeOwner owner;
    try {
      owner = VolumeOwner.of(files, path);
    } catch (AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      throw refusal(path, "cannot be read (" + e.getMessage() + "). Mend it" + ifLost(path));
    }
    if (owner != null && !data.identity().sameNode(owner.clusterId(), owner.nodeId())) {
      throw refusal(
          path,
          "belongs to node "
              + owner.nodeId()
              + " of cluster "
              + owner.clusterId()
              + ", but this is "
              + data.identity()
              + "; mount this node's own volume there");
    }
    Entry expected = find(entry -> entry.path().equals(path));
    Entry actual = find(entry -> owner != null && entry.token().equals(owner.token()));
    if (expected != null && actual == null) {
      String why = owner == null ? "has no " + VolumeOwner.FILE : "is an older one of this node";
      String remedy = expected.drained() ? ", or take it out of node.data-dirs" : ifLost(path);
      throw new DataDirectoryException(
          owner == null ? Kind.UNMOUNTED : Kind.WIPED,
          "volume " + path + " " + why + ". Mount the volume that was there" + remedy);
    }
    if (owner == null || actual == null) {
      checkNew(path, owner);
      return UUID.randomUUID();
    }
    if (expected != null && !expected.equals(actual)) {
      throw refusal(
          path, "is the one that belongs at " + actual.path() + "; mount each in its own place");
    }
    checkInUse(path, owner);
    return owner.token();
  }

  private void checkInUse(Path path, VolumeOwner owner) throws IOException {
    if (!files.exists(Pool.of(path).directory())) {
      throw refusal(path, "has lost its directory of SST files. Restore that" + ifLost(path));
    }
    checkNotShared(path, owner);
  }

  /** Each of two data directories would delete the other's tables as orphans. */
  private void checkNotShared(Path path, VolumeOwner owner) throws IOException {
    if (!files.exists(owner.data()) || files.isSame(owner.data(), data.root())) {
      return;
    }
    VolumeList theirs = VolumeList.read(files, DataVolumes.enginesOf(owner.data()));
    for (Entry entry : theirs == null ? List.<Entry>of() : theirs.entries()) {
      if (files.isSame(entry.path(), path)) {
        throw refusal(
            path,
            "belongs to "
                + owner.data()
                + ". If "
                + data.root()
                + " replaces that, rename or unmount the old one");
      }
    }
  }

  /** It is not created: its absence is the best sign of a volume that is not mounted. */
  private void checkNew(Path path, @Nullable VolumeOwner owner) throws IOException {
    if (!files.isDirectory(path)) {
      throw refusal(path, "is no directory; mount it, and create it for the node's user");
    }
    if (path.toString().chars().anyMatch(c -> c < ' ' || c == 0x85 || c == 0x2028 || c == 0x2029)) {
      throw refusal(path, "has a line break or control character in its name; choose another");
    }
    if (owner != null) {
      checkNotShared(path, owner);
      if (!Pool.of(path).tables(files).isEmpty()) {
        throw refusal(
            path,
            "was given up, or is from another data directory of this node, and still has SST files;"
                + " delete its contents to use it as a new volume");
      }
      return;
    }
    List<String> names = new ArrayList<>(files.list(path));
    names.removeIf(DataDirectory.OF_THE_VOLUME.asMatchPredicate().or(OURS::contains));
    if (!names.isEmpty()) {
      throw refusal(
          path,
          "holds other files ("
              + names
              + "); a new volume must be empty, and the data directory"
              + " must come first");
    }
  }

  private @Nullable Entry find(Predicate<Entry> which) {
    return known.stream().filter(which).findFirst().orElse(null);
  }

  private String ifLost(Path volume) {
    return ". If it is lost, run 'silkkv volume give-up " + data.root() + " " + volume + "'";
  }

  private static DataDirectoryException refusal(Path volume, String why) {
    return new DataDirectoryException(Kind.FOREIGN, "volume " + volume + " " + why);
  }
}
