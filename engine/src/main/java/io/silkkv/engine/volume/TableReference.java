package io.silkkv.engine.volume;

import io.silkkv.engine.base.Crc32c;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What stands under a table's name when its bytes are in a pool.
 *
 * <pre>
 * reference := text " " crc32c(text) "\n"      the checksum as 8 lower-case hexadecimal digits
 * text      := "silkkv-table " UUID
 * </pre>
 *
 * The table is the file {@code UUID.sst} in the pool of one volume or several.
 */
final class TableReference {
  private static final String MAGIC = "silkkv-table ";
  private static final int ID_LENGTH = 36;
  private static final int LENGTH = bytes(new UUID(0, 0)).length;

  private TableReference() {}

  /** Whether a file of that name is a table, or one that is being uploaded. */
  static boolean mayBe(Path file) {
    String name = file.toString();
    return name.endsWith(".sst") || name.endsWith(".part");
  }

  static byte[] bytes(UUID id) {
    byte[] text = (MAGIC + id).getBytes(StandardCharsets.US_ASCII);
    return String.format(Locale.ROOT, "%s%s %08x\n", MAGIC, id, Crc32c.of(text, 0, text.length))
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Null when the file is anything else. A damaged reference is thus read as a damaged table. */
  static @Nullable UUID read(FileSystem files, Path file) throws IOException {
    if (!mayBe(file) || files.size(file) != LENGTH) {
      return null;
    }
    byte[] found = new byte[LENGTH];
    try (ReadableFile opened = files.open(file)) {
      opened.read(0, ByteBuffer.wrap(found), IoClass.METADATA);
    }
    UUID id = Pool.parse(new String(found, MAGIC.length(), ID_LENGTH, StandardCharsets.US_ASCII));
    return id != null && Arrays.equals(found, bytes(id)) ? id : null;
  }
}
