package io.silkkv.raftsm.history;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records of one shard that follow each other without a gap.
 *
 * <pre>
 * name  = number "-" shard "-" after ".v1"     (decimal; number grows with each file of a node)
 * file  = block*
 * block = crc32c:u32 length:u32 after:u64 upTo:u64 record:byte{length}
 * </pre>
 *
 * <p>Numbers are big-endian. The checksum covers the rest of the block. A record is a {@code
 * silkkv.v1.HistoryRecord}. A file ends at its first torn or damaged block.
 *
 * <p>One thread at a time writes, and any may read meanwhile.
 */
final class HistoryFile {
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\d{1,18})\\.v1");

  /** How much a read takes at once, and how far apart its entry points are. */
  private static final int CHUNK_BYTES = 128 << 10;

  private final FileSystem files;
  private final Path path;
  private final long number;
  private final long shardId;
  private final long after;

  /** Offsets of blocks by the sequence before them; at most one per chunk. */
  private final ConcurrentNavigableMap<Long, Long> marks = new ConcurrentSkipListMap<>();

  // Written by the writer, read by all.
  private volatile long size;
  private volatile long writtenNanos;

  private HistoryFile(FileSystem files, Path path, long number, long shardId, long after) {
    this.files = files;
    this.path = path;
    this.number = number;
    this.shardId = shardId;
    this.after = after;
    marks.put(after, 0L);
  }

  /** A file that is not created yet. */
  static HistoryFile named(
      FileSystem files, Path directory, long number, long shardId, long after, long nowNanos) {
    Path path = directory.resolve(number + "-" + shardId + "-" + after + ".v1");
    HistoryFile file = new HistoryFile(files, path, number, shardId, after);
    file.writtenNanos = nowNanos;
    return file;
  }

  /**
   * A file of an earlier run; null for another name. Its age counts from now, so that no wall clock
   * decides and the time in which the node was down does not count.
   */
  static @Nullable HistoryFile found(FileSystem files, Path directory, String name, long nowNanos)
      throws IOException {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    HistoryFile file =
        new HistoryFile(
            files,
            directory.resolve(name),
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)));
    file.size = files.size(file.path);
    file.writtenNanos = nowNanos;
    return file;
  }

  Path path() {
    return path;
  }

  long number() {
    return number;
  }

  long shardId() {
    return shardId;
  }

  /** The sequence before its first record. */
  long after() {
    return after;
  }

  long size() {
    return size;
  }

  long writtenNanos() {
    return writtenNanos;
  }

  /** Appends blocks in one write, and shows them to readers. */
  void append(WritableFile out, List<HistoryBlock> blocks, long nowNanos) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(blocks.stream().mapToInt(HistoryBlock::size).sum());
    blocks.forEach(block -> all.put(block.bytes().duplicate()));
    out.write(all.flip());
    mark(blocks.get(0).after(), size);
    size = out.size();
    writtenNanos = nowNanos;
  }

  private void mark(long sequence, long offset) {
    if (offset - marks.lastEntry().getValue() >= CHUNK_BYTES) {
      marks.put(sequence, offset);
    }
  }

  /** The blocks from the one that follows a sequence, until they have so many bytes. */
  List<HistoryBlock> read(long sequence, int bytes) throws IOException {
    long end = size;
    long offset = Objects.requireNonNull(marks.floorEntry(sequence)).getValue();
    List<HistoryBlock> found = new ArrayList<>();
    long capacity = bytes;
    try (ReadableFile in = files.open(path)) {
      ByteBuffer chunk = ByteBuffer.allocate(0);
      while (capacity > 0 && end - offset >= HistoryBlock.HEADER_BYTES) {
        chunk = atLeast(HistoryBlock.HEADER_BYTES, chunk, in, offset, end);
        long length = HistoryBlock.sizeAt(chunk, chunk.position());
        if (length > end - offset) {
          break;
        }
        chunk = atLeast((int) length, chunk, in, offset, end);
        HistoryBlock block = HistoryBlock.read(chunk.slice(chunk.position(), (int) length));
        if (block == null) {
          break;
        }
        mark(block.after(), offset);
        if (block.upTo() > sequence) {
          found.add(block);
          capacity -= length;
        }
        chunk.position(chunk.position() + block.size());
        offset += length;
      }
    }
    return found;
  }

  private static ByteBuffer atLeast(
      int bytes, ByteBuffer chunk, ReadableFile in, long offset, long end) throws IOException {
    if (chunk.remaining() >= bytes) {
      return chunk;
    }
    ByteBuffer next =
        ByteBuffer.allocate((int) Math.min(Math.max(bytes, CHUNK_BYTES), end - offset));
    in.read(offset, next, IoClass.CLIENT_READ);
    return next.clear();
  }
}
