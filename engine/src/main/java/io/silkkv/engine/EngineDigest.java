package io.silkkv.engine;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.volume.OfflineFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/**
 * A digest of all data of a stopped engine. Replicas of a shard that have flushed the same sequence
 * must have equal digests. The digest is SHA-256 over all live keys in order: the key, the value,
 * each after its length (4 bytes, big endian), the version (8 bytes), and when a key with a TTL
 * expires (8 bytes). A key counts until it is deleted.
 *
 * @param flushed how far the files reflect the log
 * @param entries live keys
 * @param sha256 the digest in hex
 */
public record EngineDigest(LogPosition flushed, long entries, String sha256) {
  private static final long CACHE_BYTES = 4L << 20;

  /**
   * Reads an engine's files through hard links, so that they stay as they are.
   *
   * @param directory of an engine that nobody has open
   * @param scratch a directory on the same file system that does not exist; it is made and removed
   */
  public static EngineDigest of(Path directory, Path scratch, LongSupplier nanoTime)
      throws IOException {
    PrivateDirectories.createNew(scratch);
    try {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          if (Files.isRegularFile(file)) {
            link(file, scratch.resolve(file.getFileName().toString()));
          }
        }
      }
      return digest(scratch, nanoTime);
    } finally {
      remove(scratch);
    }
  }

  /** Tables never change, so a second name is enough; the engine goes on with all other files. */
  private static void link(Path file, Path name) throws IOException {
    if (file.getFileName().toString().endsWith(".sst")) {
      Files.createLink(name, file);
    } else {
      Files.copy(file, name);
    }
  }

  private static EngineDigest digest(Path directory, LongSupplier nanoTime) {
    MessageDigest sha256 = newDigest();
    long entries = 0;
    try (EngineResources resources =
            EngineResources.create(
                new OfflineFileSystem(new LocalFileSystem(new IoCounters())),
                EngineResources.MIN_MEMTABLE_BUDGET_BYTES,
                CACHE_BYTES,
                nanoTime,
                1);
        StorageEngine engine =
            LsmEngine.open(
                directory,
                EngineOptions.DEFAULTS.toBuilder()
                    .set(EngineOption.MEMTABLE_BYTES, EngineResources.MIN_MEMTABLE_BUDGET_BYTES / 2)
                    .build(),
                resources,
                new Reader());
        ReadView view = engine.view();
        Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        update(sha256, cursor.key());
        update(sha256, cursor.value());
        sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(0, cursor.version()));
        if (cursor.expiresAt() != 0) {
          sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(0, cursor.expiresAt()));
        }
        entries++;
      }
      return new EngineDigest(engine.flushed(), entries, HexFormat.of().formatHex(sha256.digest()));
    }
  }

  /** Nothing is written here, and what cannot be read throws. */
  private static final class Reader implements EngineListener {
    @Override
    public void flushWanted() {}

    @Override
    public void flushed(LogPosition position) {}

    @Override
    public void failed(EngineException cause) {}
  }

  private static void update(MessageDigest digest, Slice bytes) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length()));
    digest.update(bytes.toByteBuffer());
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private static void remove(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
