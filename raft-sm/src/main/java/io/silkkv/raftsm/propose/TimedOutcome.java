package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.command.CommandResult;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future result of an accepted proposal, with the times of its log entry. Retries share it, so
 * its times may be before their own. Thread-safe.
 */
public final class TimedOutcome extends CompletableFuture<CommandResult> {
  /** Published by the completion. */
  private @Nullable EntryTimes times;

  /** Completes with the result of a command whose entry is applied. */
  public void applied(CommandResult result, EntryTimes times) {
    this.times = times;
    complete(result);
  }

  /** Those of the command's entry, once this is done; null when it failed. */
  public @Nullable EntryTimes times() {
    return times;
  }
}
