package io.silkkv.ops.bench.load.data;

/**
 * The operations of a workload. Which operation has which number depends on nothing but the number,
 * so that all systems get the same ones in the same order, however many threads send them.
 */
@FunctionalInterface
public interface OperationSource {
  /**
   * Operation {@code number} of the run, from 0. Thread-safe and cheap: it is called between two
   * sends.
   */
  LoadOp operation(long number);

  /** These operations without the first ones, for a run that goes on where another ended. */
  default OperationSource startingAt(long first) {
    return number -> operation(first + number);
  }

  /** Puts every key once, in the order of the indexes: the pre-fill. */
  static OperationSource fill(int valueBytes) {
    return number -> LoadOp.put(number, valueBytes);
  }

  /** Puts and gets of uniformly drawn keys. The share of puts is 0 to 1. */
  static OperationSource mix(long seed, long keys, double putShare, int valueBytes) {
    return number -> {
      Draw draw = new Draw(seed, number);
      return draw.nextDouble() < putShare
          ? LoadOp.put(draw.below(keys), valueBytes)
          : LoadOp.get(draw.below(keys));
    };
  }
}
