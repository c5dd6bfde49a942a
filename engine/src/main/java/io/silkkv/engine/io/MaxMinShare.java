package io.silkkv.engine.io;

import java.util.Arrays;

/** Max-min fairness: those who want less than an equal share leave the rest to the others. */
public final class MaxMinShare {
  /**
   * Each is taken to want this multiple of what it takes, at least. Otherwise one that is held just
   * below its share would pass for content.
   */
  public static final double GROWTH = 1.25;

  private MaxMinShare() {}

  /**
   * The most that each may take, so that all together take no more than a total.
   *
   * @param taken by each so far; is sorted
   * @param growth each wants this multiple of that
   */
  public static double level(double total, double[] taken, double growth) {
    Arrays.sort(taken);
    double left = total;
    int sharing = Math.max(1, taken.length);
    for (int i = 0; sharing > 1 && growth * taken[i] < left / sharing; i++) {
      left -= growth * taken[i];
      sharing--;
    }
    return left / sharing;
  }
}
