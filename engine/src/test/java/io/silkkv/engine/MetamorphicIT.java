package io.silkkv.engine;

import io.silkkv.engine.testkit.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@link MetamorphicTest} for longer: one and a half minutes on an idle machine, two on a busy one.
 * {@code -Dsilkkv.metamorphic.histories=N} decides how many; 10,000 run for hours.
 */
@Tag("soak")
class MetamorphicIT {
  private static final int USUAL = 650;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void everyEngineGivesTheAnswersOfTheModelForLong() {
    MetamorphicCheck.run(seeded.seed(), Integer.getInteger("silkkv.metamorphic.histories", USUAL));
  }
}
