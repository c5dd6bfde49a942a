package io.silkkv.ops.chaos.txn;

import io.silkkv.ops.chaos.load.ChaosLoad;

/**
 * The keys of these workloads. Those with neighbouring numbers lie far apart.
 *
 * <pre>
 * key := prefix "/x/" kind "/" number
 * </pre>
 */
final class WorkloadKeys {
  /** Shares no factor with the number of prefixes. */
  private static final int STRIDE = 17;

  private WorkloadKeys() {}

  static String key(String kind, int number) {
    int prefix = (int) ((long) number * STRIDE % ChaosLoad.PREFIXES.length());
    return ChaosLoad.PREFIXES.charAt(prefix) + "/x/" + kind + "/" + number;
  }
}
