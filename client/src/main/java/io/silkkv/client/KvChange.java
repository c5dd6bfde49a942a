package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.v1.WatchChange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** What happened to a key, or to a range of keys. The arrays are the change's own. */
public abstract sealed class KvChange {
  private final byte[] key;
  private final long version;

  private KvChange(byte[] key, long version) {
    this.key = key;
    this.version = version;
  }

  static KvChange of(WatchChange change) {
    byte[] key = change.getKey().toByteArray();
    long version = change.getVersion();
    return switch (change.getKind()) {
      case PUT ->
          new Put(
              new KvEntry(key, change.getValue().toByteArray(), version, change.getMillisLeft()));
      case DELETE -> new Delete(key, version);
      case EXPIRE -> new Expire(key, version);
      case DELETE_RANGE -> new DeleteRange(key, change.getEnd().toByteArray(), version);
      case INGEST -> new Ingest(key, change.getEnd().toByteArray(), version);
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "a kind of change that this client does not know: upgrade it");
    };
  }

  /** The key, or the first key of the range. */
  public byte[] key() {
    return key;
  }

  /** The key as UTF-8 text. */
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Grows with every change of a key. That of a put is its entry's. */
  public long version() {
    return version;
  }

  @Override
  public String toString() {
    return getClass().getSimpleName()
        + "["
        + KeyText.show(ByteString.copyFrom(key))
        + ", version "
        + version
        + "]";
  }

  /** A key has a new value or a new TTL. */
  public static final class Put extends KvChange {
    private final KvEntry entry;

    Put(KvEntry entry) {
      super(entry.key(), entry.version());
      this.entry = entry;
    }

    /** Its time left is that at the write, or at the scan. */
    public KvEntry entry() {
      return entry;
    }
  }

  /** A key was deleted. It may have been absent. */
  public static final class Delete extends KvChange {
    Delete(byte[] key, long version) {
      super(key, version);
    }
  }

  /** A key was removed because its TTL had ended. */
  public static final class Expire extends KvChange {
    Expire(byte[] key, long version) {
      super(key, version);
    }
  }

  /** A change of all keys from {@link #key} to {@link #end}, within those of the watch. */
  public abstract static sealed class Range extends KvChange {
    private final byte[] end;

    private Range(byte[] start, byte[] end, long version) {
      super(start, version);
      this.end = end;
    }

    /** The end of the range, exclusive. */
    public byte[] end() {
      return end;
    }

    /** Whether a key lies in the range. */
    public boolean contains(byte[] other) {
      return Arrays.compareUnsigned(key(), other) <= 0 && Arrays.compareUnsigned(other, end) < 0;
    }

    /** See {@link #contains(byte[])}. */
    public boolean contains(Key other) {
      return contains(other.bytes());
    }
  }

  /** All keys of a range were deleted. */
  public static final class DeleteRange extends Range {
    DeleteRange(byte[] start, byte[] end, long version) {
      super(start, end, version);
    }
  }

  /** A bulk load may have given any key of a range a new value. Scan the range to get them. */
  public static final class Ingest extends Range {
    Ingest(byte[] start, byte[] end, long version) {
      super(start, end, version);
    }
  }
}
