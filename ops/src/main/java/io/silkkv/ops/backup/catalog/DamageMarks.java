package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files and segments that a reader has found damaged, so that later commands build nothing on
 * them. Names and sizes would not tell. Thread-safe.
 *
 * <pre>
 * damaged/FOLDER_NAME   marks the object FOLDER/NAME; empty, so that a full volume takes it
 * </pre>
 *
 * An object may have been repaired since it was marked. So nothing fails for a mark alone: the
 * object is read again, and loses its mark if it is intact.
 */
final class DamageMarks {
  private static final Logger LOG = LoggerFactory.getLogger(DamageMarks.class);
  private static final String FOLDER = "damaged";

  private final ObjectStore store;

  /** The marked paths, as of the last listing. */
  private volatile Set<String> listed = Set.of();

  /** Reads all of an object. */
  interface Reading<T> {
    T run() throws IOException;
  }

  DamageMarks(ObjectStore store) {
    this.store = store;
  }

  /** The paths of the marked objects. */
  Set<String> list() throws IOException {
    Set<String> paths =
        store.list(FOLDER).stream()
            .map(mark -> mark.name().replaceFirst("_", "/"))
            .collect(Collectors.toUnmodifiableSet());
    listed = paths;
    return paths;
  }

  /** Reads an object, and marks or clears it. Needs no permission to write. */
  <T> T recording(String path, Reading<T> reading) throws IOException {
    try {
      T content = reading.run();
      clear(path);
      return content;
    } catch (DamagedException e) {
      throw e.isMissing() ? e : marked(path, e);
    }
  }

  private DamagedException marked(String path, DamagedException damage) {
    try {
      store.put(markOf(path), new byte[0]);
      return damage;
    } catch (IOException e) {
      return new DamagedException(
          damage.getMessage()
              + ", and cannot be marked ("
              + UserFiles.reason(e)
              + "), so move it away before the next backup");
    }
  }

  /** Takes the mark off an object that is intact or gone, if the last listing has shown one. */
  void clear(String path) {
    try {
      if (listed.contains(path)) {
        store.delete(markOf(path));
      }
    } catch (IOException e) {
      LOG.debug("the mark of {} stays", path, e);
    }
  }

  /** Deletes the marks of objects that are gone. */
  void sweep() throws IOException {
    for (String path : list()) {
      if (!store.exists(path)) {
        clear(path);
      }
    }
  }

  private static String markOf(String path) {
    return FOLDER + "/" + path.replace('/', '_');
  }
}
