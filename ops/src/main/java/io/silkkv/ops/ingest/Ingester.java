package io.silkkv.ops.ingest;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Brings sorted records into a cluster as tables. Each table appears atomically and once; the
 * ingest as a whole is not atomic. The caller builds one table while two are delivered.
 *
 * <p>For one thread, but any may ask for {@link #done}. A failure of the cluster is an {@link
 * OpsException}, one of the scratch directory an {@link IOException}.
 */
public final class Ingester implements AutoCloseable {
  private static final int DELIVERIES = 2;

  /**
   * @param floor the versions in each shard that is touched are above this afterwards
   * @param replaced ends up with the given records and no others; null to keep other keys
   * @param scratch has space for five tables
   * @param timeout how long a table is retried after a failure
   */
  public record Options(
      long floor, @Nullable KeyRange replaced, Path scratch, Duration timeout, long tableBytes) {
    public static final Options DEFAULT =
        new Options(
            0,
            null,
            Path.of(System.getProperty("java.io.tmpdir", "")),
            Duration.ofSeconds(60),
            32 << 20);

    public Options withFloor(long version) {
      return new Options(version, replaced, scratch, timeout, tableBytes);
    }

    /** An empty end is no bound. */
    public Options replacing(ByteString start, ByteString end) {
      return new Options(floor, new KeyRange(start, end), scratch, timeout, tableBytes);
    }

    public Options withScratch(Path directory) {
      return new Options(floor, replaced, directory, timeout, tableBytes);
    }

    public Options withTimeout(Duration limit) {
      return new Options(floor, replaced, scratch, limit, tableBytes);
    }
  }

  /**
   * What is committed.
   *
   * @param bytes of keys and values
   */
  public record Totals(long records, long bytes, long tables) {
    public static final Totals NONE = new Totals(0, 0, 0);

    public Totals plus(Totals other) {
      return new Totals(records + other.records, bytes + other.bytes, tables + other.tables);
    }

    private Totals plus(Piece.Table table) {
      return new Totals(
          records + table.summary().getEntries(), bytes + table.recordBytes(), tables + 1);
    }
  }

  /** One for each delivery. */
  private final ExecutorService threads = IngestClient.daemons();

  private final CompletionService<Piece> deliveries = new ExecutorCompletionService<>(threads);
  private final AtomicReference<Totals> done = new AtomicReference<>(Totals.NONE);
  private final Options options;
  private final IngestClient client;
  private final ScratchDirectory scratch;
  private final TableCutter cutter;
  private int underWay;

  /**
   * @param admin is not closed
   * @throws OpsException when the cluster cannot ingest, or the caller may not
   */
  public Ingester(AdminClient admin, Options options) {
    this(new IngestClient(admin), options);
  }

  /** One of several for a cluster. */
  public Ingester(IngestClient client, Options options) {
    this.options = options;
    this.client = client;
    this.scratch = ScratchDirectory.inUsersDirectory(options.scratch());
    this.cutter = cutter(options.replaced());
  }

  /** A table with a larger key or value is refused. */
  public Limits limits() {
    return client.limits();
  }

  /** Copies a record. Keys must ascend strictly, and lie in the range that is replaced. */
  public void add(Slice key, Slice value) throws IOException, InterruptedException {
    cutter.add(key, value);
    sendFinished();
  }

  /** Returns when all records are committed. */
  public Totals finish() throws IOException, InterruptedException {
    cutter.finish();
    sendFinished();
    awaitAtMost(0);
    return done();
  }

  /** Gives every shard that has keys of a range the floor for versions, and changes no key. */
  public void raiseVersions(KeyRange range) throws IOException, InterruptedException {
    for (Piece piece : perShard(range)) {
      send(piece);
    }
    awaitAtMost(0);
  }

  private List<Piece> perShard(KeyRange range) {
    ShardMap map = client.map().shards();
    List<Piece> pieces = new ArrayList<>();
    for (ByteString from = range.start(); !from.equals(range.end()); ) {
      ByteString end = range.endIn(map.find(from));
      pieces.add(new Piece(UUID.randomUUID(), new KeyRange(from, end), false, null));
      from = end;
    }
    return pieces;
  }

  public Totals done() {
    return Objects.requireNonNull(done.get());
  }

  private TableCutter cutter(@Nullable KeyRange replaced) {
    return new TableCutter(
        scratch.directory(), options.tableBytes(), () -> client.map().shards(), replaced);
  }

  private void sendFinished() throws IOException, InterruptedException {
    for (Piece next = cutter.poll(); next != null; next = cutter.poll()) {
      send(next);
    }
  }

  private void send(Piece piece) throws IOException, InterruptedException {
    awaitAtMost(DELIVERIES - 1);
    var _ =
        deliveries.submit(() -> {
          deliver(piece);
          return piece;
        });
    underWay++;
  }

  private void awaitAtMost(int left) throws IOException, InterruptedException {
    while (underWay > left) {
      underWay--;
      try {
        deliveries.take().get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof IOException failure) {
          throw failure;
        }
        throw e.getCause() instanceof OpsException failure ? failure : new IllegalStateException(e);
      }
    }
  }

  private void deliver(Piece piece) throws IOException, InterruptedException {
    Piece.Table table = piece.table();
    if (new Delivery(client, piece, options.floor()).run(options.timeout()) == Delivery.End.SPLIT) {
      deliverInParts(piece);
    } else if (table != null) {
      Files.delete(table.file());
      done.updateAndGet(totals -> totals.plus(table));
    }
  }

  private void deliverInParts(Piece piece) throws IOException, InterruptedException {
    if (piece.changesNoKey()) {
      for (Piece part : perShard(piece.range())) {
        deliver(part);
      }
      return;
    }
    try (TableCutter parts = cutter(piece.clears() ? piece.range() : null)) {
      if (piece.table() != null) {
        parts.addAll(piece.table());
        Files.delete(piece.table().file());
      }
      parts.finish();
      for (Piece part = parts.poll(); part != null; part = parts.poll()) {
        deliver(part);
      }
    }
  }

  /** Gives up what is not committed. */
  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    try (scratch;
        cutter) {
      threads.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
