package io.silkkv.node.platform.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the Raft logs of a data directory are. Replacing its file {@value #FILE} commits a move.
 * Without that file, the logs are in the data directory.
 *
 * <pre>
 * silkkv-log-places 1
 * logs PLACE
 * leftover PLACE      during a move: an unfinished copy, or the old one
 *
 * PLACE = "data-dir" | TOKEN " " PATH
 * </pre>
 */
record LogPlaces(Place logs, @Nullable Place leftover) {
  static final String FILE = "LOG_DIR";

  private static final String MAGIC = "silkkv-log-places";
  private static final String DATA_DIR = "data-dir";

  /**
   * A directory for logs.
   *
   * @param token the same as in its {@link LogOwner}; null for the data directory
   */
  record Place(Path path, @Nullable UUID token) {
    boolean isDataDirectory() {
      return token == null;
    }

    private String format() {
      return token == null ? DATA_DIR : token + " " + path;
    }

    private static Place parse(String text, Path data) {
      if (text.equals(DATA_DIR)) {
        return new Place(data, null);
      }
      int space = text.indexOf(' ');
      if (space < 0) {
        throw new IllegalArgumentException("no place of the logs");
      }
      return new Place(
          Path.of(text.substring(space + 1)), UUID.fromString(text.substring(0, space)));
    }
  }

  static LogPlaces of(DataDirectory data) throws IOException {
    return parse(data.root(), data.readFile(FILE));
  }

  /**
   * @param stored the bytes of the file; null when there is none
   * @throws DataDirectoryException when they are damaged
   */
  static LogPlaces parse(Path data, byte @Nullable [] stored) {
    if (stored == null) {
      return new LogPlaces(new Place(data, null), null);
    }
    Map<String, String> fields = FieldLines.parse(new String(stored, StandardCharsets.UTF_8));
    try {
      if (!"1".equals(fields.get(MAGIC))) {
        throw new IllegalArgumentException("it does not begin with '" + MAGIC + " 1'");
      }
      String leftover = fields.get("leftover");
      return new LogPlaces(
          Place.parse(fields.getOrDefault("logs", ""), data),
          leftover == null ? null : Place.parse(leftover, data));
    } catch (IllegalArgumentException e) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          data.resolve(FILE) + " is damaged (" + e.getMessage() + "); see " + LogVolume.MANUAL);
    }
  }

  /** Durably. */
  void storeIn(DataDirectory data) throws IOException {
    if (logs.isDataDirectory() && leftover == null) {
      data.remove(FILE);
      return;
    }
    String text = MAGIC + " 1\nlogs " + logs.format() + "\n";
    if (leftover != null) {
      text += "leftover " + leftover.format() + "\n";
    }
    data.writeFile(FILE, text.getBytes(StandardCharsets.UTF_8));
  }
}
