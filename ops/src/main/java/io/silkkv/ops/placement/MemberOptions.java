package io.silkkv.ops.placement;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.status.ChangeWaits;
import io.silkkv.ops.status.ClusterStatus;
import io.silkkv.ops.status.PlacementText;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What commands that change members share: the cluster, and waiting until it is so. */
final class MemberOptions {
  private static final int DEADLINE_SECONDS = 5;
  private static final long POLL_MILLIS = 300;

  /** The reason for a wait takes the status of all nodes, and most changes end before. */
  private static final long REASON_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long USUAL_WAIT_SECONDS = 600;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = Units.LongSeconds.class,
      description =
          "How long to wait until the data has moved (default: 600); 0 returns as soon as the change"
              + " is decided.")
  private long waitSeconds = USUAL_WAIT_SECONDS;

  AdminClient connect() {
    return cluster.admin(DEADLINE_SECONDS);
  }

  /** Asks for a change, and again for as long as a step of the cluster's own is in its way. */
  <T> T decide(Console console, Supplier<T> change) {
    // Even who does not wait for the result waits for the decision.
    long seconds = waitSeconds == 0 ? USUAL_WAIT_SECONDS : waitSeconds;
    long deadline = console.nanoClock().getAsLong() + Duration.ofSeconds(seconds).toNanos();
    String shown = "";
    while (true) {
      try {
        return change.get();
      } catch (OpsException e) {
        if (!(e.getCause() instanceof StatusRuntimeException refusal)
            || !FailedCalls.asksForRetry(KvErrors.fromStatus(refusal))) {
          throw e;
        }
        String obstacle = String.valueOf(e.getMessage());
        if (console.nanoClock().getAsLong() > deadline) {
          throw new OpsException(
              ExitCode.UNAVAILABLE, "not begun after " + seconds + " s: " + obstacle, e);
        }
        if (!obstacle.equals(shown)) {
          console.err().println("waiting: " + obstacle);
          shown = obstacle;
        }
      }
    }
  }

  /** As {@link #decide(Console, Supplier)}, for a change without an answer. */
  void decide(Console console, Runnable change) {
    boolean _ =
        decide(
            console,
            () -> {
              change.run();
              return true;
            });
  }

  /**
   * Waits and says what it waits for whenever that changes.
   *
   * @param concerned the shards that the change is about
   * @param left what is left to be done; empty when all is done. Throws when it never will be
   */
  int await(
      Console console,
      AdminClient admin,
      Predicate<Shard> concerned,
      Function<ClusterMap, String> left) {
    long deadline = console.nanoClock().getAsLong() + Duration.ofSeconds(waitSeconds).toNanos();
    long nextReason = console.nanoClock().getAsLong() + REASON_NANOS;
    String shown = "";
    String shownReason = "";
    while (true) {
      String now = leftNow(admin, left);
      if (now.isEmpty()) {
        console.out().println("done");
        return ExitCode.OK;
      }
      if (!now.equals(shown)) {
        console.err().println(now);
        shown = now;
      }
      if (waitSeconds == 0) {
        console.out().println("decided; 'silkkv shard list' shows how far it is");
        return ExitCode.OK;
      }
      if (console.nanoClock().getAsLong() > deadline) {
        throw new OpsException(
            ExitCode.UNAVAILABLE,
            "not done after "
                + waitSeconds
                + " s, it goes on: "
                + now
                + reason(admin, concerned).map(why -> "; " + why).orElse("")
                + ". See 'silkkv status'; 'silkkv shard cancel SHARD' withdraws a change of replicas");
      }
      if (console.nanoClock().getAsLong() > nextReason) {
        String reason = reason(admin, concerned).orElse(shownReason);
        if (!reason.equals(shownReason)) {
          console.err().println(reason);
          shownReason = reason;
        }
        nextReason = console.nanoClock().getAsLong() + REASON_NANOS;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  /** Where no shard is changing, the planner has not begun the next step of a drain. */
  private static Optional<String> reason(AdminClient admin, Predicate<Shard> concerned) {
    try {
      ShardMap map = admin.map().shards();
      ClusterStatus status = new ClusterStatus(map, admin.statuses(map));
      return new ChangeWaits(status)
          .ofAny(concerned)
          .or(() ->
              status
                  .coordinator()
                  .flatMap(admin::placementAt)
                  .map(PlacementText::attention)
                  .filter(notes -> !notes.isEmpty())
                  .map(notes -> "the planner: " + notes.get(0)))
          .map(what -> "it waits for " + what);
    } catch (OpsException noNodeAnswers) {
      return Optional.empty();
    }
  }

  /** A node that does not answer now may do so soon. */
  private static String leftNow(AdminClient admin, Function<ClusterMap, String> left) {
    ClusterMap map;
    try {
      map = admin.map();
    } catch (OpsException e) {
      return "no node that knows of the change answers now";
    }
    return left.apply(map);
  }
}
