package io.silkkv.client;

import io.silkkv.v1.RequestHeader;
import java.time.Duration;
import java.util.Objects;

/** How fresh reads must be, and so who may answer them. See {@link KvClient#reading}. Immutable. */
public final class ReadMode {
  /** Linearizable, by the leader: the default. */
  public static final ReadMode LEADER = new ReadMode(Kind.LEADER, Duration.ZERO);

  /**
   * Linearizable, by any replica: the leader is only asked how far the log goes, once for all reads
   * that wait meanwhile. Takes load off leaders; costs a message to the leader and back.
   */
  public static final ReadMode ANY_REPLICA = new ReadMode(Kind.ANY_REPLICA, Duration.ZERO);

  enum Kind {
    LEADER,
    ANY_REPLICA,
    STALE
  }

  private final Kind kind;
  private final Duration maxAge;

  private ReadMode(Kind kind, Duration maxAge) {
    this.kind = kind;
    this.maxAge = maxAge;
  }

  /**
   * By any replica that can tell that its answer shows everything that was acknowledged more than
   * {@code maxAge} before. Usually it can without asking anybody; one that cannot is passed over.
   * Reads may see an older state than earlier ones did, when another replica answers.
   *
   * @param maxAge 1 ms to 24 days; below some milliseconds most reads have to ask the leader first
   *     and then may be too late
   */
  public static ReadMode stale(Duration maxAge) {
    if (maxAge.toMillis() < 1 || maxAge.toMillis() > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "the largest age must be 1 ms to 24 days but is " + maxAge);
    }
    return new ReadMode(Kind.STALE, maxAge);
  }

  Kind kind() {
    return kind;
  }

  /** Whether replicas that do not lead may answer. */
  boolean spreads() {
    return kind != Kind.LEADER;
  }

  void writeTo(RequestHeader.Builder header) {
    switch (kind) {
      case LEADER -> header.setRead(io.silkkv.v1.ReadMode.READ_LEADER);
      case ANY_REPLICA -> header.setRead(io.silkkv.v1.ReadMode.READ_ANY_REPLICA);
      case STALE ->
          header.setRead(io.silkkv.v1.ReadMode.READ_STALE).setMaxAgeMillis((int) maxAge.toMillis());
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReadMode that && kind == that.kind && maxAge.equals(that.maxAge);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, maxAge);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case LEADER -> "leader";
      case ANY_REPLICA -> "any-replica";
      case STALE -> "stale(" + maxAge.toMillis() + " ms)";
    };
  }
}
