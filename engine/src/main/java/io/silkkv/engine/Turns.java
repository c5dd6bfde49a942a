package io.silkkv.engine;

import io.silkkv.engine.api.Turn;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A rule by which replicas could take turns to compact. Each node applies it to what its
 * neighbours, the nodes that share a group with it, said a moment ago. Nobody coordinates: when two
 * take the turn at once, one gives it back at its next look. Pure functions.
 *
 * @deprecated a turn has no effect on the scheduler
 */
@Deprecated
public final class Turns {
  /** How long a node keeps its turn while another waits. */
  private static final long TURN_MILLIS = 30_000;

  /** A leader this full hands over, if that pays: deferring ends soon after. */
  private static final double TIRED_FILL = 0.6;

  /** A successor is so much emptier: it can lead for a while, and does not hand back at once. */
  private static final double RESTED_BY = 0.25;

  /** How long a leader transfer holds up the calls of a group. */
  private static final double TRANSFER_SECONDS = 0.1;

  private static final Comparator<Standing> LONGEST_FIRST =
      Comparator.comparingLong(Standing::millis).reversed().thenComparing(Standing::node);

  /**
   * What a node says of itself.
   *
   * @param millis for how long it has had its turn
   * @param leads data groups that it leads
   * @param fill as in {@link io.silkkv.engine.api.Strain}, like the next two
   */
  public record Standing(
      String node,
      Turn turn,
      long millis,
      int leads,
      double fill,
      long dueBytes,
      double harmSeconds) {
    private boolean wantsTurn() {
      return leads == 0 && dueBytes > 0;
    }

    private boolean hasTurn() {
      return turn == Turn.COMPACT && wantsTurn();
    }

    private boolean waits() {
      return turn == Turn.DEFER && wantsTurn();
    }

    /** Whether it should get no lead for now: it compacts as a follower, or is about to. */
    public boolean recovers() {
      return hasTurn() || (waits() && fill >= TIRED_FILL - RESTED_BY);
    }
  }

  private Turns() {}

  /** The turn of a node whose neighbours all work and take turns. */
  public static Turn next(Standing self, List<Standing> neighbours) {
    if (self.hasTurn()) {
      boolean clash =
          neighbours.stream().anyMatch(n -> n.hasTurn() && n.node().compareTo(self.node()) < 0);
      boolean over = self.millis() >= TURN_MILLIS && neighbours.stream().anyMatch(Standing::waits);
      return clash || over ? Turn.DEFER : Turn.COMPACT;
    }
    boolean isNext =
        self.waits()
            && neighbours.stream()
                .noneMatch(n -> n.hasTurn() || (n.waits() && LONGEST_FIRST.compare(n, self) < 0));
    return isNext ? Turn.COMPACT : Turn.DEFER;
  }

  /**
   * Who should take over a group that a node leads, so that the node can compact as a follower.
   * Empty while its debt can wait, or costs clients less than the transfers would.
   *
   * @param followers the other voters of that group
   * @deprecated nodes keep their leads: a transfer costs clients more than compactions do
   */
  @Deprecated
  public static Optional<Standing> successor(Standing self, List<Standing> followers) {
    if (self.fill() < TIRED_FILL || self.harmSeconds() <= self.leads() * TRANSFER_SECONDS) {
      return Optional.empty();
    }
    return followers.stream()
        .filter(n -> n.turn() == Turn.DEFER && n.fill() < self.fill() - RESTED_BY)
        .min(Comparator.comparingInt(Standing::leads).thenComparingLong(Standing::dueBytes));
  }
}
