package io.silkkv.ops.load;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.SortedRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster's digest should be when it holds exactly what a load file says: of several records
 * with the same key, the last counts.
 */
public final class FileDigest {
  private FileDigest() {}

  /** Of a file of which nothing is said but the format. */
  public static RecordDigest of(Path file, LoadFormat format, boolean skipUnreadable)
      throws IOException {
    try (LoadReader reader = new LoadReader(Files.newInputStream(file), format)) {
      return of(file, reader, skipUnreadable, Path.of(System.getProperty("java.io.tmpdir", "")));
    }
  }

  /**
   * @param file its name, for messages
   * @param skipUnreadable as {@code load --on-error skip} would
   * @param scratch where it sorts
   * @throws OpsException for an unreadable record that is not to be skipped, or when all are
   */
  public static RecordDigest of(
      Path file, LoadReader reader, boolean skipUnreadable, Path scratch) {
    try (SortedRecords sorted = new SortedRecords(scratch, SortedRecords.MEMORY_BYTES)) {
      boolean skipped = false;
      for (LoadLine line = next(reader, file); line != null; line = next(reader, file)) {
        if (line instanceof LoadLine.Entry entry) {
          sorted.put(entry.key(), entry.value());
        } else if (line instanceof LoadLine.Unreadable bad && !skipUnreadable) {
          throw new OpsException(
              ExitCode.BAD_INPUT,
              file
                  + " line "
                  + bad.number()
                  + ": "
                  + bad.reason()
                  + ". Fix it, or pass over such lines with --on-error skip");
        } else {
          skipped = true;
        }
      }
      RecordDigest digest = new RecordDigest();
      SortedRecords.Cursor records = sorted.sorted();
      while (records.next()) {
        digest.add(records.copyKey(), records.copyValue());
      }
      if (skipped && digest.count() == 0) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "every line of " + file + " was skipped; check its --format");
      }
      return digest;
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.FAULT,
          "cannot sort in "
              + scratch
              + ": "
              + UserFiles.reason(e)
              + "; name another directory with TMPDIR",
          e);
    }
  }

  private static @Nullable LoadLine next(LoadReader reader, Path file) {
    try {
      return reader.next();
    } catch (IOException e) {
      throw UserFiles.unreadable("load file", file, e);
    }
  }
}
