package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A listing of a destination's files, to be asked by their plain contents. Thread-safe. */
final class StoredFiles {
  private final Encryption encryption;

  /** By name. Objects with other names than a hash are not ours. */
  private final Map<String, ObjectStore.Item> items = new HashMap<>();

  /** The paths that have {@link DamageMarks}. */
  private final Set<String> marked;

  StoredFiles(List<ObjectStore.Item> listing, Set<String> marked, Encryption encryption) {
    this.marked = marked;
    this.encryption = encryption;
    listing.stream()
        .filter(item -> Sha256.isHex(item.name()))
        .forEach(item -> items.put(item.name(), item));
  }

  Optional<ObjectStore.Item> find(Backup.File file) {
    return encryption.fileNames(file.sha256()).stream()
        .flatMap(name -> Stream.ofNullable(items.get(name)))
        .findFirst();
  }

  /** The object of a file, if it has the right size and no mark. */
  Optional<ObjectStore.Item> intact(Backup.File file) {
    return find(file)
        .filter(item -> item.bytes() == encryption.storedBytes(file.bytes()) && !isMarked(item));
  }

  boolean isMarked(ObjectStore.Item item) {
    return marked.contains(BackupCatalog.FILES + "/" + item.name());
  }

  long bytes() {
    return items.values().stream().mapToLong(ObjectStore.Item::bytes).sum();
  }

  boolean hasAll(Backup backup) {
    return backup.files().stream().allMatch(file -> intact(file).isPresent());
  }

  /** By path, in a map of the caller's own. */
  Map<String, Long> sizes() {
    Map<String, Long> sizes = new HashMap<>();
    items.forEach((name, item) -> sizes.put(BackupCatalog.FILES + "/" + name, item.bytes()));
    return sizes;
  }
}
