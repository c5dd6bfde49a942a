package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.ingest.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a source whose images are lines of key, value and TTL, in the place of SST files. */
public final class TextImages {
  private TextImages() {}

  /**
   * @param millisLeft 0 for no end
   */
  public record Restored(String value, long millisLeft) {}

  /** The keys with a prefix. */
  public static SortedMap<String, Restored> read(
      BackupCatalog catalog, RestoreSource source, String prefix, Path scratch)
      throws InterruptedException {
    SortedMap<String, Restored> keys = new TreeMap<>();
    KeyRange scope = KeyRange.ofPrefix(ByteString.copyFromUtf8(prefix));
    KeySink sink = (key, value, left) -> keys.put(text(key), new Restored(text(value), left));
    try (SortedChanges changes = new SortedChanges(source, scope, scratch);
        ScratchDirectory downloads = ScratchDirectory.inUsersDirectory(scratch)) {
      if (source.point() != null) {
        changes.load(catalog.archive(), source.point(), bytes -> {});
      }
      for (Backup.Shard shard : source.backup().shards()) {
        Path image = downloads.directory().resolve("image");
        catalog.download(shard.files().get(0), image);
        SortedChanges.Scan scan = into -> scan(image, prefix, into);
        if (source.point() == null) {
          scan.into(sink);
        } else {
          changes.apply(shard, Slice.EMPTY, slice("~"), scan, sink);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return keys;
  }

  private static void scan(Path image, String prefix, KeySink sink)
      throws IOException, InterruptedException {
    for (String line : Files.readAllLines(image)) {
      String[] fields = line.split(" ", -1);
      if (line.startsWith(prefix)) {
        sink.accept(slice(fields[0]), slice(fields[1]), Long.parseLong(fields[2]));
      }
    }
  }

  private static Slice slice(String text) {
    return Slice.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(Slice bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
  }
}
