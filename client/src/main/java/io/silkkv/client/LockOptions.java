package io.silkkv.client;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which lock to take, and how. Immutable: every method returns a changed copy. */
public final class LockOptions {
  private static final int MAX_HOLDER_BYTES = 1024;

  /** A lock's value is {@code 32 random hex digits [ " " holder ]}, in UTF-8. */
  private static final Pattern VALUE = Pattern.compile("[0-9a-f]{32}( |$)");

  private final ByteString key;
  private final Duration ttl;
  private final String holder;
  private final boolean watching;

  private LockOptions(ByteString key, Duration ttl, String holder, boolean watching) {
    this.key = key;
    this.ttl = ttl;
    this.holder = holder;
    this.watching = watching;
  }

  /** The lock that lives in a key. Nothing else should write that key. */
  public static LockOptions key(byte[] key) {
    return new LockOptions(ByteString.copyFrom(key), Duration.ofSeconds(15), "", false);
  }

  /** The lock that lives in a key, given as UTF-8. */
  public static LockOptions key(String key) {
    return key(key.getBytes(StandardCharsets.UTF_8));
  }

  /** The lock that lives in a key. */
  public static LockOptions key(Key key) {
    return key(key.bytes());
  }

  /**
   * How long the lock outlasts a dead holder, from 100 ms to one day; default 15 s. A holder loses
   * it if the shard is unavailable for about half of that, and an election may take 3 s.
   */
  public LockOptions ttl(Duration ttl) {
    return new LockOptions(key, Renewals.checked(ttl), holder, watching);
  }

  /** Who holds the lock, for those who read its key. Up to 1 KiB; it need not be unique. */
  public LockOptions holder(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_HOLDER_BYTES) {
      throw new IllegalArgumentException(
          "the name of a holder may have " + MAX_HOLDER_BYTES + " bytes but has " + bytes);
    }
    return new LockOptions(key, ttl, name, watching);
  }

  /**
   * Watches the key while it waits, and so learns of a release at once instead of within 0.64 s. A
   * watch makes its whole shard record history.
   */
  public LockOptions watching() {
    return new LockOptions(key, ttl, holder, true);
  }

  byte[] keyBytes() {
    return key.toByteArray();
  }

  Duration ttl() {
    return ttl;
  }

  boolean isWatching() {
    return watching;
  }

  /** The value of the key while an owner, named by 16 random bytes, holds the lock. */
  byte[] value(ByteString owner) {
    String id = HexFormat.of().formatHex(owner.toByteArray());
    return (holder.isEmpty() ? id : id + " " + holder).getBytes(StandardCharsets.UTF_8);
  }

  /** The holder that a value names; all of it when it is no lock's. */
  static String holderIn(String value) {
    Matcher owner = VALUE.matcher(value);
    return owner.lookingAt() ? value.substring(owner.end()) : value;
  }
}
