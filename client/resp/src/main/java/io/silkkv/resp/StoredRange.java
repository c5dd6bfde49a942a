package io.silkkv.resp;

import com.google.protobuf.ByteString;
import io.silkkv.client.ScanOptions;
import io.silkkv.router.KeyOrder;

/**
 * A range of stored keys, as {@link Bytes}.
 *
 * @param end exclusive; empty if the range has no end
 */
record StoredRange(String start, String end) {
  static StoredRange ofPrefix(String prefix) {
    ByteString end = KeyOrder.endOfPrefix(ByteString.copyFrom(Bytes.of(prefix)));
    return new StoredRange(prefix, end == null ? "" : Bytes.text(end.toByteArray()));
  }

  StoredRange from(String first) {
    return first.compareTo(start) > 0 ? new StoredRange(first, end) : this;
  }

  boolean isEmpty() {
    return !end.isEmpty() && end.compareTo(start) <= 0;
  }

  ScanOptions scan() {
    return ScanOptions.all().from(Bytes.of(start)).to(Bytes.of(end));
  }
}
