package io.silkkv.engine.testkit;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for background threads without taking their CPU. Only the test's time limit ends it. */
public final class Waiting {
  private Waiting() {}

  public static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted before the condition held");
      }
      LockSupport.parkNanos(200_000);
    }
  }
}
