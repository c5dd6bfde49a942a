package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of Ratis' log, as its name describes it.
 *
 * <pre>
 * closed = "log_" first "-" last        complete, and synced before it got this name
 * open   = "log_inprogress_" first      being written
 * </pre>
 *
 * @param first index of its first entry
 * @param last index of its last entry; {@link #OPEN} for the file that is being written
 */
public record Segment(String name, long first, long last) {
  /** The end of an open file. */
  static final long OPEN = Long.MAX_VALUE;

  private static final Pattern CLOSED_NAME = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
  private static final Pattern OPEN_NAME = Pattern.compile("log_inprogress_(\\d{1,18})(?:\\..*)?");

  static @Nullable Segment parse(String name) {
    Matcher closed = CLOSED_NAME.matcher(name);
    if (closed.matches()) {
      return new Segment(name, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2)));
    }
    Matcher open = OPEN_NAME.matcher(name);
    return open.matches() ? new Segment(name, Long.parseLong(open.group(1)), OPEN) : null;
  }

  static String closedName(long first, long last) {
    return "log_" + first + "-" + last;
  }

  boolean isOpen() {
    return last == OPEN;
  }

  /** The files of a log in the order of their entries; empty when there is no directory. */
  static List<Segment> in(FileSystem files, Path directory) throws IOException {
    List<Segment> found = new ArrayList<>();
    if (files.exists(directory)) {
      for (String name : files.list(directory)) {
        Segment segment = parse(name);
        if (segment != null) {
          found.add(segment);
        }
      }
    }
    found.sort(Comparator.comparingLong(Segment::first).thenComparingLong(Segment::last));
    return found;
  }

  /** Index of the first entry that is still kept; 0 when there is no log. */
  public static long firstIndex(FileSystem files, Path directory) throws IOException {
    List<Segment> all = in(files, directory);
    return all.isEmpty() ? 0 : all.get(0).first();
  }

  /** The file that is being written; null when there is none. */
  static @Nullable Path open(FileSystem files, Path directory) throws IOException {
    Path newest = null;
    for (Segment segment : in(files, directory)) {
      if (segment.isOpen()) {
        newest = directory.resolve(segment.name());
      }
    }
    return newest;
  }

  /** Deletes all files of a log, the oldest first, so that a crash leaves no gap. */
  public static void deleteAll(FileSystem files, Path directory) throws IOException {
    for (Segment segment : in(files, directory)) {
      files.delete(directory.resolve(segment.name()));
    }
    files.syncDirectory(directory);
  }
}
