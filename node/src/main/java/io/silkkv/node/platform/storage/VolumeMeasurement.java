package io.silkkv.node.platform.storage;

import io.silkkv.engine.tools.VolumeProbe;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;

/**
 * The measured bandwidth and IOPS of a volume, and the identity of that volume. Stored as text
 * lines, so that a person can read and change it; rates are bytes per second:
 *
 * <pre>
 * silkkv-volume 1
 * device NAME TYPE SIZE
 * measured INSTANT
 * write RATE
 * read RATE
 * both RATE
 * iops NUMBER         optional
 * </pre>
 *
 * @param device name, type of the file system and size in bytes: when they differ, the data was
 *     moved to another volume and must be measured again
 * @param measuredAt when
 * @param result what was found
 */
public record VolumeMeasurement(String device, Instant measuredAt, VolumeProbe.Result result) {
  private static final String HEAD = "silkkv-volume 1";

  /** Whole bytes per second, as they are stored: the first start and the next see the same. */
  public VolumeMeasurement {
    result =
        new VolumeProbe.Result(
            Math.round(result.writes()),
            Math.round(result.reads()),
            Math.round(result.both()),
            Math.round(result.iops()));
  }

  /** The identity of the volume that holds a directory. */
  public static String deviceOf(Path directory) throws IOException {
    FileStore store = Files.getFileStore(directory);
    return store.name() + " " + store.type() + " " + store.getTotalSpace();
  }

  /** What it writes when nothing else is done. */
  public long writeBytesPerSecond() {
    return (long) result.writes();
  }

  /** What it reads when nothing else is done. */
  public long readBytesPerSecond() {
    return (long) result.reads();
  }

  /** What it does when it reads and writes at the same time. */
  public long bothBytesPerSecond() {
    return (long) result.both();
  }

  /** The small reads that it answers in a second; 0 when unknown. */
  public long iops() {
    return (long) result.iops();
  }

  String format() {
    return HEAD
        + "\ndevice "
        + device
        + "\nmeasured "
        + measuredAt
        + "\nwrite "
        + writeBytesPerSecond()
        + "\nread "
        + readBytesPerSecond()
        + "\nboth "
        + bothBytesPerSecond()
        + (iops() == 0 ? "" : "\niops " + iops())
        + "\n";
  }

  /**
   * @throws IllegalArgumentException when the text is something else; the message says what
   */
  static VolumeMeasurement parse(String text) {
    String[] lines = text.split("\n", -1);
    if (!lines[0].equals(HEAD)) {
      throw new IllegalArgumentException("it does not begin with '" + HEAD + "'");
    }
    Map<String, String> fields = FieldLines.parse(text);
    try {
      return new VolumeMeasurement(
          field(fields, "device"),
          Instant.parse(field(fields, "measured")),
          new VolumeProbe.Result(
              rate(fields, "write"),
              rate(fields, "read"),
              rate(fields, "both"),
              fields.containsKey("iops") ? rate(fields, "iops") : 0));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static String field(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the line '" + name + "' is missing");
    }
    return value;
  }

  private static double rate(Map<String, String> fields, String name) {
    String text = field(fields, name);
    try {
      return (double) Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "the line '"
              + name
              + "' holds '"
              + text
              + "', which is no number"
              + (name.equals("iops") ? "" : " of bytes"),
          e);
    }
  }
}
