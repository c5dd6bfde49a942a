package io.silkkv.resp;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The statistics of {@code INFO} at one moment. One that the gateway does not know is left out. */
final class Info {
  /** Each begins with its title. */
  private final List<List<String>> sections;

  private Info(List<List<String>> sections) {
    this.sections = sections;
  }

  /** Whether the reply has statistics of the {@link DatabaseCounts}. */
  static boolean countsKeys(Args args) {
    return includes(ServerCommands.asked(args, 1), "keyspace");
  }

  static Info of(Session session) {
    GatewayContext shared = session.shared();
    DatabaseCounts.Result census =
        session.isAdmitted() ? session.keyspace().census().result() : null;
    Duration uptime = Duration.ofNanos(shared.nanos() - shared.startNanos());
    long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    return new Info(
        List.of(
            List.of(
                "Server",
                "redis_version:" + ServerCommands.REDIS_VERSION,
                "server_name:silkkv",
                "redis_mode:standalone",
                "process_id:" + ProcessHandle.current().pid(),
                "uptime_in_seconds:" + uptime.toSeconds(),
                "uptime_in_days:" + uptime.toDays()),
            List.of(
                "Clients",
                "connected_clients:" + shared.metrics().connections(),
                "maxclients:" + shared.settings().maxConnections(),
                "blocked_clients:0"),
            List.of(
                "Memory",
                "used_memory:" + heap,
                String.format(Locale.ROOT, "used_memory_human:%.2fM", heap / 1024.0 / 1024),
                "maxmemory:0",
                "maxmemory_policy:noeviction"),
            List.of("Persistence", "loading:0"),
            stats(shared, census),
            List.of("Replication", "role:master", "connected_slaves:0"),
            commandStats(shared.metrics()),
            List.of("Cluster", "cluster_enabled:0"),
            keyspace(census)));
  }

  Reply reply(Args args) {
    List<String> asked = ServerCommands.asked(args, 1);
    return Reply.verbatim(
        sections.stream()
            .filter(lines -> includes(asked, lines.get(0).toLowerCase(Locale.ROOT)))
            .map(lines -> "# " + String.join("\r\n", lines) + "\r\n")
            .collect(Collectors.joining("\r\n")));
  }

  private static boolean includes(List<String> asked, String section) {
    return Stream.of(section, "all", "everything").anyMatch(asked::contains)
        || ((asked.isEmpty() || asked.contains("default")) && !section.equals("commandstats"));
  }

  private static List<String> stats(GatewayContext shared, DatabaseCounts.@Nullable Result census) {
    RespMetrics.Totals totals = shared.metrics().totals;
    Collection<RespMetrics.Calls> calls = shared.metrics().calls().values();
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Stats",
                "total_connections_received:" + totals.accepted,
                "total_commands_processed:" + calls.stream().mapToLong(each -> each.count).sum(),
                "total_net_input_bytes:" + totals.inputBytes,
                "total_net_output_bytes:" + totals.outputBytes,
                "rejected_connections:" + totals.rejected,
                "evicted_keys:0",
                "total_error_replies:" + calls.stream().mapToLong(each -> each.failed).sum(),
                "unsupported_commands:" + totals.unsupported));
    if (census != null) {
      long age = TimeUnit.NANOSECONDS.toSeconds(shared.nanos() - census.startNanos());
      lines.add("keyspace_age_seconds:" + age);
    }
    return lines;
  }

  private static List<String> commandStats(RespMetrics metrics) {
    List<String> lines = new ArrayList<>(List.of("Commandstats"));
    new TreeMap<>(metrics.calls())
        .forEach((name, calls) ->
            lines.add(
                String.format(
                    Locale.ROOT,
                    "cmdstat_%s:calls=%d,usec=%d,usec_per_call=%.2f",
                    name,
                    calls.count,
                    calls.micros,
                    (double) calls.micros / calls.count)));
    return lines;
  }

  private static List<String> keyspace(DatabaseCounts.@Nullable Result census) {
    List<String> lines = new ArrayList<>(List.of("Keyspace"));
    if (census != null) {
      census
          .databases()
          .forEach((number, count) ->
              lines.add(
                  String.format(
                      Locale.ROOT,
                      "db%d:keys=%d,expires=%d,avg_ttl=%d",
                      number,
                      count.keys,
                      count.expiring,
                      count.ttlMillis / Math.max(1, count.expiring))));
    }
    return lines;
  }
}
