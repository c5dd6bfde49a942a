package io.silkkv.ops.bench.engine;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What one call of {@code bench space} measures.
 *
 * @param keys of the random set
 * @param packages load file of the second set; null to leave it out
 * @param directory where the files are written
 */
record SpacePlan(long keys, @Nullable Path packages, Path directory) {
  private static final double HALF = 0.5;

  /** Values of 400 B, half of each compressible; keys of a hash. */
  StepData random() {
    return new StepData(StepData.KeyStyle.HASHED, keys, 400, HALF);
  }

  /** Values of 20 B, half of each compressible; keys that count. */
  StepData small() {
    return new StepData(StepData.KeyStyle.NUMBERED, 8 * keys, 20, HALF);
  }

  /** Values of 1 KiB that are overwritten again and again. */
  StepData overwritten() {
    return new StepData(StepData.KeyStyle.HASHED, 4 * keys, 1024, 1);
  }
}
