package io.silkkv.raftsm.command;

import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import java.util.UUID;

/**
 * The bytes of an {@link Ingest} within a log entry; see {@link EntryCodec}.
 *
 * <pre>
 * ingest = shard  flags:u8  id:16 bytes  floor:varint  [table]  [clear]
 *          (flags: 1 the leader has the table staged, 2 table, 4 clear)
 * table  = first:key  last:key  entries:varint  bytes:varint  crc32c:u32
 * clear  = start:key  end:key
 * </pre>
 */
public final class IngestCodec {
  private static final int STAGED = 1;
  private static final int TABLE = 2;
  private static final int CLEAR = 4;

  private IngestCodec() {}

  /** Tells tables apart that were sent under the same id. */
  public static UUID fingerprint(TableSummary table) {
    ByteWriter out = new ByteWriter(64);
    encode(table, out);
    return UUID.nameUUIDFromBytes(out.finish());
  }

  static void encode(LogEntry.Ingestion entry, ByteWriter out) {
    TableSummary table = entry.ingest().table();
    WriteBatch.DeleteRange clear = entry.ingest().clear();
    out.varint(entry.shardId());
    out.u8(
        (entry.staged() ? STAGED : 0) | (table == null ? 0 : TABLE) | (clear == null ? 0 : CLEAR));
    out.uuid(entry.ingest().id()).varint(entry.ingest().floor());
    if (table != null) {
      encode(table, out);
    }
    if (clear != null) {
      out.bytes(clear.start()).bytes(clear.end());
    }
  }

  private static void encode(TableSummary table, ByteWriter out) {
    out.bytes(table.first()).bytes(table.last());
    out.varint(table.entries()).varint(table.bytes()).u32(table.crc32c());
  }

  static LogEntry.Ingestion decode(long leaderMillis, long sessionBytes, ByteReader in) {
    long shardId = in.varint();
    int flags = in.u8();
    if ((flags & ~(STAGED | TABLE | CLEAR)) != 0) {
      throw in.corrupt("unknown ingest flags " + flags);
    }
    UUID id = in.uuid();
    long floor = in.varint();
    try {
      TableSummary table =
          (flags & TABLE) == 0
              ? null
              : new TableSummary(in.bytes(), in.bytes(), in.varint(), in.varint(), in.u32());
      WriteBatch.DeleteRange clear = (flags & CLEAR) == 0 ? null : EntryCodec.decodeRange(in);
      return new LogEntry.Ingestion(
          leaderMillis,
          sessionBytes,
          shardId,
          new Ingest(id, table, clear, floor),
          (flags & STAGED) != 0);
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }
}
