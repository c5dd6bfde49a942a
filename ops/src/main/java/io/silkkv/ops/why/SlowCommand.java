package io.silkkv.ops.why;

import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.WhyReport;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code silkkv slow}: lists the slow calls that the nodes have recorded. */
@Command(
    name = "slow",
    description =
        "Lists the slowest calls of all nodes, oldest first, with the stage in which each waited"
            + " most.",
    mixinStandardHelpOptions = true)
public final class SlowCommand implements Callable<Integer> {
  private static final int MAX_CALLS = 2_000;

  private final Console console;
  private final Clock clock;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private RecordingOptions past = new RecordingOptions();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of calls (default: 50, at most 2000).")
  private int limit = 50;

  public SlowCommand(Console console, Clock clock) {
    this.console = console;
    this.clock = clock;
  }

  @Override
  public Integer call() {
    TimeRange range = past.range(clock);
    if (limit < 1 || limit > MAX_CALLS) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--limit is " + limit + ", but must be from 1 to " + MAX_CALLS);
    }
    try (AdminClient admin = cluster.admin(RecordingOptions.DEADLINE_SECONDS)) {
      ShardMap map = admin.map().shards();
      Inquiry inquiry = RecordingOptions.inquiry(admin, map, clock);
      List<SlowCallLine> calls = inquiry.slowest(range.fromMillis(), range.toMillis(), limit);
      RecordingOptions.requireAnAnswer(inquiry, map, console);
      WhyReport coverage = inquiry.coverage(range.fromMillis(), range.toMillis());
      if (past.json()) {
        console.out().print(WhyJson.calls(range, calls, coverage, inquiry.notes()));
      } else {
        WhyText text = new WhyText(clock.getZone());
        console.out().print(text.calls(calls));
        text.missing(coverage).forEach(console::report);
        inquiry.notes().forEach(console::report);
      }
    }
    return ExitCode.OK;
  }
}
