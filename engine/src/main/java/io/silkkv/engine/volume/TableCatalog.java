package io.silkkv.engine.volume;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of all tables in the pools, with one entry for each. It is not stored: a start counts
 * the references and lists the pools. Thread-safe.
 */
final class TableCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(TableCatalog.class);

  private final Map<UUID, PooledTable> tables = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final RandomGenerator random;

  private TableCatalog(RandomGenerator random) {
    this.random = random;
  }

  /** Finds the tables, deletes those without a reference, and takes plain ones into the pool. */
  static TableCatalog open(List<TableVolume> volumes, RandomGenerator random) throws IOException {
    TableCatalog catalog = new TableCatalog(random);
    TableVolume first = volumes.get(0);
    first.files().createDirectories(first.pool().directory());
    PoolConversion conversion = new PoolConversion(first.files(), first.path());
    Map<Path, Optional<UUID>> names = conversion.scan();
    // Or a power cut could bring back a reference whose table is swept now.
    conversion.syncNames(names.keySet());
    for (Optional<UUID> name : names.values()) {
      name.ifPresent(id -> catalog.tables.computeIfAbsent(id, catalog::newTable).name());
    }
    for (TableVolume volume : volumes) {
      catalog.sweep(volume);
    }
    Map<Path, UUID> plain = new LinkedHashMap<>();
    for (Map.Entry<Path, Optional<UUID>> name : names.entrySet()) {
      if (name.getValue().isEmpty()) {
        PooledTable table = catalog.create();
        table.name();
        table.grewTo(first.files().size(name.getKey()));
        table.add(first);
        plain.put(name.getKey(), table.id());
      }
    }
    conversion.toReferences(plain);
    catalog.all().forEach(table -> table.setMovable(true));
    return catalog;
  }

  private void sweep(TableVolume volume) throws IOException {
    FileSystem files = volume.files();
    Pool pool = volume.pool();
    // A copy that an earlier process did not live to make durable is about to be relied on.
    files.syncDirectory(pool.directory());
    pool.deleteDrafts(files);
    int orphans = 0;
    for (UUID id : pool.tables(files)) {
      PooledTable table = tables.get(id);
      if (table == null) {
        files.delete(pool.table(id));
        orphans++;
      } else {
        table.grewTo(Math.max(table.bytes(), files.size(pool.table(id))));
        table.add(volume);
      }
    }
    if (orphans > 0) {
      LOG.info("deleted the SST files in {} that no replica needs: {}", pool.directory(), orphans);
    }
  }

  private PooledTable newTable(UUID id) {
    return new PooledTable(id, table -> tables.remove(table.id()));
  }

  /** A table with a new name and no copy. */
  synchronized PooledTable create() {
    while (true) {
      PooledTable table = newTable(new UUID(random.nextLong(), random.nextLong()));
      if (tables.putIfAbsent(table.id(), table) == null) {
        return table;
      }
    }
  }

  @Nullable PooledTable find(UUID id) {
    return tables.get(id);
  }

  /** A live view. */
  Collection<PooledTable> all() {
    return tables.values();
  }
}
