package io.silkkv.ops.backup;

import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupHistory;
import io.silkkv.ops.backup.catalog.Timeline;
import io.silkkv.ops.backup.catalog.TimelineSpan;
import io.silkkv.ops.backup.catalog.Verification;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.ProgressLine;
import io.silkkv.ops.base.Table;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The subcommands of {@code backup} that look after a destination. None needs a cluster. */
final class CatalogCommands {
  private CatalogCommands() {}

  static CommandLine addTo(CommandLine backup, Console console) {
    return backup
        .addSubcommand(new ListBackups(console))
        .addSubcommand(new Verify(console))
        .addSubcommand(new Prune(console));
  }

  @Command(
      name = "list",
      description = "Lists the backups, oldest first, and the restorable times with their gaps.",
      mixinStandardHelpOptions = true)
  private static final class ListBackups implements Callable<Integer> {
    private final Console console;
    @Mixin private Destination destination = new Destination();

    ListBackups(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (BackupCatalog catalog = destination.open(console)) {
        var _ = catalog.select(List.of());
        BackupHistory history = catalog.history();
        Table table = new Table("BACKUP", "TAKEN", "CLUSTER", "SHARDS", "SIZE", "FOUNDING");
        for (BackupCatalog.Summary backup : history.backups()) {
          table.row(
              backup.id(),
              backup.taken().truncatedTo(ChronoUnit.SECONDS),
              backup.clusterId(),
              backup.shards(),
              ByteSize.rounded(backup.bytes()),
              brief(backup.incarnationId()));
        }
        console.out().print(table);
        printTimes(new Timeline(catalog, history, catalog.archive().points()).spans());
        history.backups().stream()
            .filter(history::isFuture)
            .findFirst()
            .ifPresent(it ->
                console.report("backup " + it.id() + " is dated in the future; check the clocks"));
        history.doubt().ifPresent(console::report);
        history.unreadable().values().forEach(console::report);
        return history.unreadable().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
      }
    }

    private void printTimes(List<TimelineSpan> spans) {
      if (spans.isEmpty()) {
        return;
      }
      Table table = new Table("TIMES", "FROM", "TO", "POINTS", "FOUNDING");
      for (TimelineSpan span : spans) {
        table.row(
            span.kind().name().toLowerCase(Locale.ROOT),
            span.from(),
            span.to(),
            span.points(),
            brief(span.incarnationId()));
      }
      console.out().print("\n" + table);
      if (spans.stream().anyMatch(span -> span.kind() == TimelineSpan.Kind.DAMAGED)) {
        console.report(
            "some restore points lack intact objects; 'silkkv backup verify' names them");
      }
    }

    private static String brief(String incarnationId) {
      return incarnationId.substring(0, Math.min(8, incarnationId.length()));
    }
  }

  @Command(
      name = "verify",
      description =
          "Reads every byte of the backups and their restore points, and names damaged and missing files.",
      mixinStandardHelpOptions = true)
  private static final class Verify implements Callable<Integer> {
    private final Console console;
    @Mixin private Destination destination = new Destination();

    @Option(
        names = "--backup",
        paramLabel = "ID",
        description = "Verify only this backup; may be repeated.")
    private List<String> named = new ArrayList<>();

    Verify(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      AtomicLong read = new AtomicLong();
      boolean intact = true;
      try (BackupCatalog catalog = destination.open(console)) {
        Verification verification = new Verification(catalog, read::addAndGet);
        Set<String> told = new HashSet<>();
        Consumer<String> once =
            notice -> {
              if (told.add(notice)) {
                console.clearLine();
                console.report(notice);
              }
            };
        for (String id : named.isEmpty() ? verification.ids() : catalog.select(named)) {
          Optional<List<String>> found;
          ProgressLine line =
              new ProgressLine(console, () -> "checked " + ByteSize.rounded(read.get()));
          try (line) {
            found = verification.problemsUnlessPruned(id, once);
          }
          List<String> problems = found.orElse(List.of());
          console
              .out()
              .println(
                  id
                      + (found.isEmpty()
                          ? " was pruned meanwhile"
                          : problems.isEmpty() ? " ok" : " DAMAGED"));
          problems.forEach(problem -> console.out().println("  " + ByteText.printable(problem)));
          intact &= problems.isEmpty();
        }
      }
      if (!intact) {
        console.report(
            "take a new backup: it replaces the damaged files that the cluster still has");
      }
      return intact ? ExitCode.OK : ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "prune",
      description =
          "Deletes old backups with their restore points, and the files that no other backup needs.",
      mixinStandardHelpOptions = true)
  private static final class Prune implements Callable<Integer> {

    private final Console console;
    @Mixin private Destination destination = new Destination();

    @Mixin private KeepOptions keep = new KeepOptions();

    @Option(
        names = "--backup",
        paramLabel = "ID",
        description = "Delete this backup; may be repeated.")
    private List<String> named = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    private boolean dryRun;

    Prune(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      if (keep.isEmpty() && named.isEmpty()) {
        throw new OpsException(ExitCode.BAD_INPUT, "give --keep N, --keep AGE or --backup ID");
      }
      keep.check();
      try (BackupCatalog catalog = destination.open(console)) {
        keep.prune(catalog, named, dryRun, console);
        return ExitCode.OK;
      }
    }
  }
}
