package io.silkkv.engine.volume;

import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the copies that {@link MovePolicy} chooses, one at a time and piece by piece. For one
 * thread.
 */
final class Mover implements AutoCloseable {
  /** Copies for reads take one part in so many of T. */
  private static final int RATE_PART = 10;

  /** Their pace while T is unknown, in bytes per second. */
  private static final long DEFAULT_RATE = 10_000_000;

  private static final long REST_NANOS = 1_000_000_000;

  private final MovePolicy moves;
  private final boolean hotCopies;
  private final LongSupplier nanoTime;
  private @Nullable TableCopy copying;

  /** Time that a piece of the copy under way must take. */
  private long pieceNanos;

  private long nextAt;

  Mover(MovePolicy moves, boolean hotCopies, LongSupplier nanoTime) {
    this.moves = moves;
    this.hotCopies = hotCopies;
    this.nanoTime = nanoTime;
    this.nextAt = nanoTime.getAsLong();
  }

  /** Does a little, if it is time; returns the nanoseconds until the next call is of use. */
  long step() {
    long now = nanoTime.getAsLong();
    if (now - nextAt >= 0) {
      nextAt = now + (copying == null ? begin() : advance(copying));
    }
    return Math.max(0, nextAt - nanoTime.getAsLong());
  }

  private long begin() {
    MovePolicy.Move move = moves.evacuate();
    if (move == null && hotCopies) {
      move = moves.balance();
    }
    if (move == null || !move.table().use()) {
      return REST_NANOS;
    }
    copying = new TableCopy(move.table(), move.target());
    pieceNanos = move.forReads() ? TableCopy.PIECE_BYTES * 1_000_000_000L / rate(move) : 0;
    return 0;
  }

  private static long rate(MovePolicy.Move move) {
    return Stream.concat(
            Stream.of(move.target()), move.table().copies().stream().map(PoolFile::volume))
        .mapToLong(volume -> volume.deviceRate() / RATE_PART)
        .filter(rate -> rate > 0)
        .min()
        .orElse(DEFAULT_RATE);
  }

  private long advance(TableCopy current) {
    if (current.advance()) {
      return pieceNanos;
    }
    close();
    // The loads need a moment to show what a copy has changed.
    return current.isDone() && pieceNanos == 0 ? 0 : REST_NANOS;
  }

  /** Gives up the copy under way. */
  @Override
  public void close() {
    TableCopy current = copying;
    copying = null;
    if (current != null) {
      current.close();
    }
  }
}
