package io.silkkv.raftsm.command;

import java.util.Comparator;

/**
 * One try of a transaction. Votes of different attempts never count together.
 *
 * @param coordinator stands for the node that began it
 * @param number rises with each attempt of that node
 * @param nonce random, because a node that restarts may use a number again
 */
public record TransactionAttempt(long coordinator, long number, long nonce)
    implements Comparable<TransactionAttempt> {
  private static final Comparator<TransactionAttempt> ORDER =
      Comparator.comparingLong(TransactionAttempt::number)
          .thenComparingLong(TransactionAttempt::coordinator)
          .thenComparingLong(TransactionAttempt::nonce);

  public TransactionAttempt {
    if (number < 1) {
      throw new IllegalArgumentException("attempts count from 1, not from " + number);
    }
  }

  @Override
  public int compareTo(TransactionAttempt other) {
    return ORDER.compare(this, other);
  }
}
