package io.silkkv.engine;

import static io.silkkv.engine.api.Turn.COMPACT;
import static io.silkkv.engine.api.Turn.DEFER;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.Turns.Standing;
import io.silkkv.engine.api.Turn;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private static final long DUE = 1 << 30;
  private static final Standing LEADER = leader(1, 0.5, 0);

  private static Standing follower(String node, Turn turn, int seconds, long due) {
    return new Standing(node, turn, seconds * 1000L, 0, due == 0 ? 0.1 : 0.5, due, 0);
  }

  private static Standing leader(int leads, double fill, double harmSeconds) {
    return new Standing("leader", DEFER, 600_000, leads, fill, DUE, harmSeconds);
  }

  private static List<Turn> next(Standing a, Standing b) {
    assertThat(Turns.next(LEADER, List.of(a, b))).isEqualTo(DEFER);
    return List.of(Turns.next(a, List.of(LEADER, b)), Turns.next(b, List.of(LEADER, a)));
  }

  @Test
  void theFollowerThatHasWaitedLongestGoesFirst() {
    assertThat(next(follower("a", DEFER, 1, DUE), follower("b", DEFER, 9, DUE)))
        .containsExactly(DEFER, COMPACT);
    assertThat(next(follower("a", DEFER, 1, DUE), follower("b", DEFER, 9, 0)))
        .containsExactly(COMPACT, DEFER);
  }

  @Test
  void aTurnEndsWithTheWorkOrWhenAnotherHasWaitedLong() {
    Standing waiting = follower("b", DEFER, 99, DUE);
    assertThat(next(follower("a", COMPACT, 29, DUE), waiting)).containsExactly(COMPACT, DEFER);
    assertThat(next(follower("a", COMPACT, 30, DUE), waiting)).containsExactly(DEFER, DEFER);
    assertThat(next(follower("a", DEFER, 0, DUE), waiting)).containsExactly(DEFER, COMPACT);
    assertThat(next(follower("a", COMPACT, 3, 0), waiting)).containsExactly(DEFER, COMPACT);
    assertThat(next(follower("a", COMPACT, 99, DUE), follower("b", DEFER, 99, 0)))
        .containsExactly(COMPACT, DEFER);
  }

  @Test
  void ofTwoThatTookTheTurnAtOnceOneKeepsIt() {
    assertThat(next(follower("a", COMPACT, 0, DUE), follower("b", COMPACT, 0, DUE)))
        .containsExactly(COMPACT, DEFER);
  }

  @Test
  void aFollowerThatIsElectedLosesItsTurn() {
    Standing elected = new Standing("a", COMPACT, 0, 1, 0.5, DUE, 0);
    assertThat(next(elected, follower("b", DEFER, 0, DUE))).containsExactly(DEFER, COMPACT);
  }

  @Test
  @SuppressWarnings("deprecation")
  void aLeaderHandsOverToARestedFollowerOnlyIfThatPays() {
    Standing rested = follower("b", DEFER, 5, 0);
    Standing working = follower("a", COMPACT, 5, DUE);
    List<Standing> followers = List.of(working, rested);
    assertThat(Turns.successor(leader(1, 0.7, 0.3), followers)).contains(rested);
    assertThat(Turns.successor(leader(1, 0.5, 0.3), followers)).as("can wait").isEmpty();
    assertThat(Turns.successor(leader(1, 0.7, 0.05), followers)).as("harmless").isEmpty();
    assertThat(Turns.successor(leader(4, 0.7, 0.3), followers)).as("four transfers").isEmpty();
    assertThat(Turns.successor(leader(1, 0.7, 0.3), List.of(working, follower("b", DEFER, 5, DUE))))
        .as("nobody is rested")
        .isEmpty();
  }
}
