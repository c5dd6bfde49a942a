package io.silkkv.node.observe.recorder;

import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.v1.RecordedInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The recording on disk. A file is named by a serial number and by the time of its first record,
 * and has the records of at most an hour from then. The oldest files are deleted to keep a size.
 * Nothing is synced: a power cut may cost the last records, which is better than a delayed call.
 *
 * <pre>
 * file   = record*
 * record = magic:u32 length:u32 crc32c:u32 RecordedInterval
 * </pre>
 *
 * <p>After damage, reading goes on at the next magic number. One thread at a time appends, and any
 * may read.
 */
public final class RecordingFiles {
  /** "SKD" and the version of the format. */
  private static final int MAGIC = 0x534B_4401;

  private static final int HEAD_BYTES = 12;
  private static final long FILE_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** A file has at most this part of the size of all, and is read at once. */
  private static final int FILES_PER_SIZE = 32;

  private static final int MAX_FILE_BYTES = 2 << 20;
  private static final int MAX_FILES = 1_000;
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(-?\\d{1,18})\\.rec");

  private final Mount files;
  private final Path directory;
  private final long maxBytes;

  /** The oldest first; null until the directory has been listed. Confined to the appender. */
  private @Nullable Deque<Segment> known;

  private record Segment(long serial, long firstMillis, long bytes) {
    String name() {
      return serial + "-" + firstMillis + ".rec";
    }

    boolean overlaps(long fromMillis, long toMillis) {
      return toMillis >= firstMillis && fromMillis < firstMillis + FILE_MILLIS;
    }
  }

  /**
   * @param maxBytes of all files; 0 to write none
   */
  public RecordingFiles(Mount files, Path directory, long maxBytes) {
    this.files = files;
    this.directory = directory;
    this.maxBytes = maxBytes;
  }

  boolean isOn() {
    return maxBytes > 0;
  }

  /** What a record may take on average for a day to fit, beside the file that is deleted next. */
  long bytesPerRecord(long recordsPerDay) {
    return (maxBytes - 2 * fileBytes()) / recordsPerDay - HEAD_BYTES;
  }

  private long fileBytes() {
    return Math.min(MAX_FILE_BYTES, maxBytes / FILES_PER_SIZE);
  }

  void append(RecordedInterval record) throws IOException {
    Deque<Segment> segments = known == null ? measure() : known;
    // After a failure, or if somebody has deleted files, the directory tells what is there.
    known = null;
    byte[] bytes = frame(stored(record).toByteArray());
    long time = record.getInterval().getEndMillis();
    Segment last = segments.peekLast();
    if (last == null || !last.overlaps(time, time) || last.bytes + bytes.length > fileBytes()) {
      last = new Segment(last == null ? 1 : last.serial + 1, time, 0);
    } else {
      segments.removeLast();
    }
    segments.addLast(new Segment(last.serial, last.firstMillis, last.bytes + bytes.length));
    deleteOldest(segments);
    files.append(directory.resolve(last.name()), bytes);
    known = segments;
  }

  private void deleteOldest(Deque<Segment> segments) throws IOException {
    long total = segments.stream().mapToLong(Segment::bytes).sum();
    while (segments.size() > 1 && (total > maxBytes || segments.size() > MAX_FILES)) {
      Segment oldest = segments.removeFirst();
      total -= oldest.bytes;
      if (files.exists(directory.resolve(oldest.name()))) {
        files.delete(directory.resolve(oldest.name()));
      }
    }
  }

  private static RecordedInterval stored(RecordedInterval record) {
    RecordedInterval.Builder stored =
        record.toBuilder().addAllClients(record.getInterval().getClientsList());
    stored.getIntervalBuilder().clearClients();
    return stored.build();
  }

  private static RecordedInterval restored(RecordedInterval stored) {
    RecordedInterval.Builder record = stored.toBuilder().clearClients();
    record.getIntervalBuilder().addAllClients(stored.getClientsList());
    return record.build();
  }

  private static byte[] frame(byte[] body) {
    return ByteBuffer.allocate(HEAD_BYTES + body.length)
        .putInt(MAGIC)
        .putInt(body.length)
        .putInt(checksum(body, 0, body.length))
        .put(body)
        .array();
  }

  private static int checksum(byte[] bytes, int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, at, length);
    return (int) crc.getValue();
  }

  private Deque<Segment> measure() throws IOException {
    Deque<Segment> segments = new ArrayDeque<>();
    for (Segment each : list()) {
      long bytes = files.size(directory.resolve(each.name()));
      segments.add(new Segment(each.serial, each.firstMillis, bytes));
    }
    return segments;
  }

  /** Without their sizes, the oldest first. */
  private List<Segment> list() throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (String name : files.exists(directory) ? files.list(directory) : List.<String>of()) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()) {
        Segment found =
            new Segment(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), 0);
        if (found.name().equals(name)) {
          segments.add(found);
        }
      }
    }
    segments.sort(Comparator.comparingLong(Segment::serial));
    return segments;
  }

  /**
   * Hands over the records that end within a period of time, in the order of their writing.
   *
   * @return whether all files of that time were intact
   */
  boolean read(long fromMillis, long toMillis, Consumer<RecordedInterval> records) {
    Consumer<RecordedInterval> wanted =
        record -> {
          long time = record.getInterval().getEndMillis();
          if (time >= fromMillis && time <= toMillis) {
            records.accept(record);
          }
        };
    boolean whole = true;
    try {
      for (Segment each : list()) {
        if (each.overlaps(fromMillis, toMillis)) {
          whole &= read(directory.resolve(each.name()), wanted);
        }
      }
    } catch (IOException unlisted) {
      return false;
    }
    return whole;
  }

  private boolean read(Path path, Consumer<RecordedInterval> records) {
    ByteBuffer bytes;
    try (ReadableFile file = files.open(path)) {
      // A record may overfill its file.
      bytes = ByteBuffer.allocate((int) Math.min(file.size(), 2L * MAX_FILE_BYTES));
      file.read(0, bytes, IoClass.METADATA);
    } catch (NoSuchFileException deleted) {
      return true;
    } catch (IOException unreadable) {
      return false;
    }
    return parse(bytes.array(), records);
  }

  private static boolean parse(byte[] bytes, Consumer<RecordedInterval> records) {
    ByteBuffer file = ByteBuffer.wrap(bytes);
    boolean whole = true;
    for (int at = 0; at <= bytes.length - HEAD_BYTES; ) {
      int length = file.getInt(at + 4);
      int body = at + HEAD_BYTES;
      if (file.getInt(at) == MAGIC
          && length >= 0
          && length <= bytes.length - body
          && file.getInt(at + 8) == checksum(bytes, body, length)) {
        try {
          records.accept(restored(RecordedInterval.parser().parseFrom(bytes, body, length)));
        } catch (InvalidProtocolBufferException e) {
          whole = false;
        }
        at = body + length;
      } else {
        whole = false;
        at++;
      }
    }
    return whole;
  }
}
