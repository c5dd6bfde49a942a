package io.silkkv.ops.access;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.v1.ChangeRulesRequest;
import java.util.List;
import java.util.function.Function;

/** The calls and output that the commands for users, roles and tokens share. */
final class AccessCalls {
  private static final int DEADLINE_SECONDS = 10;

  private AccessCalls() {}

  static <R> R ask(ConnectionOptions cluster, Function<AccessClient, R> call) {
    try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      return call.apply(new AccessClient(admin));
    }
  }

  /** Makes a change, and prints {@code done}. */
  static void change(
      Console console, ConnectionOptions cluster, ChangeRulesRequest.Builder change, String done) {
    report(console, ask(cluster, access -> access.change(change)), done);
  }

  static void report(Console console, List<String> unreached, String done) {
    console.out().println(done);
    for (String node : unreached) {
      console.report("node " + node + " did not confirm; it follows when it reaches the others");
    }
  }
}
