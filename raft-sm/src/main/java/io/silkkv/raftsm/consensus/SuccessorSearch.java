package io.silkkv.raftsm.consensus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The search for a follower that would commit, during one stall of a leader. Followers get a
 * {@linkplain StallDetector.Log#takeoverCheck takeover check} one after the other, and ever more
 * rarely. One that has passed is the successor once the stall has lasted {@value
 * StallDetector#PAUSE_FACTOR} times as long as its check. On links that are equally slow, the
 * leader commits before that.
 *
 * <p>Times are milliseconds since the stall began. Not thread-safe.
 */
final class SuccessorSearch {
  /** Enough for a new connection between cold processes. */
  private static final long SHORTEST_LIMIT = 1_000;

  /** Of a takeover check, and of the pause before the next. */
  private static final long LONGEST = 5_000;

  /** A check counts as a multiple of this, since an acknowledgement may be just behind it. */
  private static final long GRAIN = 100;

  private record Check(String follower, long began, CompletableFuture<Optional<Duration>> took) {}

  private record Passed(String follower, long due) {}

  private final StallDetector.Log log;
  private @Nullable Check running;
  private @Nullable Passed passed;
  private long nextCheck;
  private long failures;

  SuccessorSearch(StallDetector.Log log) {
    this.log = log;
  }

  /**
   * Takes the next step; null while there is no successor.
   *
   * @param candidates the best first, at least one
   */
  @Nullable String successor(long now, List<String> candidates) {
    if (passed != null && now >= passed.due && candidates.contains(passed.follower)) {
      return passed.follower;
    }
    if (running != null && running.took.isDone()) {
      // It counts from the next tick on: an acknowledgement may be just behind this answer.
      end(running, now);
    } else if (running == null && now >= nextCheck) {
      String follower = candidates.get((int) (failures % candidates.size()));
      long limit = Math.min(LONGEST, Math.max(SHORTEST_LIMIT, now / StallDetector.PAUSE_FACTOR));
      running = new Check(follower, now, log.takeoverCheck(follower, Duration.ofMillis(limit)));
    }
    return null;
  }

  private void end(Check check, long now) {
    Optional<Duration> took = check.took.exceptionally(failure -> Optional.empty()).join();
    if (took.isPresent()) {
      // The round trip counts too, because it is long where all nodes lack CPU.
      long millis = Math.max(now - check.began, (took.get().toMillis() / GRAIN + 1) * GRAIN);
      passed = new Passed(check.follower, StallDetector.PAUSE_FACTOR * millis);
    } else {
      passed = null;
      failures++;
    }
    running = null;
    nextCheck = now + Math.min(LONGEST, now / 4);
  }
}
