package io.silkkv.engine;

import io.silkkv.engine.testkit.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@link MetamorphicTest} for longer: a few minutes on two CPUs. {@code
 * -Dsilkkv.metamorphic.histories=N} decides how many; 10,000 run for hours.
 */
@Tag("soak")
class MetamorphicIT {
  private static final int USUAL = 60;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void everyEngineGivesTheAnswersOfTheModelForLong() {
    MetamorphicCheck.run(seeded.seed(), Integer.getInteger("silkkv.metamorphic.histories", USUAL));
  }
}
