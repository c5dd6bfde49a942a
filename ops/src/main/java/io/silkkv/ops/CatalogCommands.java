package io.silkkv.ops;

import io.silkkv.ops.backup.catalog.Catalog;
import io.silkkv.ops.backup.catalog.History;
import io.silkkv.ops.backup.catalog.Pruning;
import io.silkkv.ops.backup.catalog.Retention;
import io.silkkv.ops.backup.catalog.Verification;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.base.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The subcommands of {@code backup}. None needs a cluster. */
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
      description = "Lists the backups, oldest first.",
      mixinStandardHelpOptions = true)
  private static final class ListBackups implements Callable<Integer> {
    private final Console console;
    @Mixin private Destination destination = new Destination();

    ListBackups(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      try (Catalog catalog = destination.open(console)) {
        var unused = catalog.select(List.of());
        History history = catalog.history();
        Table table = new Table("BACKUP", "TAKEN", "CLUSTER", "SHARDS", "SIZE", "FOUNDING");
        for (Catalog.Summary backup : history.backups()) {
          table.row(
              backup.id(),
              backup.taken().truncatedTo(ChronoUnit.SECONDS),
              backup.clusterId(),
              backup.shards(),
              ByteSize.rounded(backup.bytes()),
              backup.foundingId().substring(0, Math.min(8, backup.foundingId().length())));
        }
        console.out().print(table);
        history.backups().stream()
            .filter(history::isFuture)
            .findFirst()
            .ifPresent(
                it ->
                    console.report(
                        "backup " + it.id() + " is dated in the future; check the clocks"));
        history.doubt().ifPresent(console::report);
        history.unreadable().values().forEach(console::report);
        return history.unreadable().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
      }
    }
  }

  @Command(
      name = "verify",
      description = "Reads every byte of the backups, and names damaged and missing files.",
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
      try (Catalog catalog = destination.open(console)) {
        Verification verification = new Verification(catalog, read::addAndGet);
        for (String id : catalog.select(named)) {
          List<String> problems;
          ProgressLine line =
              new ProgressLine(console, () -> "checked " + ByteSize.rounded(read.get()));
          try (line) {
            problems = verification.problems(id);
          }
          console.out().println(id + (problems.isEmpty() ? " ok" : " DAMAGED"));
          problems.forEach(problem -> console.out().println("  " + ByteText.printable(problem)));
          intact &= problems.isEmpty();
        }
      }
      if (!intact) {
        console.report("new backups would reuse damaged files: move them away, then take a backup");
      }
      return intact ? ExitCode.OK : ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "prune",
      description = "Deletes old backups, and the files that no other backup needs.",
      mixinStandardHelpOptions = true)
  private static final class Prune implements Callable<Integer> {
    /** Who writes 6m may mean months, and would lose all backups but the newest. */
    private static final Pattern MAYBE_MONTHS = Pattern.compile("(?i)[^a-z]*m\\s*");

    /** Older than any backup, and within what a date can hold. */
    private static final long LONGEST_AGE_SECONDS = TimeUnit.DAYS.toSeconds(10_000_000);

    private final Console console;
    @Mixin private Destination destination = new Destination();

    @Option(
        names = "--keep",
        paramLabel = "N|AGE",
        description =
            "Keep each cluster's newest N, or its newest and all younger than AGE (12h, 30d, 8w)."
                + " Given twice, keep what either keeps.")
    private List<String> keep = new ArrayList<>();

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
      Retention retention = retention();
      try (Catalog catalog = destination.open(console)) {
        var unused = catalog.select(named);
        List<String> doomed = new ArrayList<>(new TreeSet<>(named));
        if (!keep.isEmpty()) {
          doomed.addAll(retention.expired(catalog, named, console::report));
        }
        Pruning pruning = new Pruning(catalog, doomed);
        Optional<Pruning.Garbage> freed = dryRun ? Optional.of(pruning.plan()) : pruning.run();
        String verb = dryRun ? "would delete " : "deleted ";
        doomed.forEach(id -> console.out().println(verb + "backup " + id));
        freed.ifPresentOrElse(
            it ->
                console
                    .out()
                    .println(verb + it.files() + " files, " + ByteSize.rounded(it.bytes())),
            () ->
                console.report(
                    "a backup is running or was just killed; a later prune frees the space"));
        return ExitCode.OK;
      }
    }

    private Retention retention() {
      int last = 1;
      long seconds = 0;
      for (String rule : keep) {
        OptionalLong age =
            MAYBE_MONTHS.matcher(rule).matches()
                ? OptionalLong.empty()
                : Units.duration(rule, TimeUnit.SECONDS);
        if (age.isPresent()) {
          seconds = Math.max(seconds, Math.min(age.getAsLong(), LONGEST_AGE_SECONDS));
        } else if (rule.matches("[1-9][0-9]{0,8}")) {
          last = Math.max(last, Integer.parseInt(rule));
        } else {
          throw new OpsException(
              ExitCode.BAD_INPUT,
              "--keep '" + rule + "' must be a count from 1, or an age such as 12h, 30d or 8w");
        }
      }
      return new Retention(last, Duration.ofSeconds(seconds));
    }
  }
}
