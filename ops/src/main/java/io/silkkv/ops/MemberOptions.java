package io.silkkv.ops;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What commands that change members share: the cluster, and waiting until it is so. */
final class MemberOptions {
  private static final int DEADLINE_SECONDS = 5;
  private static final long POLL_MILLIS = 300;

  @Mixin private Cluster cluster = new Cluster();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "How long to wait until the data has moved (default: 600); 0 returns as soon as the change"
              + " is decided.")
  private long waitSeconds = 600;

  AdminClient connect() {
    return cluster.admin(DEADLINE_SECONDS);
  }

  /**
   * Waits and says what it waits for whenever that changes.
   *
   * @param left what is left to be done; empty when all is done. Throws when it never will be
   */
  int await(Console console, AdminClient admin, Function<ClusterMap, String> left) {
    long deadline = console.nanoClock().getAsLong() + Duration.ofSeconds(waitSeconds).toNanos();
    String shown = "";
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
                + ". See 'silkkv status'; 'silkkv shard cancel SHARD' withdraws a change of replicas");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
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
