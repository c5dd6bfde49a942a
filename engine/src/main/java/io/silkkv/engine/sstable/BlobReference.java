package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.base.Varint;
import java.nio.ByteBuffer;

/**
 * The value of an entry of kind {@link ValueKind#REFERENCE}; {@link SSTableFormat} has its grammar.
 *
 * @param file as stored, a slot of the list in the table's manifest record; a reader that was given
 *     that list shows the number of the blob file instead
 * @param offset of the block in that file
 * @param blockBytes length of the block, without its trailer
 * @param valueBytes length of the user's value
 * @param expiresAt as in {@link ExpiringValue}; 0 without a TTL
 */
public record BlobReference(
    long file, long offset, int blockBytes, int valueBytes, long expiresAt) {
  private static final int FIELDS = 5;

  /** Throws {@link IllegalArgumentException} when the bytes are no reference. */
  public static BlobReference decode(Slice stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored.array(), stored.offset(), stored.length());
    var reference =
        new BlobReference(
            Varint.read(bytes),
            Varint.read(bytes),
            Varint.readInt(bytes),
            Varint.readInt(bytes),
            Varint.read(bytes));
    if (bytes.hasRemaining()) {
      throw new IllegalArgumentException("bytes follow the reference");
    }
    return reference;
  }

  public Slice encode() {
    byte[] bytes = new byte[FIELDS * Varint.MAX_BYTES];
    int end = 0;
    for (long field : new long[] {file, offset, blockBytes, valueBytes, expiresAt}) {
      end = Varint.write(bytes, end, field);
    }
    return Slice.wrap(bytes, 0, end);
  }

  public BlobReference inFile(long other) {
    return new BlobReference(other, offset, blockBytes, valueBytes, expiresAt);
  }

  public BlobReference expiringAt(long time) {
    return new BlobReference(file, offset, blockBytes, valueBytes, time);
  }

  /** What the value takes in its file. */
  public long storedBytes() {
    return (long) blockBytes + SSTableFormat.TRAILER_BYTES;
  }
}
