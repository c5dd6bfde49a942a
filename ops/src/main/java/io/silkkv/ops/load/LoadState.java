package io.silkkv.ops.load;

import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;

/**
 * How far a load came. Lies next to the load file, and is deleted when the load is complete.
 *
 * <pre>
 * state = "format=2" LF "cluster=" uuid LF "lines=" n LF "loaded=" n LF "skipped=" n LF
 *         "fingerprint=" 16HEX LF
 * </pre>
 *
 * The fingerprint covers records as they were read, not bytes. So it notices other options as well
 * as any edit of the loaded part, and ignores what does not change a record. The state says nothing
 * about what the cluster holds now; see {@link ResumedSink}.
 *
 * @param clusterId cluster that was loaded
 * @param done records that are acknowledged or were passed over
 */
public record LoadState(String clusterId, BulkLoader.Totals done) {
  private static final int FILE_BYTES_MAX = 4 << 10;
  private static final String FORMAT = "2";

  /** The state file of a load file. */
  public static Path fileFor(Path loadFile) {
    return UserFiles.withSuffix(loadFile, ".silkkv-load");
  }

  /**
   * What an earlier load left, or nothing.
   *
   * @throws OpsException when the state file is unreadable or belongs to another cluster
   */
  public static Optional<LoadState> read(Path loadFile, String clusterId) {
    Path file = fileFor(loadFile);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    LoadState state;
    try (InputStream in = Files.newInputStream(file)) {
      Properties stored = new Properties();
      stored.load(new ByteArrayInputStream(in.readNBytes(FILE_BYTES_MAX)));
      state = new LoadState(text(stored, "cluster"), totals(stored));
    } catch (IOException e) {
      throw refuse(file, "cannot be read (" + UserFiles.reason(e) + ")");
    } catch (IllegalArgumentException e) {
      throw refuse(file, "cannot be read (" + e.getMessage() + ")");
    }
    if (!state.clusterId.equals(clusterId)) {
      throw refuse(
          file, "is about cluster " + state.clusterId + ", but this is cluster " + clusterId);
    }
    return Optional.of(state);
  }

  private static BulkLoader.Totals totals(Properties stored) {
    String format = text(stored, "format");
    if (format.equals("1")) {
      // Its fingerprint covers the first 64 KiB only, so nothing counts as done.
      return BulkLoader.Totals.NONE;
    }
    if (!format.equals(FORMAT)) {
      throw new IllegalArgumentException("format is " + format);
    }
    return new BulkLoader.Totals(
        Long.parseLong(text(stored, "lines")),
        Long.parseLong(text(stored, "loaded")),
        Long.parseLong(text(stored, "skipped")),
        HexFormat.fromHexDigitsToLong(text(stored, "fingerprint")));
  }

  /** Whether a file still begins with the records that are done. Reads those. */
  public boolean fits(LoadReader reader) throws IOException {
    long fingerprint = BulkLoader.Totals.NONE.fingerprint();
    for (long left = done.records(); left > 0; left--) {
      LoadLine line = reader.next();
      if (line == null) {
        return false;
      }
      fingerprint = line.fingerprint(fingerprint);
    }
    return fingerprint == done.fingerprint();
  }

  private static OpsException refuse(Path file, String why) {
    return new OpsException(
        ExitCode.BAD_INPUT,
        "state file " + file + " " + why + "; load everything again with --restart");
  }

  private static String text(Properties stored, String key) {
    String value = stored.getProperty(key);
    if (value == null) {
      throw new IllegalArgumentException(key + " is missing");
    }
    return value;
  }

  /** Stores it; a crash leaves the old or the new state. */
  public void write(Path loadFile) throws IOException {
    AtomicFiles.write(
        fileFor(loadFile),
        String.format(
            Locale.ROOT,
            """
            # How far 'silkkv load' came. Deleted when it is complete.
            format=%s
            cluster=%s
            lines=%d
            loaded=%d
            skipped=%d
            fingerprint=%016x
            """,
            FORMAT,
            clusterId,
            done.lines(),
            done.loaded(),
            done.skipped(),
            done.fingerprint()));
  }
}
