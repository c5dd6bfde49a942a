package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one file of Ratis' log from its beginning, an entry at a time.
 *
 * <pre>
 * file  = "RaftLog1" entry* 00*
 * entry = length:varint  LogEntryProto  CRC32C of both:u32 big-endian
 * </pre>
 */
final class SegmentScan {
  /** Largest entry that {@code RaftSettings.entryBytes} allows. */
  static final int MAX_ENTRY_BYTES = 16 << 20;

  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  static final int FIRST_ENTRY = HEADER.length;
  static final int CHECKSUM_BYTES = 4;
  private static final int SECTOR_BYTES = 512;
  private static final int MAX_LENGTH_BYTES = 5;

  /** The length of an entry, its term and its index, with their tags. */
  private static final int MAX_FRONT_BYTES = MAX_LENGTH_BYTES + 22;

  private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;
  private static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3;
  private static final int CONFIGURATION_TAG =
      LogEntryProto.CONFIGURATIONENTRY_FIELD_NUMBER << 3 | 2;

  /** How far behind a damaged entry the index of an intact one may be. */
  private static final long INDEX_REACH = 1_000_000;

  private final Segment segment;
  private final FileWindow window;
  private final Consumer<ByteBuffer> visitor;
  private long last;
  private long term;
  private long at;
  private boolean hole;
  private final List<LogEntryProto> configurations = new ArrayList<>();

  /**
   * What a file holds.
   *
   * @param last the last intact entry, read from the beginning; one less than the first when there
   *     is none
   * @param term its term; that of the file before when there is none
   * @param end where the intact part ends, in bytes
   * @param wrong what is wrong at the end of the intact part; null when nothing is
   * @param damaged whether that is damage, and not the end of what was being written in a crash
   * @param hole whether the damage may be a sector that was never written, before some that were
   * @param configurations the entries of the file that say who the members are, in their order
   */
  record Found(
      long last,
      long term,
      long end,
      @Nullable String wrong,
      boolean damaged,
      boolean hole,
      long bytes,
      List<LogEntryProto> configurations) {}

  private record Entry(
      long index, long term, long end, ByteBuffer body, @Nullable LogEntryProto configuration) {}

  private SegmentScan(
      Segment segment, FileWindow window, long termBefore, Consumer<ByteBuffer> visitor) {
    this.visitor = visitor;
    this.segment = segment;
    this.window = window;
    this.last = segment.first() - 1;
    this.term = termBefore;
  }

  /**
   * Reads a file.
   *
   * @param termBefore term of the entry before its first one
   * @throws IOException when it cannot be opened; bytes that cannot be read are damage
   */
  static Found of(FileSystem files, Path directory, Segment segment, long termBefore)
      throws IOException {
    return of(files, directory, segment, termBefore, body -> {});
  }

  /**
   * @param visitor gets the {@code LogEntryProto} of each intact entry; valid during the call
   */
  static Found of(
      FileSystem files,
      Path directory,
      Segment segment,
      long termBefore,
      Consumer<ByteBuffer> visitor)
      throws IOException {
    try (ReadableFile file = files.open(directory.resolve(segment.name()))) {
      FileWindow window = new FileWindow(file);
      SegmentScan scan = new SegmentScan(segment, window, termBefore, visitor);
      try {
        return scan.read();
      } catch (IOException unreadable) {
        return scan.found("it cannot be read: " + unreadable.getMessage(), true);
      }
    }
  }

  /** The term of the first entry of a file that was just written. */
  static long firstTerm(FileSystem files, Path segment) throws IOException {
    try (ReadableFile file = files.open(segment)) {
      ByteBuffer front =
          ByteBuffer.allocate((int) Math.min(file.size(), HEADER.length + MAX_FRONT_BYTES));
      file.read(0, front, IoClass.LOG);
      CodedInputStream in = CodedInputStream.newInstance(front.flip());
      in.skipRawBytes(HEADER.length);
      in.readUInt32();
      return in.readTag() == TERM_TAG ? in.readUInt64() : 0;
    }
  }

  private Found found(@Nullable String wrong, boolean damaged) {
    return new Found(last, term, at, wrong, damaged, hole, window.size(), configurations);
  }

  private Found read() throws IOException {
    if (window.size() == 0 && segment.isOpen()) {
      return found(null, false);
    }
    String wrong = header();
    if (wrong == null) {
      wrong = entries();
    }
    if (wrong == null || !segment.isOpen()) {
      return found(wrong, wrong != null);
    }
    long next = nextValid();
    hole = blankSectorBefore(next);
    return found(wrong, next >= 0);
  }

  /** Whether a sector between the intact part and a position still has its preallocated zeros. */
  private boolean blankSectorBefore(long limit) throws IOException {
    for (long end = (at / SECTOR_BYTES + 1) * SECTOR_BYTES; end <= limit; end += SECTOR_BYTES) {
      if (zerosFrom(Math.max(at, end - SECTOR_BYTES)) >= end) {
        return true;
      }
    }
    return false;
  }

