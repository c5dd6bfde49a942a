package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a volume that holds its tables.
 *
 * <pre>
 * tables/UUID.sst     a table, or a copy of one
 * tables/UUID.tmp     of no use after a restart
 * </pre>
 */
public record Pool(Path directory) {
  private static final String NAME = "tables";
  private static final String TABLE = ".sst";
  private static final String DRAFT = ".tmp";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** The pool of a volume. The first volume's is in the directory that holds the engines. */
  public static Pool of(Path volume) {
    return new Pool(volume.resolve(NAME));
  }

  Path table(UUID id) {
    return directory.resolve(id + TABLE);
  }

  Path draft(UUID id) {
    return directory.resolve(id + DRAFT);
  }

  /** The tables in it; none when it does not exist. */
  public List<UUID> tables(FileSystem files) throws IOException {
    return list(files, TABLE);
  }

  void deleteDrafts(FileSystem files) throws IOException {
    for (UUID id : list(files, DRAFT)) {
      files.delete(draft(id));
    }
  }

  private List<UUID> list(FileSystem files, String suffix) throws IOException {
    List<UUID> ids = new ArrayList<>();
    for (String name : files.exists(directory) ? files.list(directory) : List.<String>of()) {
      UUID id =
          name.endsWith(suffix) ? parse(name.substring(0, name.length() - suffix.length())) : null;
      if (id != null) {
        ids.add(id);
      }
    }
    return ids;
  }

  static @Nullable UUID parse(String text) {
    return ID.matcher(text).matches() ? UUID.fromString(text) : null;
  }
}
