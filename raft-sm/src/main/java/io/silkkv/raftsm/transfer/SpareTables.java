package io.silkkv.raftsm.transfer;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tables that the receiver of a checkpoint has already: its own, and those of an earlier fetch.
 * They wait as links in the receiving directory. Names differ from replica to replica, so only size
 * and SHA-256 tell whether one is a file of the checkpoint. Not thread-safe.
 */
public final class SpareTables {
  private static final Logger LOG = LoggerFactory.getLogger(SpareTables.class);
  private static final String PREFIX = "spare-";
  private static final int PIECE_BYTES = 256 << 10;

  private final FileSystem files;
  private final Map<Long, List<Path>> bySize = new HashMap<>();
  private final Map<Path, byte[]> digests = new HashMap<>();

  /** Those that are in a directory now. */
  SpareTables(FileSystem files, Path directory) throws IOException {
    this.files = files;
    for (String name : files.list(directory)) {
      if (name.startsWith(PREFIX)) {
        Path spare = directory.resolve(name);
        bySize.computeIfAbsent(files.size(spare), size -> new ArrayList<>()).add(spare);
      }
    }
  }

  /** Offers the tables of an engine, which may be running, to the next fetch into a directory. */
  public static void offer(FileSystem files, Path engine, Path directory) throws IOException {
    if (!files.exists(engine)) {
      return;
    }
    files.createDirectories(directory);
    for (String name : files.list(engine)) {
      try {
        if (isTable(name)) {
          files.link(engine.resolve(name), newName(directory));
        }
      } catch (IOException e) {
        LOG.debug("{} is gone or unreadable, and is fetched if it is needed", name, e);
      }
    }
  }

  /** Deletes what no fetch has taken. */
  public static void withdraw(FileSystem files, Path directory) throws IOException {
    for (String name : files.exists(directory) ? files.list(directory) : List.<String>of()) {
      if (name.startsWith(PREFIX)) {
        files.delete(directory.resolve(name));
      }
    }
  }

  /** Offers the complete files of a fetch whose checkpoint is gone. */
  static void keep(FileSystem files, Path directory, Set<String> complete) throws IOException {
    for (String name : complete) {
      if (isTable(name) && files.exists(directory.resolve(name))) {
        files.rename(directory.resolve(name), newName(directory));
      }
    }
  }

  private static boolean isTable(String name) {
    return name.endsWith(".sst");
  }

  private static Path newName(Path directory) {
    return directory.resolve(PREFIX + UUID.randomUUID() + ".sst");
  }

  boolean mayHave(FetchPlan.Item item) {
    return isTable(item.name()) && bySize.containsKey(item.size());
  }

  /** Null when none has that content. */
  @Nullable Path find(FetchPlan.Item item, byte[] sha256) {
    for (Path spare : bySize.getOrDefault(item.size(), List.of())) {
      if (Arrays.equals(sha256, digests.computeIfAbsent(spare, this::digestIfReadable))) {
        return spare;
      }
    }
    return null;
  }

  private byte[] digestIfReadable(Path spare) {
    try {
      return digest(files, spare);
    } catch (IOException e) {
      LOG.debug("{} cannot be read, and is fetched if it is needed", spare, e);
      return new byte[0];
    }
  }

  static byte[] digest(FileSystem files, Path path) throws IOException {
    try (ReadableFile file = files.openUncached(path)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
      for (long at = 0; at < file.size(); at += PIECE_BYTES) {
        piece.clear().limit((int) Math.min(PIECE_BYTES, file.size() - at));
        file.read(at, piece, IoClass.TRANSFER);
        digest.update(piece.flip());
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
