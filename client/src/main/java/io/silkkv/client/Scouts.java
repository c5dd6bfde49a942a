package io.silkkv.client;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the way round a connection that has fallen quiet. One waiting call of each group is
 * repeated at another replica, which holds it until it hears a leader. The first answer ends the
 * call, and the scout's answer tells the other calls where to go.
 *
 * <p>Why one: the node may only pause, and would then have all its calls twice.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A scout has the session number of its write, so the write is applied once.
 *   <li>A call has a scout only beside an attempt. If that fails, the scout takes its place. So a
 *       failure is certain only when both have been refused.
 *   <li>No scout is large, or adds to a queue that is known to be congested.
 * </ol>
 *
 * <p>Confined to the I/O thread.
 */
final class Scouts {
  private final CallContext context;
  private final CallSender sender;
  private final NodeSelector nodes;
  private final Runnable review;
  private final Consumer<String> lost;

  /** The latest scout of each group, by group number, while it keeps the next one back. */
  private final Map<Long, Attempt> latest = new HashMap<>();

  private int turn;

  /**
   * @param review judges all attempts now
   * @param lost is told the address of a node that a scout has proved unreachable
   */
  Scouts(
      CallContext context,
      CallSender sender,
      NodeSelector nodes,
      Runnable review,
      Consumer<String> lost) {
    this.context = context;
    this.sender = sender;
    this.nodes = nodes;
    this.review = review;
    this.lost = lost;
  }

  /** Repeats the call of a quiet attempt, unless its group has a scout or the call is unfit. */
  void consider(Attempt quiet) {
    long group = quiet.shard().groupNumber();
    ShardMap map = context.routes().map();
    if (map == null || latest.containsKey(group) || !isFit(quiet)) {
      return;
    }
    NodeInfo other = nodes.besides(map, quiet, turn++);
    if (other != null) {
      quiet.markScouted();
      latest.put(group, sender.scout(quiet, other));
    }
  }

  /**
   * Watches have no call to repeat, so another node is asked for the map. Its answer shows that the
   * silence is not that of the client's own link.
   */
  void consider(WatchStream quiet) {
    ShardMap map = context.routes().map();
    if (map == null || !quiet.mayScout()) {
      return;
    }
    String other = nodes.addressBesides(map, quiet.address(), turn++);
    long sent = context.now();
    if (other != null) {
      quiet.markScouted();
      context
          .loader()
          .probe(
              other,
              answered -> {
                if (answered
                    && !quiet.heardSince(sent)
                    && !context.streams().heardSince(quiet.node(), sent)) {
                  context.streams().markUnreachable(quiet.address());
                  lost.accept(quiet.address());
                }
              });
    }
  }

  /** A follower is quiet while it holds calls for an election, and a view would begin two runs. */
  private static boolean isFit(Attempt attempt) {
    Operation<?> operation = attempt.operation();
    return !attempt.hasEnded()
        && !attempt.wasScouted()
        && !attempt.isAtFollower()
        && !(operation instanceof OpenViewOperation && operation.wantedNode() != null)
        && !CallWindows.isLarge(operation)
        && !attempt.window().hasLargeReplies()
        && !attempt.window().isLimited();
  }

  /** Lets a group have its next scout once the last is back, or is overdue itself. */
  void tick(long now) {
    latest
        .values()
        .removeIf(scout -> {
          AttemptMonitor monitor = context.liveness();
          long pause =
              scout.isScout() ? monitor.doubtNanos(scout, now) : monitor.quietNanos(scout, now);
          return now - scout.sinceNanos() >= pause;
        });
  }

  /**
   * A scout was served, or has been told who leads.
   *
   * @param leader null if the reply does not show that
   */
  void found(Attempt scout, Attempt bypassed, @Nullable String leader) {
    if (leader != null && !leader.equals(bypassed.nodeId())) {
      context.routes().groupLedBy(scout.shard(), leader);
      context.loop().execute(review);
    }
    // A node that has only paused answers its own callers at about the same time.
    NodeStream stream = bypassed.stream();
    long sent = scout.sinceNanos();
    long grace = context.liveness().quietNanos(scout, context.now()) / 4;
    context.loop().schedule(() -> leaveUnlessHeard(stream, sent), grace);
  }

  private void leaveUnlessHeard(NodeStream stream, long sinceNanos) {
    NodeStreams streams = context.streams();
    if (streams.isUsable(stream.address()) && !streams.heardSince(stream, sinceNanos)) {
      streams.markUnreachable(stream.address());
      lost.accept(stream.address());
      review.run();
      // A probe may get through where the stream of calls does not.
      streams.resetIfSilentSince(
          stream.address(), context.now() - context.options().attemptNanos());
    }
  }
}
