package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Says when a replica must not become a candidate. Its timer, an early election and a leader's
 * order all ask, each while the other two cannot act.
 *
 * <p>Invariant: a replica has at most one election's thread. That thread raises the term and takes
 * the leadership without checking, under the server's lock, that its election is still on. Beside a
 * later election it could lead in a term that it has not won, or raise the term of a leader. Alone,
 * it finds either its own candidate or a follower, and a follower's term may rise at any time.
 */
final class Campaigns {
  private Campaigns() {}

  /**
   * Makes Ratis' election timer skip its turn while there is an obstacle. Its only call between the
   * decision and the change of role counts the timeout, and it survives an exception from there.
   *
   * @param obstacle null if there is none; asked under the server's lock
   */
  static void guardTimer(RaftServer.Division division, Supplier<@Nullable String> obstacle) {
    RaftMetrics.beforeElectionTimeout(
        division.getMemberId(),
        () -> {
          String reason = obstacle.get();
          if (reason != null) {
            throw new IllegalStateException("the election is postponed: " + reason);
          }
        });
  }

  /** What stands in the way apart from requests of peers; null if nothing does. */
  static @Nullable String obstacle(RaftServer.Division division) {
    if (thread(division) != null) {
      return "this replica's last election has not ended";
    }
    // As a leader, it would count itself for entries that are not on its disk.
    if (division.getStateMachine().data() instanceof LogSyncHook log && log.isTruncating()) {
      return "this replica is still truncating its log";
    }
    return null;
  }

  /** The thread of an election; null unless one is alive. */
  static @Nullable Thread thread(RaftServer.Division division) {
    Pattern election =
        Pattern.compile(Pattern.quote(division.getMemberId() + "-LeaderElection") + "\\d+");
    ThreadGroup threads = division.getThreadGroup();
    Thread[] alive = new Thread[threads.activeCount() + 16];
    return Arrays.stream(alive, 0, threads.enumerate(alive))
        .filter(thread -> election.matcher(thread.getName()).matches())
        .findAny()
        .orElse(null);
  }
}
