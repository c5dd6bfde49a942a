package io.silkkv.ops.placement;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.status.PlacementText;
import io.silkkv.v1.PlacementReport;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code silkkv placement}: shows and steers automatic placement. */
@Command(
    name = "placement",
    description = "Shows and steers automatic splits, merges, moves and repairs.",
    mixinStandardHelpOptions = true)
public final class PlacementCommand implements Runnable {
  private static final int DEADLINE_SECONDS = 5;

  @Spec private @Nullable CommandSpec spec;

  private PlacementCommand() {}

  /** The command with its subcommands. */
  public static CommandLine commandLine(Console console) {
    return new CommandLine(new PlacementCommand())
        .addSubcommand(new Explain(console))
        .addSubcommand(new Pause(console))
        .addSubcommand(new Resume(console))
        .addSubcommand(new Release(console));
  }

  @Override
  public void run() {
    CommandLine group = Objects.requireNonNull(spec).commandLine();
    throw new ParameterException(
        group, "name a command: " + String.join(", ", group.getSubcommands().keySet()));
  }

  /** One call to the coordinator, and what to print after it. */
  private abstract static sealed class Call implements Callable<Integer> {
    private final Console console;

    @Mixin private ConnectionOptions cluster = new ConnectionOptions();

    Call(Console console) {
      this.console = console;
    }

    abstract String text(AdminClient admin) throws InvalidProtocolBufferException;

    @Override
    public final Integer call() throws InvalidProtocolBufferException {
      try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
        console.out().println(text(admin).stripTrailing());
        return ExitCode.OK;
      }
    }
  }

  /** Shows the coordinator's plan. */
  @Command(
      name = "explain",
      description = "Shows what is being moved and why, what stays as it is and why, and alarms.",
      mixinStandardHelpOptions = true)
  private static final class Explain extends Call {
    @Option(names = "--shards", description = "Also list the size and load of every shard.")
    private boolean shards;

    @Option(names = "--json", description = "Print one JSON document, with every shard.")
    private boolean json;

    Explain(Console console) {
      super(console);
    }

    @Override
    String text(AdminClient admin) throws InvalidProtocolBufferException {
      PlacementReport report = admin.placement();
      return json
          ? JsonFormat.printer()
              .preservingProtoFieldNames()
              .alwaysPrintFieldsWithNoPresence()
              .print(report)
          : PlacementText.of(report, shards);
    }
  }

  /** Pauses automatic placement. */
  @Command(
      name = "pause",
      description =
          "Begins no automatic split, merge, move or repair until 'resume'. Drains and commands go on.",
      mixinStandardHelpOptions = true)
  private static final class Pause extends Call {
    Pause(Console console) {
      super(console);
    }

    @Override
    String text(AdminClient admin) {
      admin.pausePlacement(true);
      return "paused; steps under way still end, and dead nodes are not replaced";
    }
  }

  /** Resumes automatic placement. */
  @Command(name = "resume", description = "Ends a pause.", mixinStandardHelpOptions = true)
  private static final class Resume extends Call {
    Resume(Console console) {
      super(console);
    }

    @Override
    String text(AdminClient admin) {
      admin.pausePlacement(false);
      return "resumed";
    }
  }

  /** Releases manual placements. */
  @Command(
      name = "release",
      description = "Lets the cluster move, regroup and merge shards that were placed by hand.",
      mixinStandardHelpOptions = true)
  private static final class Release extends Call {
    @Parameters(paramLabel = "SHARD", arity = "0..*", description = "Numbers of the shards.")
    private List<Long> shards = List.of();

    @Option(names = "--all", description = "All shards.")
    private boolean all;

    Release(Console console) {
      super(console);
    }

    @Override
    String text(AdminClient admin) {
      if (all != shards.isEmpty()) {
        throw new OpsException(ExitCode.BAD_INPUT, "name either shards or --all");
      }
      admin.releasePlacement(shards);
      return "released";
    }
  }
}
