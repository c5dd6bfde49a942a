package io.silkkv.ops.backup;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.restore.RestoreSource;
import io.silkkv.ops.restore.Selection;
import io.silkkv.ops.why.TimeRange;
import io.silkkv.router.Limits;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of the commands that read the keys of a backup or a restore point. */
final class SourceOptions {
  @Option(
      names = "--backup",
      paramLabel = "ID",
      description =
          "Read this backup, and not the newest backup or restore point. With --at, it only says which cluster is meant.")
  private @Nullable String id;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Read the last restore point up to this time: 14:07, 'yesterday 14:07', '10m ago',"
              + " ISO 8601 or Unix time; or 'latest' for the newest state (default). Local time unless it names a zone.")
  private @Nullable String at;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Only the keys with this prefix.")
  private @Nullable DataArgument prefix;

  @Option(names = "--hex", description = "Prefixes are hex digits.")
  private boolean hex;

  @Option(
      names = "--keep-ttl",
      description =
          "Give keys the TTL that they had left at the backup. By default, the backup's"
              + " age is subtracted from it.")
  private boolean keepTtl;

  @Option(
      names = "--without-ingests",
      description = "Accept a partial restore point: one that lacks the keys of a recent ingest.")
  private boolean withoutIngests;

  boolean keepTtl() {
    return keepTtl;
  }

  boolean hasPrefix() {
    return prefix != null;
  }

  /** Empty for all keys. */
  ByteString prefix() {
    return prefix == null ? ByteString.EMPTY : bytes("--prefix", prefix);
  }

  ByteString bytes(String option, DataArgument somePrefix) {
    byte[] bytes = somePrefix.bytes(hex);
    if (bytes.length > Limits.MAX_KEY_BYTES) {
      throw new OpsException(ExitCode.BAD_INPUT, option + " is longer than any key");
    }
    return ByteString.copyFrom(bytes);
  }

  /**
   * Chooses a backup or a point, and says which. The caller closes it.
   *
   * @param clock has the zone of a time that names none
   */
  Selection choose(BackupCatalog catalog, Clock clock, Console console) {
    boolean isBackup = id != null && at == null;
    if (withoutIngests && isBackup) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--without-ingests is for restore points; a backup lacks no keys");
    }
    Instant time =
        at == null || at.equalsIgnoreCase("latest") ? null : TimeRange.startOf(at, clock);
    Selection chosen =
        Selection.of(catalog, new Selection.Request(id, isBackup, time), console::report);
    RestoreSource source = chosen.source();
    console.err().println(source);
    if (time != null) {
      console
          .err()
          .println(
              "it is the last one up to "
                  + time.atZone(clock.getZone()).toOffsetDateTime()
                  + ", and "
                  + Duration.between(source.taken(), time).toSeconds()
                  + " s older");
    } else if (!isBackup) {
      console
          .err()
          .println("it is the newest state; --at TIME or --backup ID chooses an earlier one");
    } else {
      chosen
          .lastPointDate()
          .filter(source.taken()::isBefore)
          .map(last ->
              "it was taken at "
                  + source.taken()
                  + "; --at reaches later restore points, up to "
                  + last)
          .ifPresent(console.err()::println);
    }
    return chosen;
  }

  /**
   * What is read of the choice. Only its changes tell whether a partial point has all of a prefix.
   */
  RestoreSource source(Selection chosen, Console console) {
    if (chosen.isPartial() && withoutIngests) {
      console.err().println("it lacks what was ingested after its backup; ingest that again");
    } else if (chosen.isPartial() && prefix == null) {
      throw chosen.source().lacks("that were ingested after its backup");
    }
    return withoutIngests ? chosen.source().lackingIngests() : chosen.source();
  }
}
