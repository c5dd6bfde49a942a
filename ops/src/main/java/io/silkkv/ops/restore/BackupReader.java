package io.silkkv.ops.restore;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.tools.ImageReader;
import io.silkkv.node.serve.backup.VotesFile;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.ingest.ScratchDirectory;
import io.silkkv.router.FeatureLevel;
import io.silkkv.v1.ImageVotes;
import io.silkkv.v1.RestorePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of a backup or a restore point, in order, with the transactions that had
 * committed at its cut. Each object is checked before it is used. Reads fail with {@link
 * OpsException} when one is damaged or out of reach. Thread-safe.
 */
public final class BackupReader implements AutoCloseable {
  private final BackupCatalog catalog;
  private final RestoreSource source;
  private final Backup backup;
  private final KeyRange scope;
  private final Path scratch;
  private final AtomicLong fetched = new AtomicLong();

  /** Null until a shard that is read has undecided writes. */
  @GuardedBy("this")
  private @Nullable VoteTally tally;

  /** Null until a point is read. */
  @GuardedBy("this")
  private @Nullable SortedChanges changes;

  /** Takes keys in order. The arrays are its own. */
  @FunctionalInterface
  public interface EntrySink {
    /**
     * @param timeLeft of its TTL at the cut; null for none
     */
    void accept(byte[] key, byte[] value, @Nullable Duration timeLeft) throws IOException;
  }

  /** Of a whole backup. It keeps nothing between its reads, and so need not be closed. */
  public BackupReader(BackupCatalog catalog, Backup backup, Path scratch) {
    this(catalog, RestoreSource.of(backup), KeyRange.ALL, scratch);
  }

  /**
   * @param scope it has no keys but these
   * @param scratch gets new directories for the tables that it is reading, and for a point's
   *     changes
   */
  public BackupReader(BackupCatalog catalog, RestoreSource source, KeyRange scope, Path scratch) {
    if (source.featureLevel() > FeatureLevel.CURRENT) {
      throw new OpsException(
          ExitCode.BAD_INPUT, source + " is of a newer release; restore it with that");
    }
    this.catalog = catalog;
    this.source = source;
    this.backup = source.backup();
    this.scope = scope;
    this.scratch = scratch;
  }

  public RestoreSource source() {
    return source;
  }

  /** Its scope, in ranges that share no file and so can be read at the same time. */
  List<KeyRange> parts() {
    return backup.shards().stream().map(this::partOf).filter(part -> !part.isEmpty()).toList();
  }

  private KeyRange partOf(Backup.Shard shard) {
    return new KeyRange(shard.start(), shard.end()).common(scope);
  }

  /** Reads and checks all changes of a point now, and not with the first keys. */
  public synchronized void prepare() throws IOException {
    RestorePoint point = source.point();
    if (point != null && changes == null) {
      SortedChanges loaded = new SortedChanges(source, scope, scratch);
      try {
        loaded.load(catalog.archive(), point, fetched::addAndGet);
      } catch (IOException | RuntimeException e) {
        loaded.close();
        throw e;
      }
      changes = loaded;
    }
  }

  private synchronized @Nullable SortedChanges changes() throws IOException {
    prepare();
    return changes;
  }

  /** Reads all keys, without those that had expired. */
  public void read(EntrySink sink) throws IOException, InterruptedException {
    read(
        scope,
        (key, value, left) ->
            sink.accept(
                key.toByteArray(),
                value.toByteArray(),
                left == KeySink.PERMANENT ? null : Duration.ofMillis(left)));
  }

  /**
   * Reads the keys of a range, without TTLs.
   *
   * @param end exclusive; empty for none
   */
  public void read(ByteString start, ByteString end, ImageReader.Sink sink)
      throws IOException, InterruptedException {
    read(new KeyRange(start, end), (key, value, left) -> sink.accept(key, value));
  }

