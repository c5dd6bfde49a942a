package io.silkkv.resp;

import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/** A value as the cluster stores it. Any number of drafts may share it. Thread-safe. */
final class StoredValue {
  private static final int PLAIN = -1;
  private static final int NO_LETTER = -2;

  private final byte[] bytes;

  /** Of a hash, once a command has needed them. Two threads may both build them. */
  private volatile @Nullable Fields fields;

  /** Nobody may change the array from now on. */
  StoredValue(byte[] bytes) {
    this.bytes = bytes;
  }

  int length() {
    return bytes.length;
  }

  boolean isHash() {
    return letter() == 'h';
  }

  /** What it takes at most, with the indexes of a hash. */
  long heapBytes() {
    return bytes.length + (isHash() ? Fields.INDEX_BYTES * Math.max(0, Fields.count(bytes)) : 0);
  }

  /** A value that its draft may change. It copies nothing until then. */
  Value decode(WorkBudget effort) {
    return switch (letter()) {
      case PLAIN -> new StringValue(new AsciiString(bytes, false));
      case 's' ->
          new StringValue(new AsciiString(bytes, Value.START, bytes.length - Value.START, false));
      case 'h' -> new HashValue(fields(effort), effort);
      default -> throw Value.unreadable();
    };
  }

  private Fields fields(WorkBudget effort) {
    Fields known = fields;
    if (known == null) {
      known = Fields.of(bytes, effort);
      fields = known;
    }
    return known;
  }

  private int letter() {
    for (int i = 0; i < Value.HEADER.length(); i++) {
      if (i == bytes.length || bytes[i] != (byte) Value.HEADER.charAt(i)) {
        return PLAIN;
      }
    }
    return bytes.length < Value.START ? NO_LETTER : Byte.toUnsignedInt(bytes[Value.START - 1]);
  }
}
