package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.ImageReader;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.backup.VotesFile;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.Catalog;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.Scratch;
import io.silkkv.router.Feature;
import io.silkkv.router.Limits;
import io.silkkv.v1.ImageVotes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of a backup, in order, with the transactions that had committed at its cut.
 * Each file is checked before it is used. Not thread-safe.
 */
public final class BackupReader {
  private final Catalog catalog;
  private final Backup backup;
  private final Path scratch;
  private final AtomicLong fetched = new AtomicLong();

  /** Null until a shard that is read has undecided writes. */
  private @Nullable Ballot ballot;

  /** Keeps the tables that it is reading in a new directory under {@code scratch}. */
  public BackupReader(Catalog catalog, Backup backup, Path scratch) {
    if (backup.featureLevel() > Feature.SUPPORTED_LEVEL) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "backup " + backup.id() + " is of a newer release; restore it with that");
    }
    this.catalog = catalog;
    this.backup = backup;
    this.scratch = scratch;
  }

  /**
   * Reads a range of keys, without those that had expired.
   *
   * @param end exclusive; empty for none
   * @throws OpsException when the backup is damaged or out of reach
   */
  public void read(ByteString start, ByteString end, ImageReader.Sink sink)
      throws IOException, InterruptedException {
    read(start, end, sink, (key, value, left) -> sink.accept(key, value));
  }

  /** Takes keys with a lifetime. The slices are valid during the call. */
  @FunctionalInterface
  interface ExpiringSink {
    void accept(Slice key, Slice value, Duration left) throws IOException, InterruptedException;
  }

  /** Tells the keys of one shard apart by its clock at the cut. */
  private record Sorter(long clock, ImageReader.Sink permanent, ExpiringSink expiring)
      implements ImageReader.Sink {
    @Override
    public void accept(Slice key, Slice value) throws IOException, InterruptedException {
      permanent.accept(key, value);
    }

    @Override
    public void acceptExpiring(Slice key, Slice value, long expiresAt)
        throws IOException, InterruptedException {
      if (expiresAt >= clock) {
        expiring.accept(key, value, Duration.ofMillis(Math.max(1, expiresAt - clock)));
      }
    }
  }

  void read(ByteString start, ByteString end, ImageReader.Sink permanent, ExpiringSink expiring)
      throws IOException, InterruptedException {
    try (Scratch downloads = Scratch.inUsersDirectory(scratch)) {
      ImageReader reader = new ImageReader(downloads.directory());
      for (Backup.Shard shard : backup.shards()) {
        Slice from = Collections.max(List.of(slice(start), slice(shard.start())));
        Slice to = Collections.min(List.of(bound(end), bound(shard.end())));
        if (from.compareTo(to) < 0) {
          StoredImage image = new StoredImage(shard);
          var sorter = new Sorter(shard.clockMillis(), permanent, expiring);
          var overlay = new Overlay(committed(image, downloads.directory()), from, to, sorter);
          reader.scan(image, shard.sequence(), from, to, overlay);
          overlay.finish();
        }
      }
    } catch (CorruptionException e) {
      throw new OpsException(ExitCode.DAMAGED, "backup " + backup.id() + ": " + e.getMessage(), e);
    }
  }

  /** A range needs the votes of all shards too: other parts of its transactions lie there. */
  private List<ImageVotes.Write> committed(StoredImage image, Path downloads) throws IOException {
    ImageVotes votes = image.votes(downloads);
    if (votes.getVotesList().stream().allMatch(vote -> vote.getWritesCount() == 0)) {
      return List.of();
    }
    if (ballot == null) {
      Ballot counted = new Ballot();
      for (Backup.Shard shard : backup.shards()) {
        counted.count(new StoredImage(shard).votes(downloads));
      }
      ballot = counted;
    }
    return ballot.committed(votes);
  }

  /** Bytes downloaded so far. Thread-safe. */
  public long fetched() {
    return fetched.get();
  }

  private static Slice bound(ByteString end) {
    return slice(end.isEmpty() ? Limits.BEHIND_ALL_KEYS : end);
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
