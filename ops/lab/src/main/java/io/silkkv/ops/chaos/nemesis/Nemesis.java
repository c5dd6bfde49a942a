package io.silkkv.ops.chaos.nemesis;

import java.io.IOException;

/** One kind of fault. Stateless, so that several threads may use it. */
@FunctionalInterface
public interface Nemesis {
  /**
   * Does harm once, keeps it up for a while and takes it back, also when it is interrupted. All
   * choices come from the scene's random numbers.
   */
  void strike(Scene scene) throws IOException, InterruptedException;
}
