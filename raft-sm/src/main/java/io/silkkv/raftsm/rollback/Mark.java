package io.silkkv.raftsm.rollback;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.group.Position;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A high-water mark: a peer has durably held this committed entry of a group. Raft never takes such
 * an entry back, so a peer that lacks it has lost data. Marks are stored and sent in one format:
 *
 * <pre>
 * marks = version:u8 (1)  count:varint  mark*  crc:u32
 * mark  = group:varint  peer-length:varint  peer:utf8  term:varint  index:varint
 * </pre>
 *
 * <p>{@code crc} is the big-endian CRC32C of the bytes before it.
 */
public record Mark(long group, String peer, Position entry) {
  private static final int VERSION = 1;
  private static final int SMALLEST_BYTES = 4;

  public static byte[] encode(List<Mark> marks) {
    ByteWriter out = new ByteWriter(24 * marks.size() + 8).u8(VERSION).varint(marks.size());
    for (Mark mark : marks) {
      out.varint(mark.group).bytes(Slice.utf8(mark.peer));
      out.varint(mark.entry.term()).varint(mark.entry.index());
    }
    byte[] body = out.finish();
    return ByteBuffer.allocate(body.length + Integer.BYTES)
        .put(body)
        .putInt(checksum(body, body.length))
        .array();
  }

  /**
   * @throws EntryFormatException when the bytes are damaged, or of a newer format
   */
  public static List<Mark> decode(byte[] bytes) {
    int length = Math.max(0, bytes.length - Integer.BYTES);
    ByteReader in = new ByteReader("marks", bytes, length);
    in.version(VERSION);
    if (ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
      throw in.corrupt("the checksum does not match");
    }
    List<Mark> marks = in.list(SMALLEST_BYTES, Mark::read);
    in.end();
    return marks;
  }

  private static Mark read(ByteReader in) {
    return new Mark(in.varint(), in.bytes().toUtf8(), new Position(in.varint(), in.varint()));
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  @Override
  public String toString() {
    return "entry " + entry.index() + " of term " + entry.term() + " in group " + group;
  }
}
