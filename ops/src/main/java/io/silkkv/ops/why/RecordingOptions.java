package io.silkkv.ops.why;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.silkkv.node.observe.diagnosis.ClusterMembers;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.RecordingClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of the commands that read the nodes' recordings. */
final class RecordingOptions {
  /** A node may read a day's files for one call. */
  static final int DEADLINE_SECONDS = 10;

  @Option(
      names = "--last",
      paramLabel = "DURATION",
      description = "The time up to now, such as 15m or 2d (default: 1h).")
  private @Nullable String last;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "The time around a moment: 14:07, 'yesterday 14:07', '10m ago', ISO 8601 or Unix time;"
              + " or a day, or a range such as 14:00-14:30. Local time unless it names a zone.")
  private @Nullable String at;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "The start of a range; a time as for --at.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "The end of that range (default: now).")
  private @Nullable String to;

  @Option(names = "--json", description = "Print one JSON document.")
  private boolean json;

  TimeRange range(Clock clock) {
    if (Stream.of(last, at, from).filter(Objects::nonNull).count() > 1) {
      throw new OpsException(ExitCode.BAD_INPUT, "give only one of --last, --at and --from");
    }
    if (from != null) {
      return TimeRange.between(from, Objects.requireNonNullElse(to, "now"), clock);
    }
    if (to != null) {
      throw new OpsException(ExitCode.BAD_INPUT, "--to needs --from, the start of the range");
    }
    return at == null
        ? TimeRange.last(Objects.requireNonNullElse(last, "1h"), clock)
        : TimeRange.at(at, clock);
  }

  boolean json() {
    return json;
  }

  static Inquiry inquiry(AdminClient admin, ShardMap map, Clock clock) {
    return new Inquiry(ClusterMembers.of(map), recordings(admin, map, clock), clock, true);
  }

  static Inquiry.Source recordings(AdminClient admin, ShardMap map, Clock clock) {
    Map<String, Channel> channels = new HashMap<>();
    map.nodes().forEach(node -> channels.put(node.nodeId(), admin.channel(node)));
    return new RecordingClient(
        node -> Objects.requireNonNull(channels.get(node)), admin.deadline(), clock);
  }

  /** An answer from some nodes is worth having, and says which are missing. */
  static void requireAnAnswer(Inquiry inquiry, ShardMap map, Console console) {
    for (Throwable failure : inquiry.failures().values()) {
      if (failure instanceof StatusRuntimeException call && FailedCalls.lacksRelay(call)) {
        console.report(FailedCalls.describe(call));
      }
    }
    if (inquiry.failures().size() < map.nodes().size()) {
      return;
    }
    for (Throwable failure : inquiry.failures().values()) {
      if (failure instanceof StatusRuntimeException refusal) {
        AuthFailures.check(refusal);
      }
    }
    throw new OpsException(ExitCode.UNAVAILABLE, String.join("; ", inquiry.notes()));
  }
}
