package io.silkkv.ops.chaos.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.ops.chaos.range.KeySpaceModel.Rule;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checkers pass the design, and find it out once any of its rules is taken away. */
class KeySpaceModelTest {
  private static final Slots SLOTS = new Slots(5);
  private static final int CALLERS = 5;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void theDesignPasses() {
    for (int round = 0; round < Rounds.of(20); round++) {
      assertThat(run(seeded.random().nextLong(), EnumSet.allOf(Rule.class))).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void noRuleCanBeSpared(Rule rule) {
    List<String> findings = List.of();
    for (int seed = 0; seed < 300 && findings.isEmpty(); seed++) {
      findings = run(seed, EnumSet.complementOf(EnumSet.of(rule)));
    }
    assertThat(findings)
        .first()
        .asString()
        .containsPattern(
            switch (rule) {
              case STRETCH_ENDS_AT_THE_LIMIT -> "conflict without a change";
              case VERSIONS_COME_FROM_THE_COMMIT -> "wrong version";
              default -> "phantom or torn read|wrong version";
            });
  }

  private static List<String> run(long seed, Set<Rule> rules) {
    World world = new World(seed, line -> {});
    KeySpaceModel model = new KeySpaceModel(world, SLOTS, rules);
    Ranges ranges =
        new Ranges(
            SLOTS,
            world.random(),
            finding -> world.found(finding.text() + " " + finding.details()));
    for (int caller = 0; caller < CALLERS; caller++) {
      callOn(world, model, ranges, caller);
    }
    world.run(Duration.ofSeconds(30));
    ranges.stop();
    if (!world.runUntil(ranges::isJudged, Duration.ofMinutes(1))) {
      world.found("the last round does not end");
    }
    assertThat(ranges.summary()).endsWith("undecided rounds: 0.");
    return world.findings();
  }

  private static void callOn(World world, KeySpaceModel model, Ranges ranges, int caller) {
    Runnable again = () -> callOn(world, model, ranges, caller);
    world.after(
        world.between(1, 10),
        () -> ranges.begin(caller).ifPresentOrElse(call -> model.carryOut(call, again), again));
  }
}
