package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.WatchCursor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What is watched, and from when. Immutable: every method returns a changed copy. */
public final class WatchOptions {
  private final WatchCursor keys;
  private final @Nullable WatchToken after;
  private final boolean scan;
  private final Duration patience;

  private WatchOptions(
      WatchCursor keys, @Nullable WatchToken after, boolean scan, Duration patience) {
    this.keys = keys;
    this.after = after;
    this.scan = scan;
    this.patience = patience;
  }

  private static WatchOptions of(byte[] key, boolean prefix) {
    WatchCursor keys =
        WatchCursor.newBuilder().setKey(ByteString.copyFrom(key)).setPrefix(prefix).build();
    return new WatchOptions(keys, null, false, Duration.ofMinutes(1));
  }

  /** One key. */
  public static WatchOptions key(byte[] key) {
    return of(key, false);
  }

  /** One key, given as UTF-8. */
  public static WatchOptions key(String key) {
    return key(key.getBytes(StandardCharsets.UTF_8));
  }

  /** One key. */
  public static WatchOptions key(Key key) {
    return key(key.bytes());
  }

  /** The keys that start with a prefix; an empty prefix means all keys. */
  public static WatchOptions prefix(byte[] prefix) {
    return of(prefix, true);
  }

  /** The keys that start with a prefix, given as UTF-8. */
  public static WatchOptions prefix(String prefix) {
    return prefix(prefix.getBytes(StandardCharsets.UTF_8));
  }

  /** The keys that have these parts first. */
  public static WatchOptions prefix(Key prefix) {
    return prefix(prefix.bytes());
  }

  /** Goes on behind a token of a watch of the same keys, also in the middle of its scan. */
  public WatchOptions after(WatchToken token) {
    return new WatchOptions(keys, Objects.requireNonNull(token, "token"), scan, patience);
  }

  /**
   * Delivers the existing entries first, as puts. A key that is written meanwhile comes only as
   * that change. {@link WatchEvent#caughtUp} tells when nothing is missing. With {@link #after},
   * the token decides instead.
   */
  public WatchOptions withScan() {
    return new WatchOptions(keys, after, true, patience);
  }

  /**
   * How long an open watch looks for a node that can serve it, before it fails with {@link
   * KvException.Unavailable}. Default: one minute.
   */
  public WatchOptions patience(Duration limit) {
    return new WatchOptions(keys, after, scan, KvClientBuilder.checked("patience", limit));
  }

  long failoverTimeoutNanos() {
    return patience.toNanos();
  }

  /**
   * Where the watch begins.
   *
   * @throws KvException.InvalidRequest when the key is bad, or the token is for other keys
   */
  WatchCursor start() {
    ErrorDetail badKey =
        keys.getPrefix() && keys.getKey().isEmpty()
            ? null
            : Limits.DEFAULT.checkKey(keys.getPrefix() ? "prefix" : "key", keys.getKey());
    if (badKey != null) {
      throw KvException.of(badKey, false);
    }
    if (after == null) {
      return scan ? keys.toBuilder().setScanFrom(keys.getKey()).build() : keys;
    }
    WatchCursor cursor = after.cursor();
    if (cursor.getPrefix() != keys.getPrefix() || !cursor.getKey().equals(keys.getKey())) {
      throw WatchToken.refused("is for " + describe(cursor) + ", not for " + describe(keys));
    }
    return cursor;
  }

  private static String describe(WatchCursor cursor) {
    return (cursor.getPrefix() ? "the prefix " : "the key ") + KeyText.show(cursor.getKey());
  }
}
