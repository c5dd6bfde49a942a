package io.silkkv.ops.bench.load;

/** A target, and how many operations it is given at once. */
public sealed interface Driver {

  /** How many threads send. */
  int threads();

  /** How many operations may be under way. */
  int atOnce();

  /**
   * @param threads that send; each waits for its answer before it sends again
   */
  record Blocking(LoadTarget target, int threads) implements Driver {

    @Override
    public int atOnce() {
      return threads;
    }
  }

  /** One thread sends in an open loop; in a closed one, the threads that bring the answers do. */
  record Async(AsyncLoadTarget target, int atOnce) implements Driver {
    @Override
    public int threads() {
      return 1;
    }
  }

  static Driver blocking(LoadTarget target, int threads) {
    return new Blocking(target, threads);
  }

  static Driver async(AsyncLoadTarget target, int inFlight) {
    return new Async(target, inFlight);
  }
}
