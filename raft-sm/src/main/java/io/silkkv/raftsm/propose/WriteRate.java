package io.silkkv.raftsm.propose;

/**
 * How fast a shard may be written, and why no faster.
 *
 * @param bytesPerSecond of commands before compression; at least 1
 */
public record WriteRate(long bytesPerSecond, Limit limit) {
  /** The rate that holds no writer back. */
  public static final WriteRate UNLIMITED = new WriteRate(Long.MAX_VALUE, Limit.NONE);

  /** The work that would fall behind at a higher rate. */
  public enum Limit {
    NONE("nothing"),
    COMPACTION("its leader's flushes and compactions"),
    FOLLOWER_COMPACTION("its followers' flushes and compactions"),
    APPLY("its followers' applying of the log"),
    EXPIRY("the deletion of its expired keys");

    private final String words;

    Limit(String words) {
      this.words = words;
    }
  }

  /** {@link Long#MAX_VALUE} stands for no limit. */
  public static WriteRate of(long bytesPerSecond, Limit limit) {
    return bytesPerSecond == Long.MAX_VALUE
        ? UNLIMITED
        : new WriteRate(Math.max(1, bytesPerSecond), limit);
  }

  public boolean isLimited() {
    return limit != Limit.NONE;
  }

  /** The lower of the two. */
  public WriteRate min(WriteRate other) {
    return other.bytesPerSecond < bytesPerSecond ? other : this;
  }

  /** Completes "the shard's write rate is". */
  public String describe() {
    return bytesPerSecond + " bytes a second, limited by " + limit.words;
  }
}
