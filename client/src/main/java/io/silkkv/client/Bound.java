package io.silkkv.client;

/**
 * The numbers that an increment may leave in its key, such as those within a quota. Any other sum
 * fails its whole batch or transaction with {@link KvException.BoundExceeded}, so give a bound only
 * to the changes that go towards it.
 *
 * @param least the smallest of them
 * @param most the largest
 */
public record Bound(long least, long most) {
  /** Checks that there is such a number. */
  public Bound {
    if (least > most) {
      throw new IllegalArgumentException(
          "no number is at least " + least + " and at most " + most + ": swap them");
    }
  }

  /** This number and all below it. */
  public static Bound atMost(long most) {
    return new Bound(Long.MIN_VALUE, most);
  }

  /** This number and all above it. */
  public static Bound atLeast(long least) {
    return new Bound(least, Long.MAX_VALUE);
  }
}
