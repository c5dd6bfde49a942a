package io.silkkv.node.cluster.view;

import io.silkkv.v1.DelayReport;
import io.silkkv.v1.NodeStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The probes of another node's client port, where calls are forwarded. The pulse runs on the Raft
 * port, and says nothing about that one. A probe goes out every two seconds, and in each round
 * while the port is silent or slow.
 *
 * <p>It also stands in for a pulse that brings no report, because the Raft port is cut or the node
 * runs release 0.6.0. Each round then fetches the node's delays and its status.
 *
 * <p>It gives the view's one verdict of {@linkplain #isSilent silence}, which all readers share.
 *
 * <p>Time is counted in rounds, so a pause of this process is no silence. Confined to the thread of
 * the {@link ClusterView}.
 */
final class ClientPort {
  /** How much depends on a port, and so how often it is probed while it works. */
  enum Need {
    /** Another node misses its answers. */
    DOUBTED(1),
    USED(4),
    UNUSED(20);

    private final int roundsPerProbe;

    Need(int roundsPerProbe) {
      this.roundsPerProbe = roundsPerProbe;
    }
  }

  /** A node that is not heard in so many rounds in a row is silent. Less may be a pause. */
  private static final int SILENT_ROUNDS = 6;

  /** A port is slow when a probe takes so much longer than the pulse. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The calls to the node. Their deadlines bound how many are under way.
   *
   * @param status always completes; empty unless the node itself has answered
   */
  record Calls(
      Supplier<CompletableFuture<DelayReport>> delays,
      Supplier<CompletableFuture<Optional<NodeStatus>>> status) {}

  private final Calls calls;
  private final Executor thread;
  private final LongSupplier nanoTime;
  private final Runnable whenChanged;

  /** What the pulse had in the last round. */
  private @Nullable Heard pulse;

  /** The answer since the last round. */
  private @Nullable Heard answer;

  /** Null while the pulse brings reports. */
  private @Nullable NodeStatus status;

  private boolean askingForStatus;

  /** False at first, and after a probe has failed. */
  private boolean works;

  private boolean slow;
  private long answers;
  private int rounds;
  private int roundsSinceAnswer;

  /** Rounds in a row without its delays or without its status, up to the limit. */
  private int unheardRounds;

  /** The probes since the last answer. */
  private int unanswered;

  /**
   * @param turn spreads the probes of several nodes over the rounds
   * @param whenChanged runs when the port begins or ceases to answer, and after each status
   */
  ClientPort(Calls calls, int turn, Executor thread, LongSupplier nanoTime, Runnable whenChanged) {
    this.calls = calls;
    this.rounds = turn;
    this.thread = thread;
    this.nanoTime = nanoTime;
    this.whenChanged = whenChanged;
  }

  /**
   * Ends a round, and begins the next.
   *
   * @param byPulse null unless the pulse brings reports
   * @return null if the node has not been heard in this round
   */
  @Nullable Heard round(@Nullable Heard byPulse, Need need) {
    boolean doubted = byPulse == null || slow || unanswered > 0 || !works;
    Heard heard = doubted ? answer : byPulse;
    answer = null;
    pulse = byPulse;
    roundsSinceAnswer++;
    if (byPulse != null) {
      status = null;
    }
    boolean whole = heard != null && (byPulse != null || status != null);
    unheardRounds = whole ? 0 : Math.min(unheardRounds + 1, SILENT_ROUNDS);
    rounds = (rounds + 1) % Need.UNUSED.roundsPerProbe;
    if (doubted || rounds % need.roundsPerProbe == 0) {
      probe();
    }
    return heard;
  }

  private void probe() {
    long sentAt = nanoTime.getAsLong();
    long answersBefore = answers;
    unanswered++;
    var _ =
        calls
            .delays()
            .get()
            .whenCompleteAsync(
                (delays, failure) -> {
                  if (failure == null) {
                    answered(new Heard(delays, nanoTime.getAsLong() - sentAt));
                  } else if (answers == answersBefore && works) {
                    works = false;
                    status = null;
                    whenChanged.run();
                  }
                },
                thread);
  }

  private void answered(Heard heard) {
    boolean news = !answers();
    answer = heard;
    answers++;
    works = true;
    unanswered = 0;
    roundsSinceAnswer = 0;
    slow = pulse != null && heard.roundTripNanos() - pulse.roundTripNanos() > SLOW_NANOS;
    if (pulse != null) {
      unheardRounds = 0;
    } else if (!askingForStatus) {
      askingForStatus = true;
      var _ = calls.status().get().thenAcceptAsync(this::take, thread);
    }
    if (news) {
      whenChanged.run();
    }
  }

  private void take(Optional<NodeStatus> said) {
    askingForStatus = false;
    status = said.orElse(null);
    if (status != null) {
      unheardRounds = 0;
    }
    whenChanged.run();
  }

  boolean answers() {
    return works && !isSilent();
  }

  /** Whether the node has not been heard for three seconds. A pulse alone does not count. */
  boolean isSilent() {
    return unheardRounds == SILENT_ROUNDS;
  }

  /** Whether a probe of an earlier round has no answer. */
  boolean owes() {
    return !works || unanswered > 1;
  }

  int roundsSinceAnswer() {
    return roundsSinceAnswer;
  }

  /** What the node has said instead of a report. */
  @Nullable NodeStatus status() {
    return status;
  }
}
