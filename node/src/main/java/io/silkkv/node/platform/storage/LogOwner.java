package io.silkkv.node.platform.storage;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose logs a log directory holds. Its file {@value #FILE} is written first and deleted last.
 *
 * <pre>
 * silkkv-log-directory 1
 * cluster UUID
 * node ID
 * token UUID
 * data PATH
 * </pre>
 *
 * @param token drawn when the directory was claimed; a node's name outlives its data
 * @param data the data directory that used it last
 */
record LogOwner(UUID clusterId, String nodeId, UUID token, Path data) {
  static final String FILE = "LOG_IDENTITY";

  private static final String MAGIC = "silkkv-log-directory";

  /**
   * Null when the directory has none.
   *
   * @throws DataDirectoryException when the file is damaged
   */
  static @Nullable LogOwner of(FileSystem files, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!files.exists(file)) {
      return null;
    }
    Map<String, String> fields =
        FieldLines.parse(new String(DataDirectory.read(files, file), StandardCharsets.UTF_8));
    try {
      if (!"1".equals(fields.get(MAGIC))) {
        throw new IllegalArgumentException("it does not begin with '" + MAGIC + " 1'");
      }
      return new LogOwner(
          UUID.fromString(fields.getOrDefault("cluster", "")),
          fields.getOrDefault("node", ""),
          UUID.fromString(fields.getOrDefault("token", "")),
          Path.of(fields.getOrDefault("data", "")));
    } catch (IllegalArgumentException e) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          file + " is damaged (" + e.getMessage() + "); see " + LogVolume.MANUAL);
    }
  }

  /** Durably. */
  void storeIn(FileSystem files, Path directory) throws IOException {
    String text =
        String.join(
            "\n",
            MAGIC + " 1",
            "cluster " + clusterId,
            "node " + nodeId,
            "token " + token,
            "data " + data,
            "");
    DataDirectory.replace(files, directory, FILE, text.getBytes(StandardCharsets.UTF_8));
  }
}
