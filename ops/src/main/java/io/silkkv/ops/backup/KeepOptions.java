package io.silkkv.ops.backup;

import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.Pruning;
import io.silkkv.ops.backup.catalog.Retention;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The retention options, and the pruning that they ask for. */
final class KeepOptions {
  /** Who writes 6m may mean months, and would lose all backups but the newest. */
  private static final Pattern MAYBE_MONTHS = Pattern.compile("(?i)[^a-z]*m\\s*");

  /** Older than any backup, and within what a date can hold. */
  private static final long MAX_AGE_SECONDS = TimeUnit.DAYS.toSeconds(10_000_000);

  @Option(
      names = "--keep",
      paramLabel = "N|AGE",
      description =
          "Keep each cluster's newest N, or its newest and all younger than AGE (12h, 30d, 8w)."
              + " Given twice, keep what either keeps.")
  private List<String> keep = new ArrayList<>();

  boolean isEmpty() {
    return keep.isEmpty();
  }

  /** Refuses a malformed rule. */
  void check() {
    var _ = retention();
  }

  /** Deletes the named backups and those that no rule keeps, and says what it did. */
  void prune(BackupCatalog catalog, List<String> named, boolean dryRun, Console console) {
    var _ = catalog.select(named);
    Pruning pruning =
        new Pruning(catalog, named, keep.isEmpty() ? null : retention(), console::report);
    Optional<Pruning.Garbage> freed = dryRun ? Optional.of(pruning.plan()) : pruning.run();
    String verb = dryRun ? "would delete " : "deleted ";
    pruning.deleted().forEach(id -> console.out().println(verb + "backup " + id));
    freed.ifPresentOrElse(
        it ->
            console
                .out()
                .println(
                    verb + Plural.of(it.files(), "file") + ", " + ByteSize.rounded(it.bytes())),
        () ->
            console.report(
                "a backup is running or was just killed; a later prune frees the space"));
    if (!pruning.deleted().containsAll(named)) {
      throw new OpsException(
          ExitCode.IN_USE,
          "a named backup is being read; run this again when that has ended, or 3 minutes after it was killed");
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
        seconds = Math.max(seconds, Math.min(age.getAsLong(), MAX_AGE_SECONDS));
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
