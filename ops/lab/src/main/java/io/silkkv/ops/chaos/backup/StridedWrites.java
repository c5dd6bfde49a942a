package io.silkkv.ops.chaos.backup;

import io.silkkv.ops.chaos.load.ChaosLoad;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The writes of one writer that takes turns between shards. Step n puts the value n, and begins
 * when the step before is acknowledged. So the newest step in a backup decides all other keys.
 *
 * <pre>
 * key := prefix "/t" stride "/" slot      slot = step mod 72
 * </pre>
 *
 * @param stride prefixes from one step to the next
 */
record StridedWrites(int stride) {
  /** Keys are reused, so a backup must keep values that were overwritten after its cut. */
  static final int SLOTS = 72;

  String key(long step) {
    int slot = (int) (step % SLOTS);
    char prefix = ChaosLoad.PREFIXES.charAt(slot * stride % ChaosLoad.PREFIXES.length());
    return prefix + "/t" + stride + "/" + slot;
  }

  static boolean owns(String key) {
    return key.startsWith("/t", 1);
  }

  /**
   * What is wrong with the content of a backup.
   *
   * @param acknowledged the last step that was acknowledged before it began; -1 for none
   */
  Optional<String> fault(Map<String, Long> content, long acknowledged) {
    long newest =
        LongStream.range(0, SLOTS)
            .map(slot -> content.getOrDefault(key(slot), -1L))
            .max()
            .orElseThrow();
    if (newest < acknowledged) {
      return Optional.of("lacks " + write(acknowledged) + ", acknowledged before it began");
    }
    return LongStream.range(Math.max(0, newest - SLOTS + 1), newest)
        .filter(step -> content.getOrDefault(key(step), -1L) != step)
        .mapToObj(step -> "has " + write(newest) + " without the earlier " + write(step))
        .findFirst();
  }

  private String write(long step) {
    return key(step) + "=" + step;
  }
}
