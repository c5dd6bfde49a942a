package io.silkkv.resp;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Fields and their values, in the order of their creation. See {@link Value} for the format. */
final class Hash implements Value {
  private final Map<String, String> fields = new LinkedHashMap<>();

  /** As stored; at most {@link Value#MAX_BYTES}. */
  private long bytes = HEADER.length() + 1L;

  static Hash decode(ByteBuffer items) {
    Hash hash = new Hash();
    do {
      String field = item(items);
      String value = item(items);
      hash.bytes += bytes(field, value) - bytes(field, hash.fields.put(field, value));
    } while (items.hasRemaining());
    return hash;
  }

  private static String item(ByteBuffer items) {
    int length = items.remaining() < Integer.BYTES ? -1 : items.getInt();
    if (length < 0 || length > items.remaining()) {
      throw Value.unreadable();
    }
    byte[] item = new byte[length];
    items.get(item);
    return Bytes.text(item);
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate((int) bytes).put(Bytes.of(HEADER + "h"));
    fields.forEach(
        (field, value) ->
            out.putInt(field.length())
                .put(Bytes.of(field))
                .putInt(value.length())
                .put(Bytes.of(value)));
    return out.array();
  }

  Map<String, String> fields() {
    return Collections.unmodifiableMap(fields);
  }

  @Nullable String get(String field) {
    return fields.get(field);
  }

  /** Sets all or, when the hash would be too large, none. Returns how many fields are new. */
  int putAll(Map<String, String> changes) {
    long grown = bytes;
    for (Map.Entry<String, String> change : changes.entrySet()) {
      grown +=
          bytes(change.getKey(), change.getValue()) - bytes(change.getKey(), get(change.getKey()));
    }
    if (grown > MAX_BYTES) {
      throw Refusal.ownLimit(
          "ERR the hash would have "
              + grown
              + " bytes, the limit is "
              + MAX_BYTES
              + ": split it over several keys");
    }
    int before = fields.size();
    fields.putAll(changes);
    bytes = grown;
    return fields.size() - before;
  }

  boolean remove(String field) {
    String value = fields.remove(field);
    bytes -= bytes(field, value);
    return value != null;
  }

  private static long bytes(String field, @Nullable String value) {
    return value == null ? 0 : 2L * Integer.BYTES + field.length() + value.length();
  }
}
