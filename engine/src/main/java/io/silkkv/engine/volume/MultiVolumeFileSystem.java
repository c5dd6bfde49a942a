package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the first volume, with the bytes of tables in the pools of all. To its users a table
 * is a file like any other: it can be linked, renamed and deleted, and stays readable while it is
 * open. A table that no volume has any more has the size 0 and cannot be opened. Thread-safe.
 */
public final class MultiVolumeFileSystem extends ForwardingFileSystem {
  private final FileSystem first;
  private final List<TableVolume> volumes;
  private final TableCatalog catalog;
  private final VolumeSelector choice;

  /** Open tables by the name that they were opened with, the latest last. */
  private final Map<Path, List<PooledTable>> opened = new ConcurrentHashMap<>();

  /** Held from making a link until it is counted, and for counting a name off. */
  private final Object naming = new Object();

  MultiVolumeFileSystem(List<TableVolume> volumes, TableCatalog catalog, VolumeSelector choice) {
    super(volumes.get(0).files());
    this.first = volumes.get(0).files();
    this.volumes = volumes;
    this.catalog = catalog;
    this.choice = choice;
  }

  @Override
  public WritableFile createUncached(Path file, IoClass why) throws IOException {
    return TableReference.mayBe(file)
        ? createTable(file, why, Map::of)
        : first.createUncached(file, why);
  }

  /**
   * As {@link #createUncached}. A {@link VolumeException} from the result means that another
   * attempt will go to another volume.
   *
   * @param neighbours open tables, each with the share of gets of the new one's keys that consult
   *     it
   */
  public WritableFile createTable(Path file, IoClass why, Supplier<Map<Path, Double>> neighbours)
      throws IOException {
    WritableFile reference = first.create(file, IoClass.METADATA);
    PooledTable table = catalog.create();
    table.use();
    boolean done = false;
    try {
      reference.write(ByteBuffer.wrap(TableReference.bytes(table.id())));
      table.name();
      WritableFile writer = begin(table, reference, why, neighbours);
      done = true;
      return writer;
    } finally {
      if (!done) {
        table.release();
        reference.close();
      }
    }
  }

  private WritableFile begin(
      PooledTable table,
      WritableFile reference,
      IoClass why,
      Supplier<Map<Path, Double>> neighbours)
      throws IOException {
    while (true) {
      TableVolume volume = choice.choose(table.id(), () -> overlap(neighbours.get()));
      try {
        WritableFile file = volume.files().createUncached(volume.pool().table(table.id()), why);
        table.add(volume);
        return new PooledTableWriter(table, volume, file, reference);
      } catch (IOException e) {
        if (!(volume.failed(e) instanceof VolumeException)) {
          throw e;
        }
      }
    }
  }

  private Map<TableVolume, Double> overlap(Map<Path, Double> neighbours) {
    Map<TableVolume, Double> overlap = new HashMap<>();
    neighbours.forEach((path, share) -> {
      PooledTable table = openedAs(path);
      List<PoolFile> copies = table == null ? List.of() : table.copies();
      copies.forEach(copy -> overlap.merge(copy.volume(), share / copies.size(), Double::sum));
    });
    return overlap;
  }

  private @Nullable PooledTable openedAs(Path file) {
    List<PooledTable> tables = opened.get(file);
    return tables == null ? null : tables.getLast();
  }

  /** Whether any table may be lost. */
  public boolean hasDeadVolume() {
    return volumes.stream().anyMatch(TableVolume::isDead);
  }

  /** Null unless an open table is only on dead volumes. Touches no file. */
  public @Nullable String whyLost(Path file) {
    PooledTable table = openedAs(file);
    return table != null && table.isLost() ? PooledTableReader.whyLost(table) : null;
  }

  @Override
  public ReadableFile open(Path file) throws IOException {
    UUID id = TableReference.read(first, file);
    return id == null ? first.open(file) : openTable(file, id);
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    UUID id = TableReference.read(first, file);
    return id == null ? first.openUncached(file) : openTable(file, id);
  }

  private ReadableFile openTable(Path file, UUID id) throws IOException {
    PooledTable table = catalog.find(id);
    if (table == null || table.copies().isEmpty() || !table.use()) {
      throw new NoSuchFileException(file.toString(), null, "no volume has the SST file " + id);
    }
    opened.merge(
        file, List.of(table), (all, one) -> Stream.concat(all.stream(), one.stream()).toList());
    return new PooledTableReader(
        table, () -> opened.computeIfPresent(file, (name, all) -> without(all, table)));
  }

  private static @Nullable List<PooledTable> without(List<PooledTable> all, PooledTable one) {
    List<PooledTable> rest = new ArrayList<>(all);
    rest.remove(one);
    return rest.isEmpty() ? null : rest;
  }

  @Override
  public @Nullable Object identity(Path file) throws IOException {
    UUID id = TableReference.read(first, file);
    return id == null ? first.identity(file) : id;
  }

  @Override
  public long size(Path file) throws IOException {
    UUID id = TableReference.read(first, file);
    if (id == null) {
      return first.size(file);
    }
    PooledTable table = catalog.find(id);
    return table == null ? 0 : table.bytes();
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    if (!TableReference.mayBe(existing)) {
      first.link(existing, link);
      return;
    }
    synchronized (naming) {
      first.link(existing, link);
      // The new name: the old one may be in a directory that was swapped since.
      try {
        PooledTable table = namedBy(link);
        if (table != null) {
          table.name();
        }
      } catch (IOException e) {
        // Uncounted, its deletion would take the table from those who need it.
        first.delete(link);
        throw e;
      }
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    PooledTable replaced = TableReference.mayBe(to) && first.exists(to) ? namedBy(to) : null;
    first.rename(from, to);
    // A rename between two links of one file does nothing.
    if (replaced != null && !first.exists(from)) {
      unname(replaced);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    PooledTable table = namedBy(path);
    first.delete(path);
    if (table != null) {
      unname(table);
    }
  }

  private @Nullable PooledTable namedBy(Path file) throws IOException {
    UUID id = TableReference.read(first, file);
    return id == null ? null : catalog.find(id);
  }

  private void unname(PooledTable table) {
    Runnable deletion;
    synchronized (naming) {
      deletion = table.unname();
    }
    deletion.run();
  }

  /** Of the volume with the least, which is the first to suffer from garbage. */
  @Override
  public long freeBytes(Path directory) {
    return volumes.stream()
        .filter(volume -> !volume.isDead())
        .mapToLong(volume -> volume.space().freeBytes())
        .min()
        .orElseThrow();
  }
}
