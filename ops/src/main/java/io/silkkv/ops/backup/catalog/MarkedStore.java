package io.silkkv.ops.backup.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.backup.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A store that stays the destination which its first listing of the backups has shown. While that
 * is unmounted, emptied or replaced, every call fails: nothing is written or deleted in its place,
 * and no object counts as missing. Calls succeed again once it is back. Thread-safe.
 *
 * <pre>
 * backups/.marker-UUID   empty, so that a full volume takes it
 * </pre>
 *
 * The first writer adds the marker; two at once add two. It lies beside the descriptions, so that a
 * copy of those is the same destination. One without a marker is known by its descriptions.
 */
final class MarkedStore implements ObjectStore {
  private static final String PREFIX = ".marker-";
  private static final Pattern MARKER = Pattern.compile(Pattern.quote(PREFIX) + "[0-9a-f-]{36}");

  private final ObjectStore store;

  /** Paths of which the destination has at least one; none while it is not known. */
  @GuardedBy("this")
  private List<String> signs = List.of();

  @GuardedBy("this")
  private List<String> markers = List.of();

  private interface Call<T> {
    T run() throws IOException;
  }

  private interface Change {
    void run() throws IOException;
  }

  MarkedStore(ObjectStore store) {
    this.store = store;
  }

  /** The markers of the first listing that had any. */
  synchronized List<String> markers() {
    return markers;
  }

  /** Adds a marker, unless a listing has shown one. */
  void mark(Supplier<UUID> chance) throws IOException {
    if (markers().isEmpty()) {
      String name = PREFIX + chance.get();
      put(BackupCatalog.BACKUPS + "/" + name, new byte[0]);
      learn(List.of(name));
    }
  }

  private synchronized void learn(List<String> names) {
    if (markers.isEmpty()) {
      markers = names.stream().filter(MARKER.asMatchPredicate()).sorted().toList();
      signs =
          (markers.isEmpty()
                  ? names.stream().filter(BackupCatalog.DESCRIPTION.asMatchPredicate())
                  : markers.stream())
              .map(name -> BackupCatalog.BACKUPS + "/" + name)
              .toList();
    }
  }

  private synchronized List<String> signs() {
    return signs;
  }

  private void check() throws IOException {
    List<String> known = signs();
    if (known.isEmpty()) {
      return;
    }
    for (String path : known) {
      if (store.exists(path)) {
        return;
      }
    }
    throw new IOException(
        "it was unmounted, emptied or replaced (" + known.get(0) + " is gone); bring it back");
  }

  /** Its result, and its failure, count only if the destination is still there afterwards. */
  private <T> T confirmed(Call<T> call) throws IOException {
    T result = explained(call);
    check();
    return result;
  }

  private <T> T explained(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (NoSuchFileException e) {
      check();
      throw e;
    }
  }

  private void confirm(Change change) throws IOException {
    var _ =
        confirmed(() -> {
          change.run();
          return change;
        });
  }

  @Override
  public Draft draft() throws IOException {
    check();
    Draft draft = explained(store::draft);
    return new Draft() {
      @Override
      public void write(ByteBuffer bytes) throws IOException {
        draft.write(bytes);
      }

      @Override
      public void publish(String path) throws IOException {
        check();
        confirm(() -> draft.publish(path));
      }

      @Override
      public void close() throws IOException {
        draft.close();
      }
    };
  }

  @Override
  public void put(String path, byte[] content) throws IOException {
    check();
    confirm(() -> store.put(path, content));
  }

  @Override
  public InputStream open(String path) throws IOException {
    return explained(() -> store.open(path));
  }

  @Override
  public List<Item> list(String folder) throws IOException {
    List<Item> items = confirmed(() -> store.list(folder));
    if (folder.equals(BackupCatalog.BACKUPS)) {
      learn(items.stream().map(Item::name).toList());
    }
    return items;
  }

  @Override
  public void scan(String folder, List<Range> ranges, Sink<Item> sink) throws IOException {
    confirm(() -> store.scan(folder, ranges, sink));
  }

  @Override
  public void names(String folder, Sink<String> sink) throws IOException {
    confirm(() -> store.names(folder, sink));
  }

  @Override
  public List<Item> find(String folder, NavigableSet<String> names) throws IOException {
    return confirmed(() -> store.find(folder, names));
  }

  @Override
  public void delete(String path) throws IOException {
    check();
    synchronized (this) {
      signs = signs.stream().filter(sign -> !sign.equals(path)).toList();
    }
    store.delete(path);
  }

  @Override
  public void deleteDrafts(Instant before) throws IOException {
    check();
    store.deleteDrafts(before);
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