  private @Nullable String header() throws IOException {
    int there = window.available(0, HEADER.length);
    window.need(0, there);
    if (there == HEADER.length
        && Arrays.equals(window.bytes(), 0, there, HEADER, 0, HEADER.length)) {
      at = HEADER.length;
      return null;
    }
    if (segment.isOpen() && zerosFrom(0) == window.size()) {
      at = window.size();
      return null;
    }
    return window.size() == 0 ? "it is empty" : "its header is damaged";
  }

  private @Nullable String entries() throws IOException {
    while (at < window.size() && window.at(at) != 0 && last < segment.last()) {
      Entry entry = entry(at);
      if (entry == null) {
        return "an entry cannot be read";
      }
      if (entry.index() != last + 1) {
        return "entry " + entry.index() + " is where " + (last + 1) + " belongs";
      }
      if (entry.term() < term) {
        return "the term of entry " + entry.index() + " is older than that of the one before";
      }
      last = entry.index();
      term = entry.term();
      at = entry.end();
      visitor.accept(entry.body());
      if (entry.configuration() != null) {
        configurations.add(entry.configuration());
      }
    }
    if (segment.isOpen()) {
      return zerosFrom(at) == window.size() ? null : "an entry cannot be read";
    }
    // What lies behind the last entry of a closed file is not part of the log.
    return last == segment.last() ? null : "it ends after entry " + last;
  }

  /** Where the zeros that begin at a position end. */
  private long zerosFrom(long from) throws IOException {
    long zero = from;
    while (zero < window.size() && window.at(zero) == 0) {
      zero++;
    }
    return zero;
  }

  /** Where an intact entry of a later index begins behind the intact part; -1 when none does. */
  private long nextValid() throws IOException {
    for (long next = at; next < window.size(); next++) {
      if (window.at(next) != 0 && looksLikeLater(next)) {
        Entry entry = entry(next);
        if (entry != null && entry.index() > last) {
          return next;
        }
      }
    }
    return -1;
  }

  /** Cheap, because it is asked for each byte: an entry begins with its term and its index. */
  private boolean looksLikeLater(long from) throws IOException {
    int there = window.available(from, MAX_FRONT_BYTES);
    window.need(from, there);
    byte[] bytes = window.bytes();
    int begin = window.index(from);
    int field = begin;
    while (field - begin < Math.min(MAX_LENGTH_BYTES, there) && bytes[field] < 0) {
      field++;
    }
    field++;
    if (field - begin >= there || bytes[field] != TERM_TAG) {
      return false;
    }
    try {
      CodedInputStream in = CodedInputStream.newInstance(bytes, field, there - (field - begin));
      in.readTag();
      in.readUInt64();
      long index = in.readTag() == INDEX_TAG ? in.readUInt64() : -1;
      return index > last && index - last < INDEX_REACH;
    } catch (IOException noEntry) {
      return false;
    }
  }

  /** The entry that begins at a position; null when there is no intact one. */
  private @Nullable Entry entry(long from) throws IOException {
    int head = window.available(from, MAX_LENGTH_BYTES);
    window.need(from, head);
    long body = 0;
    int lengthBytes = 0;
    byte part;
    do {
      if (lengthBytes >= head) {
        return null;
      }
      part = window.bytes()[window.index(from) + lengthBytes];
      body |= (long) (part & 0x7f) << (7 * lengthBytes);
      lengthBytes++;
    } while (part < 0);
    long all = lengthBytes + body + CHECKSUM_BYTES;
    if (body == 0 || body > MAX_ENTRY_BYTES || from + all > window.size()) {
      return null;
    }
    window.need(from, (int) all);
    byte[] bytes = window.bytes();
    int begin = window.index(from);
    int checked = lengthBytes + (int) body;
    CRC32C crc = new CRC32C();
    crc.update(bytes, begin, checked);
    if (ByteBuffer.wrap(bytes, begin + checked, CHECKSUM_BYTES).getInt() != (int) crc.getValue()) {
      return null;
    }
    return decode(bytes, begin + lengthBytes, (int) body, from + all);
  }

  /** Without copying what the entry carries. */
  private static @Nullable Entry decode(byte[] bytes, int begin, int length, long end) {
    CodedInputStream in = CodedInputStream.newInstance(bytes, begin, length);
    long index = 0;
    long term = 0;
    boolean configuration = false;
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == TERM_TAG) {
          term = in.readUInt64();
        } else if (tag == INDEX_TAG) {
          index = in.readUInt64();
        } else {
          configuration |= tag == CONFIGURATION_TAG;
          in.skipField(tag);
        }
      }
      ByteBuffer body = ByteBuffer.wrap(bytes, begin, length);
      LogEntryProto whole = configuration ? LogEntryProto.parser().parseFrom(body.slice()) : null;
      return new Entry(index, term, end, body, whole);
    } catch (IOException noEntry) {
      return null;
    }
  }
}
