package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Turns the tables under a directory into references and back, without copying them. Each table
 * changes in one rename, so a crash leaves a mixture that the next call finishes. No engine may be
 * open.
 */
public final class PoolConversion {
  private final FileSystem files;
  private final Path root;
  private final Pool pool;

  /**
   * @param root holds the engines, and the first pool
   */
  public PoolConversion(FileSystem files, Path root) {
    this.files = files;
    this.root = root;
    this.pool = Pool.of(root);
  }

  /** What stands under the name of each table; empty for a plain one. */
  Map<Path, Optional<UUID>> scan() throws IOException {
    Map<Path, Optional<UUID>> found = new LinkedHashMap<>();
    scan(root, found);
    return found;
  }

  /** Any error ends it: a reference that was not seen would cost its table. */
  private void scan(Path directory, Map<Path, Optional<UUID>> found) throws IOException {
    List<String> names;
    try {
      names = files.list(directory);
    } catch (NotDirectoryException other) {
      return;
    }
    for (String name : names) {
      Path path = directory.resolve(name);
      if (TableReference.mayBe(path)) {
        found.put(path, Optional.ofNullable(TableReference.read(files, path)));
      } else if (!path.equals(pool.directory()) && !name.matches("lost\\+found|\\..*")) {
        scan(path, found);
      }
    }
  }

  /** Puts plain tables into the first pool, under the given names. */
  void toReferences(Map<Path, UUID> plain) throws IOException {
    if (plain.isEmpty()) {
      return;
    }
    for (Map.Entry<Path, UUID> table : plain.entrySet()) {
      files.link(table.getKey(), pool.table(table.getValue()));
    }
    files.syncDirectory(pool.directory());
    for (Map.Entry<Path, UUID> table : plain.entrySet()) {
      Path draft = pool.draft(table.getValue());
      try (WritableFile reference = files.create(draft, IoClass.METADATA)) {
        reference.write(ByteBuffer.wrap(TableReference.bytes(table.getValue())));
        reference.sync();
      }
      files.rename(draft, table.getKey());
    }
    syncNames(plain.keySet());
  }

  /** Makes plain files of the tables in the first pool, and empties it. */
  public void toPlainTables() throws IOException {
    pool.deleteDrafts(files);
    Map<Path, Optional<UUID>> names = scan();
    for (Map.Entry<Path, Optional<UUID>> name : names.entrySet()) {
      UUID id = name.getValue().orElse(null);
      if (id != null && files.exists(pool.table(id))) {
        files.link(pool.table(id), pool.draft(id));
        files.rename(pool.draft(id), name.getKey());
      }
    }
    syncNames(names.keySet());
    for (UUID id : pool.tables(files)) {
      files.delete(pool.table(id));
    }
  }

  /** Also for names that an earlier process changed and did not live to sync. */
  void syncNames(Set<Path> tables) throws IOException {
    for (Path directory : tables.stream().map(Path::getParent).distinct().toList()) {
      files.syncDirectory(directory);
    }
  }
}
