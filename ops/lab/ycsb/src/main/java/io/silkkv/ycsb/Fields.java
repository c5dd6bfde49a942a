package io.silkkv.ycsb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A record of YCSB as one value.
 *
 * <pre>
 * record = (name value)*    in the order of the names
 * name   = part             UTF-8
 * value  = part
 * part   = length bytes     length: 4 bytes, big-endian
 * </pre>
 */
final class Fields {
  private Fields() {}

  static byte[] encode(Map<String, byte[]> fields) {
    List<byte[]> parts = new ArrayList<>();
    new TreeMap<>(fields)
        .forEach(
            (name, value) -> {
              parts.add(name.getBytes(StandardCharsets.UTF_8));
              parts.add(value);
            });
    ByteBuffer record =
        ByteBuffer.allocate(parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum());
    parts.forEach(part -> record.putInt(part.length).put(part));
    return record.array();
  }

  /**
   * A map that the caller may change.
   *
   * @throws IllegalArgumentException when the value is no record
   */
  static Map<String, byte[]> decode(byte[] value) {
    Map<String, byte[]> fields = new TreeMap<>();
    ByteBuffer record = ByteBuffer.wrap(value);
    while (record.hasRemaining()) {
      fields.put(new String(part(record), StandardCharsets.UTF_8), part(record));
    }
    return fields;
  }

  private static byte[] part(ByteBuffer record) {
    int length = record.remaining() < Integer.BYTES ? -1 : record.getInt();
    if (length < 0 || length > record.remaining()) {
      throw new IllegalArgumentException("its value is no record of YCSB; use another table");
    }
    byte[] part = new byte[length];
    record.get(part);
    return part;
  }
}
