package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.MetamorphicCheck.Setup;
import io.silkkv.engine.MetamorphicHistory.Step;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * One history of operations, many engines that could hardly be more different, one answer: that of
 * a sorted map. A few histories; {@link MetamorphicIT} runs as many as one likes.
 */
class MetamorphicTest {
  private static final Setup TINY = new Setup(EngineFixture.TINY, 1 << 20);

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void everyEngineGivesTheAnswersOfTheModel() {
    MetamorphicCheck.run(seeded.seed(), Rounds.of(2));
  }

  /** A test that cannot fail is none: the comparison must notice a write that the engine misses. */
  @Test
  void differenceIsNoticedAndTheHistoryMadeShort() {
    int count = MetamorphicCheck.STEPS;
    List<Step> steps = new ArrayList<>(MetamorphicHistory.random(seeded.random(), count));
    steps.add(count / 2, new MetamorphicHistory.LostWrite(MetamorphicHistory.key(7)));
    steps.add(new MetamorphicHistory.Get(MetamorphicHistory.key(7)));
    // Whatever came last for the key, the next one is different.
    steps.add(new MetamorphicHistory.LostWrite(MetamorphicHistory.key(7)));
    steps.add(new MetamorphicHistory.Get(MetamorphicHistory.key(7)));
    long seed = seeded.seed();
    assertThat(MetamorphicCheck.failure(steps, TINY, seed)).isInstanceOf(AssertionError.class);
    assertThat(MetamorphicCheck.shrink(steps, TINY, seed)).hasSize(1);
    assertThat(MetamorphicCheck.report(steps, TINY, seed)).contains("LostWrite", "memtable-bytes");
  }
}
