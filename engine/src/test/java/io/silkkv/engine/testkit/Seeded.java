package io.silkkv.engine.testkit;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Chance that can be repeated. Register it as an instance field:
 *
 * <pre>
 *   &#64;RegisterExtension final Seeded seeded = new Seeded();
 * </pre>
 *
 * Every test starts from the seed of the run, and each repetition from one derived from it. When a
 * test fails, the options that repeat it are printed.
 */
public final class Seeded implements BeforeEachCallback, AfterTestExecutionCallback {
  private static final String PROPERTY = "silkkv.seed";

  private long seed;
  private RandomGenerator random = new SplittableRandom(0);

  /** The seed of {@code -Dsilkkv.seed=N}. The pom fixes it, except in the tier "soak". */
  public static long ofThisRun() {
    return Long.getLong(PROPERTY, 1);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    boolean repeated = context.getRequiredTestMethod().isAnnotationPresent(RepeatedTest.class);
    seed = ofThisRun() + (repeated ? context.getUniqueId().hashCode() : 0);
    random = new SplittableRandom(seed);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      System.err.print(
          String.format(
              "%s failed with seed %d; repeat it with -D%s=%d -Dtest=%s#%s%n",
              context.getDisplayName(),
              seed,
              PROPERTY,
              ofThisRun(),
              context.getRequiredTestClass().getSimpleName(),
              context.getRequiredTestMethod().getName()));
    }
  }

  /** The seed of this test, for sources that must not share {@link #random}. */
  public long seed() {
    return seed;
  }

  /** The random source of this test; one per test, not thread-safe. */
  public RandomGenerator random() {
    return random;
  }
}
