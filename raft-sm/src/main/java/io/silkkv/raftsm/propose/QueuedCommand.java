package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.WaitEstimator;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A command in a {@link Throttle} or a {@link ProposalLane}, and who waits for it. Thread-safe. */
final class QueuedCommand {
  final RoutedCommand command;
  final byte[] encoded;
  final @Nullable Object sender;
  final long sinceNanos;
  final TimedOutcome future = new TimedOutcome();

  /** Null for a command that is logged in any case. */
  private final @Nullable Caller first;

  /** Of the attempts that share the command, the one that waits longest; null once dropped. */
  private final AtomicReference<@Nullable Caller> last;

  QueuedCommand(
      RoutedCommand command,
      byte[] encoded,
      @Nullable Object sender,
      @Nullable Caller caller,
      long sinceNanos) {
    this.command = command;
    this.encoded = encoded;
    this.sender = sender;
    this.first = caller;
    this.last = new AtomicReference<>(caller);
    this.sinceNanos = sinceNanos;
  }

  boolean finishes() {
    return command.command().finishes();
  }

  boolean lingers() {
    return command.command().lingers();
  }

  /** What frees locks or a session, moves a clock or keeps a history going is urgent. */
  Caller.WritePriority writePriority() {
    Command its = command.command();
    if (its.finishes() || its.isStamp() || its.watchMillis() > 0 || its.close() != null) {
      return Caller.WritePriority.URGENT;
    }
    return first == null ? Caller.WritePriority.ORDINARY : first.writePriority();
  }

  /** Whether any of its callers is still worth serving. */
  boolean hasTime(long nowNanos, WaitEstimator.@Nullable Forecast queue) {
    Caller known = last.get();
    return known == null || known.hasTime(nowNanos, queue);
  }

  @Nullable Caller caller() {
    return first;
  }

  /**
   * Lets a retry wait for this command. From then on, neither attempt can give up with a certain
   * outcome, since the command may be logged for the other.
   *
   * @return false if this command will never be logged
   */
  boolean share(@Nullable Caller retry) {
    if (first == null) {
      return true;
    }
    return first.claim()
        && last.updateAndGet(known ->
            known != null && retry != null && retry.deadlineNanos() - known.deadlineNanos() > 0
                ? retry
                : known)
            != null;
  }

  /** Whether it is to enter an entry now. If not, it never will. */
  boolean claim(WaitEstimator backlog, long nowNanos) {
    return first == null
        || (last.updateAndGet(known ->
            known != null && known.hasTime(nowNanos, backlog.forecast(0)) ? known : null)
                != null
            && first.claim());
  }

  /** For a caller whose giving up can no longer keep its command out of a log. */
  static void claimInAnyCase(@Nullable Caller caller) {
    if (caller != null) {
      boolean _ = caller.claim();
    }
  }
}
