package io.silkkv.ops.why;

import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.status.ClusterStatus;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.WhyReport;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code silkkv why}: explains why calls were slow. */
@Command(
    name = "why",
    description =
        "Lists outages and the periods in which calls were slow, each with its cause, the nodes, and"
            + " the statistics that show it. Nodes keep at least a day.",
    mixinStandardHelpOptions = true)
public final class WhyCommand implements Callable<Integer> {
  private final Console console;
  private final Clock clock;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private RecordingOptions past = new RecordingOptions();

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description =
          "Also write a zip file for a bug report, with the recordings, status and settings of all"
              + " nodes. It has no values, no secrets and no whole keys, and settings only for an admin.")
  private @Nullable Path bundle;

  public WhyCommand(Console console, Clock clock) {
    this.console = console;
    this.clock = clock;
  }

  @Override
  public Integer call() {
    TimeRange range = past.range(clock);
    try (AdminClient admin = cluster.admin(RecordingOptions.DEADLINE_SECONDS)) {
      ShardMap map = admin.map().shards();
      Inquiry inquiry = RecordingOptions.inquiry(admin, map, clock);
      WhyReport report = inquiry.why(range.fromMillis(), range.toMillis());
      RecordingOptions.requireAnAnswer(inquiry, map, console);
      Instant moment = range.moment();
      if (moment != null) {
        report = nearestFirst(report, moment.toEpochMilli());
      }
      if (bundle != null) {
        Bundle.write(
            bundle,
            range,
            map,
            new ClusterStatus(map, admin.statuses(map)),
            RecordingOptions.recordings(admin, map, clock),
            clock);
        console.report(
            "wrote "
                + bundle
                + "; it names addresses, users and the prefixes of keys, so look at it before you share it");
      }
      console
          .out()
          .print(
              past.json() ? WhyJson.report(report) : new WhyText(clock.getZone()).report(report));
    }
    return ExitCode.OK;
  }

  private static WhyReport nearestFirst(WhyReport report, long millis) {
    List<SlowPeriod> periods =
        report.getPeriodsList().stream()
            .sorted(
                Comparator.comparingLong(
                    each -> Math.max(each.getFromMillis() - millis, millis - each.getToMillis())))
            .toList();
    return report.toBuilder().clearPeriods().addAllPeriods(periods).build();
  }
}
