package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.ingest.KeyRange;

/** Moves the keys with one prefix under another, which keeps their order. The two may be equal. */
public record PrefixRewrite(ByteString from, ByteString to) {

  /** Of keys that all have the first prefix. */
  KeyRange apply(KeyRange range) {
    boolean last = range.end().equals(KeyRange.ofPrefix(from).end());
    return new KeyRange(
        apply(range.start()), last ? KeyRange.ofPrefix(to).end() : apply(range.end()));
  }

  private ByteString apply(ByteString key) {
    return to.concat(key.substring(from.size()));
  }

  KeySink before(KeySink sink) {
    if (from.equals(to)) {
      return sink;
    }
    return (key, value, millisLeft) ->
        sink.accept(
            Slice.wrap(apply(ByteString.copyFrom(key.toByteBuffer())).toByteArray()),
            value,
            millisLeft);
  }
}
