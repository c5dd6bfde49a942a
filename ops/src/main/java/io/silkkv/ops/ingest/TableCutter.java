package io.silkkv.ops.ingest;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.ingest.BuiltTable;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.IngestTable;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns sorted records into pieces that cross no shard boundary. If a range is replaced, the pieces
 * tile it. Not thread-safe.
 */
final class TableCutter implements Closeable {
  private static final FileSystem FILES = new ScratchFiles();

  private final Path directory;
  private final long tableBytes;
  private final Supplier<ShardMap> maps;
  private final KeyRange range;
  private final boolean clears;
  private final Queue<Piece> finished = new ArrayDeque<>();

  /** The keys before this one are in finished pieces. */
  private ByteString from;

  private @Nullable Draft draft;

  TableCutter(
      Path directory, long tableBytes, Supplier<ShardMap> maps, @Nullable KeyRange replaced) {
    this.directory = directory;
    this.tableBytes = tableBytes;
    this.maps = maps;
    this.range = replaced == null ? KeyRange.ALL : replaced;
    this.clears = replaced != null;
    this.from = range.start();
  }

  /**
   * @throws IllegalArgumentException for a key that is out of order or outside the range
   */
  void add(Slice key, Slice value) throws IOException {
    Draft table = draft;
    if (table == null || key.compareTo(table.limit) >= 0 || isFull(table)) {
      table = begin(bytes(key));
    }
    try {
      table.builder.add(key, value);
    } catch (EngineIoException e) {
      throw cause(e);
    }
    table.recordBytes += key.length() + value.length();
  }

  void addAll(Piece.Table table) throws IOException {
    try {
      BuiltTable.read(
          FILES,
          table.file(),
          (key, value) -> {
            try {
              add(key, value);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /** No more records come. */
  void finish() throws IOException {
    finishBefore(range.end());
  }

  /** The next finished piece, whose file is the caller's from now on; null when there is none. */
  @Nullable Piece poll() {
    return finished.poll();
  }

  /** Data that compresses well must not make a table that takes minutes to verify or compact. */
  private boolean isFull(Draft table) {
    return table.builder.bytes() >= tableBytes || table.recordBytes >= 4 * tableBytes;
  }

  private Draft begin(ByteString key) throws IOException {
    if (!KeyOrder.inRange(key, from, range.end())) {
      throw misplaced(key);
    }
    finishBefore(key);
    draft = new Draft(directory, limit(key));
    return draft;
  }

  private void finishBefore(ByteString key) throws IOException {
    if (draft != null) {
      finishTable(draft, key);
      draft = null;
    }
    while (clears && !from.equals(range.end())) {
      ByteString end = limit(from);
      if (KeyOrder.isBefore(key, end)) {
        return;
      }
      finished.add(new Piece(UUID.randomUUID(), new KeyRange(from, end), true, null));
      from = end;
    }
  }

  private void finishTable(Draft table, ByteString nextKey) throws IOException {
    TableSummary built;
    try {
      built = table.builder.finish();
    } catch (EngineIoException e) {
      throw cause(e);
    }
    IngestTable summary =
        IngestTable.newBuilder()
            .setFirstKey(bytes(built.first()))
            .setLastKey(bytes(built.last()))
            .setEntries(built.entries())
            .setFileBytes(built.bytes())
            .setCrc32C(built.crc32c())
            .build();
    if (!KeyOrder.isBefore(summary.getLastKey(), nextKey)) {
      throw misplaced(nextKey);
    }
    ByteString limit = bytes(table.limit);
    KeyRange covered =
        clears
            ? new KeyRange(from, KeyOrder.isBefore(nextKey, limit) ? nextKey : limit)
            : new KeyRange(summary.getFirstKey(), KeyOrder.next(summary.getLastKey()));
    finished.add(
        new Piece(
            table.id, covered, clears, new Piece.Table(table.file, summary, table.recordBytes)));
    from = covered.end();
  }

  private ByteString limit(ByteString key) {
    return range.endIn(maps.get().find(key));
  }

  private static IllegalArgumentException misplaced(ByteString key) {
    return new IllegalArgumentException(
        "key " + KeyText.show(key) + " is out of order or out of range");
  }

  private static IOException cause(EngineIoException failure) {
    return failure.getCause() instanceof IOException cause ? cause : new IOException(failure);
  }

  private static ByteString bytes(Slice key) {
    return ByteString.copyFrom(key.toByteBuffer());
  }

  @Override
  public void close() throws IOException {
    if (draft != null) {
      draft.builder.close();
    }
  }

  /** The table that is being written. */
  private static final class Draft {
    private final UUID id = UUID.randomUUID();
    private final Path file;
    private final TableBuilder builder;
    private final Slice limit;
    private long recordBytes;

    Draft(Path directory, ByteString limit) throws IOException {
      this.file = directory.resolve(id + ".sst");
      this.builder = new TableBuilder(FILES, file);
      this.limit = Slice.wrap(limit.toByteArray());
    }
  }
}
