package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.LogTail.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads the log of a stopped node, and holds one segment in memory. Not thread-safe. */
public final class StoredLog {
  private final long group;
  private final FileSystem files;
  private final Path directory;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();
  private final List<ByteString> entries = new ArrayList<>();
  private @Nullable Segment loaded;

  public StoredLog(long group, FileSystem files, Path directory) throws IOException {
    this.group = group;
    this.files = files;
    this.directory = directory;
    Segment.in(files, directory).forEach(segment -> segments.put(segment.first(), segment));
  }

  /** Null when it is not in the log, or behind damage in its segment. */
  public @Nullable Entry entry(long index) throws IOException {
    Map.Entry<Long, Segment> floor = segments.floorEntry(index);
    if (floor == null) {
      return null;
    }
    Segment segment = floor.getValue();
    if (!segment.equals(loaded)) {
      forget();
      var _ =
          SegmentScan.of(
              files, directory, segment, 0, body -> entries.add(ByteString.copyFrom(body)));
      loaded = segment;
    }
    long offset = index - segment.first();
    if (offset >= entries.size()) {
      return null;
    }
    LogEntryProto entry = LogEntryProto.parseFrom(entries.get((int) offset));
    return new Entry(
        entry.getTerm(),
        entry.hasStateMachineLogEntry()
            ? EntryCodec.decode(group, entry.getStateMachineLogEntry().getLogData().toByteArray())
            : new LogEntry.Blank());
  }

  /** Frees the memory until the next read. */
  public void forget() {
    entries.clear();
    loaded = null;
  }
}
