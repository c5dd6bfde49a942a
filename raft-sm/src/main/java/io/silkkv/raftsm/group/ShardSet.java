package io.silkkv.raftsm.group;

import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.ShardSetChange;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Which shards a group carries at a position of its log, and the last step of each. It follows from
 * the log alone, whatever the stores of a replica have or lack.
 *
 * <p>A group begins <em>solo</em>: it carries the shard of its own number, and every entry is a
 * step of that shard. So that shard's engine tells all of a solo shard set.
 *
 * <pre>
 * set      = version:u8 (1)  group:varint  position  map-version:varint  changed-at:index
 *            count:varint  entry*  crc32c:u32
 * entry    = shard:varint  offset:position  since:index  last:position  handover:varint
 * position = term:varint  index
 * index    = varint                                       (one more than the index)
 * </pre>
 *
 * <p>One thread at a time changes or copies it; any may read.
 */
public final class ShardSet {
  private static final int VERSION = 1;
  private static final int SMALLEST_ENTRY_BYTES = 7;

  private final long group;
  private final Map<Long, ShardSetEntry> entries = new ConcurrentHashMap<>();
  private volatile Position position;

  /** That of the last change; 0 while solo. */
  private volatile long mapVersion;

  private volatile long changedAt;

  private ShardSet(long group, Position position, long mapVersion, long changedAt) {
    this.group = group;
    this.position = position;
    this.mapVersion = mapVersion;
    this.changedAt = changedAt;
  }

  public static ShardSet solo(long group, Position position) {
    ShardSet shardSet = new ShardSet(group, position, 0, -1);
    shardSet.put(ShardSetEntry.of(group, position));
    return shardSet;
  }

  public long group() {
    return group;
  }

  public Position position() {
    return position;
  }

  public long index() {
    return position.index();
  }

  public boolean founded() {
    return mapVersion > 0;
  }

  /** Index of the last change; -1 while solo. */
  long changedAt() {
    return changedAt;
  }

  public @Nullable ShardSetEntry entry(long shardId) {
    return entries.get(shardId);
  }

  /** Null unless the group serves the shard. */
  public @Nullable ShardSetEntry served(long shardId) {
    ShardSetEntry listed = entries.get(shardId);
    return listed == null || listed.released() ? null : listed;
  }

  /** In no order. */
  public Collection<ShardSetEntry> entries() {
    return Collections.unmodifiableCollection(entries.values());
  }

  /**
   * Whether a change takes effect. A repeat does not fit the shard set entries. One that comes so
   * late that it fits them again was planned in an older map than the changes since.
   */
  boolean accepts(long plannedIn, ShardSetChange change) {
    if (plannedIn < Math.max(1, mapVersion)
        || founded() == (change instanceof ShardSetChange.Found)) {
      return false;
    }
    return switch (change) {
      case ShardSetChange.Found _ -> true;
      case ShardSetChange.SplitShard divide ->
          served(divide.shardId()) != null && entry(divide.split().newShardId()) == null;
      case ShardSetChange.Merge merge ->
          served(merge.left()) != null
              && served(merge.right()) != null
              && entry(merge.newShardId()) == null;
      case ShardSetChange.Release release -> served(release.shardId()) != null;
      case ShardSetChange.Adopt adopt -> {
        ShardSetEntry old = entry(adopt.shardId());
        yield old == null || (old.released() && old.last().index() < adopt.index());
      }
      case ShardSetChange.Drop drop ->
          entry(drop.shardId()) != null && served(drop.shardId()) == null;
    };
  }

  void put(ShardSetEntry listed) {
    entries.put(listed.shardId(), listed);
  }

  void remove(long shardId) {
    entries.remove(shardId);
  }

  void changed(long plannedIn, long index) {
    mapVersion = plannedIn;
    changedAt = index;
  }

  void passed(Position entry) {
    position = entry;
  }

  ShardSet copy() {
    ShardSet copy = new ShardSet(group, position, mapVersion, changedAt);
    copy.entries.putAll(entries);
    return copy;
  }

  /** Equal shard sets give equal bytes. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(64 + 24 * entries.size()).u8(VERSION).varint(group);
    write(position, out);
    out.varint(mapVersion).varint(changedAt + 1).varint(entries.size());
    for (ShardSetEntry listed : new TreeMap<>(entries).values()) {
      write(listed.offset(), out.varint(listed.shardId()));
      write(listed.last(), out.varint(listed.since() + 1));
      out.varint(listed.handoverId());
    }
    byte[] body = out.finish();
    return ByteBuffer.allocate(body.length + 4)
        .put(body)
        .putInt(checksum(body, body.length))
        .array();
  }

  /**
   * @throws EntryFormatException when the bytes are damaged, of a newer format or of another group
   */
  public static ShardSet decode(long group, byte[] bytes) {
    int length = Math.max(0, bytes.length - 4);
    ByteReader in = new ByteReader("roster", bytes, length);
    in.version(VERSION);
    if (ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
      throw in.corrupt("the checksum does not match");
    }
    if (in.varint() != group) {
      throw in.corrupt("it is not that of group " + group);
    }
    ShardSet shardSet = new ShardSet(group, read(in), in.varint(), in.varint() - 1);
    for (int left = in.count(SMALLEST_ENTRY_BYTES); left > 0; left--) {
      shardSet.put(
          new ShardSetEntry(in.varint(), read(in), in.varint() - 1, read(in), in.varint()));
    }
    in.end();
    return shardSet;
  }

  private static void write(Position position, ByteWriter out) {
    out.varint(position.term()).varint(position.index() + 1);
  }

  private static Position read(ByteReader in) {
    return new Position(in.varint(), in.varint() - 1);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
