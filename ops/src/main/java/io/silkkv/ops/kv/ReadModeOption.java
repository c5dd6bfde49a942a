package io.silkkv.ops.kv;

import io.silkkv.client.KvClient;
import io.silkkv.client.ReadMode;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** How fresh reads of a command are. */
final class ReadModeOption {
  private static final String STALE = "stale:";

  @Option(
      names = "--read",
      paramLabel = "MODE",
      defaultValue = "leader",
      description = {
        "Who answers: leader (default), any-replica (as fresh, but any replica), or stale:AGE",
        "(any replica that is at most so old), e.g. stale:500ms or stale:10s."
      })
  private String mode = "leader";

  /** The client with such reads. */
  KvClient of(KvClient client) {
    return client.reading(parse(mode));
  }

  private static ReadMode parse(String mode) {
    String age = mode.startsWith(STALE) ? mode.substring(STALE.length()) : "";
    OptionalLong millis = Units.duration(age, TimeUnit.MILLISECONDS);
    if (millis.isPresent()) {
      try {
        return ReadMode.stale(Duration.ofMillis(millis.getAsLong()));
      } catch (IllegalArgumentException e) {
        throw new OpsException(ExitCode.BAD_INPUT, "--read " + mode + ": " + e.getMessage(), e);
      }
    }
    return switch (mode) {
      case "leader" -> ReadMode.LEADER;
      case "any-replica" -> ReadMode.ANY_REPLICA;
      default ->
          throw new OpsException(
              ExitCode.BAD_INPUT,
              "--read must be leader, any-replica or stale:AGE (stale:500ms, stale:10s) but is "
                  + mode);
    };
  }
}
