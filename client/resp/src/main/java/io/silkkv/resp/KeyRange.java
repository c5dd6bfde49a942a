package io.silkkv.resp;

import com.google.protobuf.ByteString;
import io.silkkv.client.ScanOptions;
import io.silkkv.router.KeyOrder;

/**
 * A range of stored keys, as {@link Bytes}.
 *
 * @param end exclusive; empty if the range has no end
 */
record KeyRange(String start, String end) {
  static KeyRange ofPrefix(String prefix) {
    ByteString end = KeyOrder.endOfPrefix(ByteString.copyFrom(Bytes.of(prefix)));
    return new KeyRange(prefix, end == null ? "" : Bytes.text(end.toByteArray()));
  }

  KeyRange from(String first) {
    return first.compareTo(start) > 0 ? new KeyRange(first, end) : this;
  }

  KeyRange within(KeyRange other) {
    boolean endsFirst = !end.isEmpty() && other.endsAfter(end);
    return new KeyRange(start, endsFirst ? end : other.end).from(other.start);
  }

  boolean isEmpty() {
    return !endsAfter(start);
  }

  private boolean endsAfter(String key) {
    return end.isEmpty() || end.compareTo(key) > 0;
  }

  ScanOptions scan() {
    return ScanOptions.range(Bytes.of(start), Bytes.of(end));
  }
}
