package io.silkkv.ops.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TalliesTest {
  /** Draws changes that add 1. */
  private static final RandomGenerator RISING = () -> 0;

  private final List<Finding> findings = new ArrayList<>();
  private final Tallies tallies = new Tallies(findings::add);

  private List<Tallies.Change> begin(int count) {
    return Stream.generate(() -> tallies.begin(RISING)).limit(count).toList();
  }

  private void assertFound(String words) {
    assertThat(findings).extracting(Finding::text).singleElement().asString().contains(words);
  }

  @Test
  void changesInFlightMayShowInAnyOrderButOnlyInOne() {
    var _ = begin(2);
    tallies.saw(tallies.read(), 0b10);
    tallies.saw(tallies.read(), 0b11);
    assertThat(findings).isEmpty();

    tallies.saw(tallies.read(), 0b01);
    assertFound("no serial order");
  }

  @Test
  void aChangeNeverShowsWithoutOneThatWasAcknowledgedBeforeItBegan() {
    Tallies.Read early = tallies.read();
    tallies.end(tallies.begin(RISING), WriteOutcome.COMMITTED);
    var _ = begin(1);

    tallies.saw(early, 0b10);
    assertFound("no serial order");
  }

  @Test
  void aBoundIsNotPassed() {
    var _ = begin(Tallies.MOST + 1);

    tallies.saw(tallies.read(), 0b1111);
    assertFound("passed a bound");
  }

  @Test
  void aBoundRefusesNothingWhileAllInFlightFit() {
    tallies.endAtBound(begin(Tallies.MOST + 1).getFirst());
    assertThat(findings).isEmpty();

    Tallies roomy = new Tallies(findings::add);
    roomy.endAtBound(roomy.begin(RISING));
    assertFound("had room");
  }

  @Test
  void aMomentHasAllKeysOfAChangeOrNone() {
    Tallies.Keys keys = begin(2).getFirst().keys();
    tallies.saw(
        tallies.read(),
        Map.of(keys.left(), "2", keys.right(), "2", keys.stock(), "1", keys.newest(), "1"));
    assertThat(findings).isEmpty();

    tallies.saw(tallies.read(), Map.of(keys.left(), "2", keys.right(), "2", keys.stock(), "1"));
    assertFound("half a change");
  }
}
