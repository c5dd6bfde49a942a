package io.silkkv.raftsm.group;

import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.RosterChange;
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
 * step of that shard. So that shard's engine tells all of a solo roster, and nodes below feature
 * level 2 can be members.
 *
 * <pre>
 * roster   = version:u8 (1)  group:varint  position  map-version:varint  changed-at:index
 *            count:varint  seat*  crc32c:u32
 * seat     = shard:varint  offset:position  since:index  last:position  handover:varint
 * position = term:varint  index
 * index    = varint                                       (one more than the index)
 * </pre>
 *
 * <p>One thread at a time changes or copies it; any may read.
 */
public final class Roster {
  private static final int VERSION = 1;
  private static final int SMALLEST_SEAT_BYTES = 7;

  private final long group;
  private final Map<Long, Seat> seats = new ConcurrentHashMap<>();
  private volatile Position position;

  /** That of the last change; 0 while solo. */
  private volatile long mapVersion;

  private volatile long changedAt;

  private Roster(long group, Position position, long mapVersion, long changedAt) {
    this.group = group;
    this.position = position;
    this.mapVersion = mapVersion;
    this.changedAt = changedAt;
  }

  public static Roster solo(long group, Position position) {
    Roster roster = new Roster(group, position, 0, -1);
    roster.put(Seat.of(group, position));
    return roster;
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

  public @Nullable Seat seat(long shardId) {
    return seats.get(shardId);
  }

  /** Null unless the group serves the shard. */
  public @Nullable Seat served(long shardId) {
    Seat seat = seats.get(shardId);
    return seat == null || seat.released() ? null : seat;
  }

  /** In no order. */
  public Collection<Seat> seats() {
    return Collections.unmodifiableCollection(seats.values());
  }

  /**
   * Whether a change takes effect. A repeat does not fit the seats. One that comes so late that it
   * fits them again was planned in an older map than the changes since.
   */
  boolean accepts(long plannedIn, RosterChange change) {
    if (plannedIn < Math.max(1, mapVersion)
        || founded() == (change instanceof RosterChange.Found)) {
      return false;
    }
    if (change instanceof RosterChange.Divide divide) {
      return served(divide.shardId()) != null && seat(divide.split().newShardId()) == null;
    } else if (change instanceof RosterChange.Merge merge) {
      return served(merge.left()) != null
          && served(merge.right()) != null
          && seat(merge.newShardId()) == null;
    } else if (change instanceof RosterChange.Release release) {
      return served(release.shardId()) != null;
    } else if (change instanceof RosterChange.Adopt adopt) {
      Seat old = seat(adopt.shardId());
      return old == null || (old.released() && old.last().index() < adopt.index());
    } else if (change instanceof RosterChange.Drop drop) {
      return seat(drop.shardId()) != null && served(drop.shardId()) == null;
    }
    return true;
  }

  void put(Seat seat) {
    seats.put(seat.shardId(), seat);
  }

  void remove(long shardId) {
    seats.remove(shardId);
  }

  void changed(long plannedIn, long index) {
    mapVersion = plannedIn;
    changedAt = index;
  }

  void passed(Position entry) {
    position = entry;
  }

  Roster copy() {
    Roster copy = new Roster(group, position, mapVersion, changedAt);
    copy.seats.putAll(seats);
    return copy;
  }

  /** Equal rosters give equal bytes. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(64 + 24 * seats.size()).u8(VERSION).varint(group);
    write(position, out);
    out.varint(mapVersion).varint(changedAt + 1).varint(seats.size());
    for (Seat seat : new TreeMap<>(seats).values()) {
      write(seat.offset(), out.varint(seat.shardId()));
      write(seat.last(), out.varint(seat.since() + 1));
      out.varint(seat.handoverId());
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
  public static Roster decode(long group, byte[] bytes) {
    int length = Math.max(0, bytes.length - 4);
    ByteReader in = new ByteReader("roster", bytes, length);
    in.version(VERSION);
    if (ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
      throw in.corrupt("the checksum does not match");
    }
    if (in.varint() != group) {
      throw in.corrupt("it is not that of group " + group);
    }
    Roster roster = new Roster(group, read(in), in.varint(), in.varint() - 1);
    for (int left = in.count(SMALLEST_SEAT_BYTES); left > 0; left--) {
      roster.put(new Seat(in.varint(), read(in), in.varint() - 1, read(in), in.varint()));
    }
    in.end();
    return roster;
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
