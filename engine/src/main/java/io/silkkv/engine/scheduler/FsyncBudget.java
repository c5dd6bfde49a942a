package io.silkkv.engine.scheduler;

/**
 * What the fsyncs of the logs may take of one bound of a volume: of its requests, or of its bytes.
 * Unlike the entries, they can yield, because one fsync can carry many writes.
 *
 * <p>They get what the other client I/O leaves, and what background work claims. That claims what
 * it usually moves, and gets the rest of the volume on top. So while it never catches up, its claim
 * grows, and the fsyncs become fewer until it does. Not thread-safe.
 */
final class FsyncBudget {
  /**
   * The part of the bound up to which fsyncs fill the volume. The rest absorbs bursts of reads, and
   * lets the claim of background work grow.
   */
  private static final double FILLED = 0.85;

  /** The time over which the share follows the load. One sample has only a few fsyncs. */
  private static final double RECENT_NANOS = 0.5e9;

  /** Longer than a pause between two compactions that keep up with a load. */
  private static final double USUAL_NANOS = 60e9;

  /**
   * The limits of what background work claims, per second. Each one overrides those after it.
   *
   * @param reserved also while it moves nothing
   * @param floor as far as it moves that much
   * @param most of what it usually moves
   */
  record Claim(double reserved, double floor, double most) {}

  private final double minPart;

  private final MovingRate syncs = new MovingRate(RECENT_NANOS);
  private final MovingRate ofSyncs = new MovingRate(RECENT_NANOS);
  private final MovingRate others = new MovingRate(RECENT_NANOS);
  private final MovingRate background = new MovingRate(RECENT_NANOS);
  private final MovingRate usualBackground = new MovingRate(USUAL_NANOS);

  /**
   * @param minPart of the bound, which the fsyncs keep whatever the others take
   */
  FsyncBudget(double minPart) {
    this.minPart = minPart;
  }

  /**
   * Takes what has happened in so many nanoseconds.
   *
   * @param count fsyncs
   * @param cost what they took of the bound
   * @param clients all that never waits, with that cost
   */
  void follow(double count, double cost, double clients, double internal, double elapsed) {
    syncs.add(count, elapsed);
    ofSyncs.add(cost, elapsed);
    others.add(clients - cost, elapsed);
    background.add(internal, elapsed);
    usualBackground.add(internal, elapsed);
  }

  /** What never waits takes in a second. */
  double clients() {
    return ofSyncs.perSecond() + others.perSecond();
  }

  /** What background work takes in a second. */
  double background() {
    return background.perSecond();
  }

  /** The fsyncs per second that all logs may make. */
  long syncs(double bound, Claim claim) {
    double wanted = Math.max(claim.floor(), Math.min(claim.most(), usualBackground.perSecond()));
    double claimed = Math.max(claim.reserved(), Math.min(wanted, background.perSecond()));
    double left = Math.max(minPart * bound, FILLED * bound - others.perSecond() - claimed);
    double each = Math.max(1, (ofSyncs.perSecond() + 1) / (syncs.perSecond() + 1));
    return (long) Math.max(1, left / each);
  }
}
