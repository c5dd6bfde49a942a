package io.silkkv.ops.chaos.txn;

import io.silkkv.ops.chaos.load.ChaosLoad;

/**
 * The keys of these workloads. Those with neighbouring numbers lie far apart.
 *
 * <pre>
 * key := lane "/x/" kind "/" number
 * </pre>
 */
final class Lanes {
  /** Shares no factor with the number of lanes. */
  private static final int STRIDE = 17;

  private Lanes() {}

  static String key(String kind, int number) {
    int lane = (int) ((long) number * STRIDE % ChaosLoad.LANES.length());
    return ChaosLoad.LANES.charAt(lane) + "/x/" + kind + "/" + number;
  }
}
