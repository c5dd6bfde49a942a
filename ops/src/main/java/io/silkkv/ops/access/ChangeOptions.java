package io.silkkv.ops.access;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.ChangeRulesRequest;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options of every command that changes users, roles or tokens. While nothing enforces them, its
 * success would pass for a protection that is not there. Without TLS nobody can call as a user, so
 * there a change is plainly a preparation.
 */
final class ChangeOptions {
  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(
      names = "--prepare",
      description = "Make the change although access control is off, for a later 'auth enable'.")
  private boolean prepare;

  <R> R ask(Console console, Function<AccessClient, R> change) {
    return AccessCalls.ask(
        cluster,
        access -> {
          if (!prepare && !access.rules().getEnabled()) {
            if (cluster.credentials().tls().isPresent()) {
              throw new OpsException(
                  ExitCode.BAD_INPUT,
                  "access control is off, so this change would keep nobody out, and was not made; run"
                      + " 'silkkv auth enable' first, or add --prepare to make it for later");
            }
            console.report(
                "this keeps nobody out until the cluster has TLS and 'silkkv auth enable' has run");
          }
          return change.apply(access);
        });
  }

  /** Makes a change, and prints {@code done}. */
  void change(Console console, ChangeRulesRequest.Builder change, String done) {
    AccessCalls.report(console, ask(console, access -> access.change(change)), done);
  }
}
