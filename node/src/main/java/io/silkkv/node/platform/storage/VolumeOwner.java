package io.silkkv.node.platform.storage;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose tables a volume holds, in its file {@value #FILE}.
 *
 * <pre>
 * silkkv-table-directory 1
 * cluster UUID
 * node ID
 * token UUID
 * data PATH
 * </pre>
 *
 * @param token the same as in the node's {@link io.silkkv.engine.volume.VolumeList}
 * @param data the data directory that used it last
 */
record VolumeOwner(UUID clusterId, String nodeId, UUID token, Path data) {
  static final String FILE = "VOLUME_IDENTITY";
  private static final String MAGIC = "silkkv-table-directory";

  /**
   * Null when the directory has none.
   *
   * @throws IOException also when the file is damaged
   */
  static @Nullable VolumeOwner of(FileSystem files, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!files.exists(file)) {
      return null;
    }
    var fields =
        FieldLines.parse(new String(DataDirectory.read(files, file), StandardCharsets.UTF_8));
    if (!"1".equals(fields.get(MAGIC))) {
      throw new IOException(file + " does not begin with '" + MAGIC + " 1'");
    }
    try {
      UUID cluster = UUID.fromString(fields.getOrDefault("cluster", ""));
      UUID token = UUID.fromString(fields.getOrDefault("token", ""));
      Path data = Path.of(fields.getOrDefault("data", ""));
      return new VolumeOwner(cluster, fields.getOrDefault("node", ""), token, data);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Durably. */
  void storeIn(FileSystem files, Path directory) throws IOException {
    String text =
        MAGIC
            + " 1\ncluster "
            + clusterId
            + "\nnode "
            + nodeId
            + "\ntoken "
            + token
            + "\ndata "
            + data
            + "\n";
    DataDirectory.replace(files, directory, FILE, text.getBytes(StandardCharsets.UTF_8));
  }
}