  void read(KeyRange range, KeySink sink) throws IOException, InterruptedException {
    try (ScratchDirectory downloads = ScratchDirectory.inUsersDirectory(scratch)) {
      for (Backup.Shard shard : backup.shards()) {
        KeyRange keys = partOf(shard).common(range);
        if (!keys.isEmpty()) {
          readShard(shard, slice(keys.start()), slice(keys.end()), downloads.directory(), sink);
        }
      }
    } catch (CorruptionException e) {
      throw new OpsException(ExitCode.DAMAGED, "backup " + backup.id() + ": " + e.getMessage(), e);
    }
  }

  private void readShard(Backup.Shard shard, Slice from, Slice to, Path downloads, KeySink sink)
      throws IOException, InterruptedException {
    StoredImage image = new StoredImage(shard);
    SortedChanges.Scan tables =
        next ->
            new ImageReader(downloads)
                .scan(image, shard.sequence(), from, to, new Living(shard.clockMillis(), next));
    SortedChanges later = changes();
    if (later != null) {
      later.apply(shard, from, to, tables, sink);
      return;
    }
    DeletedRanges deleted = new DeletedRanges();
    NavigableMap<Slice, Edit> edits =
        VotedEdits.of(committed(image, downloads), shard.clockMillis(), deleted);
    Overlay overlay = new Overlay(new ArrayDeque<>(edits.subMap(from, to).values())::poll, sink);
    tables.into((key, value, millisLeft) -> {
      if (deleted.versionAt(key) == 0) {
        overlay.accept(key, value, millisLeft);
      }
    });
    overlay.finish();
  }

  /** Passes on the keys of one shard that live by its clock at the cut. */
  private record Living(long clock, KeySink sink) implements ImageReader.Sink {
    @Override
    public void accept(Slice key, Slice value) throws IOException, InterruptedException {
      sink.accept(key, value, KeySink.PERMANENT);
    }

    @Override
    public void acceptExpiring(Slice key, Slice value, long expiresAt)
        throws IOException, InterruptedException {
      if (expiresAt >= clock) {
        sink.accept(key, value, Math.max(1, expiresAt - clock));
      }
    }
  }

  private List<ImageVotes.Write> committed(StoredImage image, Path downloads) throws IOException {
    ImageVotes votes = image.votes(downloads);
    return votes.getVotesList().stream().allMatch(vote -> vote.getWritesCount() == 0)
        ? List.of()
        : tally(downloads).committed(votes);
  }

  /** A range needs the votes of all shards too: other parts of its transactions lie there. */
  private synchronized VoteTally tally(Path downloads) throws IOException {
    if (tally == null) {
      VoteTally counted = new VoteTally();
      for (Backup.Shard shard : backup.shards()) {
        counted.count(new StoredImage(shard).votes(downloads));
      }
      tally = counted;
    }
    return tally;
  }

  /** Bytes downloaded so far. */
  public long fetched() {
    return fetched.get();
  }

  @Override
  public synchronized void close() {
    if (changes != null) {
      changes.close();
    }
  }

  private static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }

  private final class StoredImage implements ImageReader.Image {
    private final Map<String, Backup.File> files = new HashMap<>();

    StoredImage(Backup.Shard shard) {
      shard.files().forEach(file -> files.put(file.name(), file));
    }

    ImageVotes votes(Path downloads) throws IOException {
      if (!files.containsKey(VotesFile.NAME)) {
        return ImageVotes.getDefaultInstance();
      }
      Path copy = downloads.resolve(VotesFile.NAME);
      fetch(VotesFile.NAME, copy);
      try {
        return ImageVotes.parseFrom(Files.readAllBytes(copy));
      } catch (InvalidProtocolBufferException e) {
        throw new CorruptionException(VotesFile.NAME, -1, String.valueOf(e.getMessage()));
      } finally {
        Files.delete(copy);
      }
    }

    @Override
    public List<String> names() {
      return files.keySet().stream().filter(name -> !name.equals(VotesFile.NAME)).toList();
    }

    @Override
    public void fetch(String name, Path target) {
      Backup.File file = files.get(name);
      if (file == null) {
        throw new CorruptionException(name, -1, "the description does not list it");
      }
      catalog.download(file, target);
      fetched.addAndGet(file.bytes());
    }
  }
}
