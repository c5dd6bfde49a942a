package io.silkkv.ops.backup;

import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.JsonLine;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.ingest.ScratchDirectory;
import io.silkkv.ops.restore.BackupReader;
import io.silkkv.ops.restore.RestoreSource;
import io.silkkv.ops.restore.Selection;
import io.silkkv.router.Plural;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes the keys of a backup or a restore point as JSON lines. Needs no cluster. */
@Command(
    name = "export",
    description =
        "Writes the keys of a backup or a point in time as JSON lines, which 'silkkv load' reads.",
    mixinStandardHelpOptions = true)
final class ExportCommand implements Callable<Integer> {
  private static final int BUFFER_BYTES = 64 << 10;

  /** So often it asks whether anyone still reads the standard output. */
  private static final int KEYS_PER_CHECK = 1024;

  private final Console console;
  private final Clock clock;

  @Mixin private Destination destination = new Destination();
  @Mixin private SourceOptions what = new SourceOptions();

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "A new file, which appears once it is complete (default: standard output).")
  private Path output = Path.of("-");

  private long keys;

  ExportCommand(Console console, Clock clock) {
    this.console = console;
    this.clock = clock;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (!UserFiles.isDash(output) && Files.exists(output)) {
      throw new OpsException(ExitCode.BAD_INPUT, output + " exists; name a new file");
    }
    NativeLibraries.load();
    try (BackupCatalog catalog = destination.open(console);
        Selection chosen = what.choose(catalog, clock, console)) {
      RestoreSource source = what.source(chosen, console);
      try (var reader =
          new BackupReader(
              catalog, source, KeyRange.ofPrefix(what.prefix()), destination.scratch(console))) {
        if (UserFiles.isDash(output)) {
          write(reader, console.out());
        } else {
          writeFile(reader);
        }
      }
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "the export is incomplete: " + UserFiles.reason(e) + "; see --output and --temp-dir",
          e);
    }
    console.err().println("exported " + Plural.of(keys, "key"));
    return ExitCode.OK;
  }

  /** Only its owner may read it. */
  private void writeFile(BackupReader reader) throws IOException, InterruptedException {
    try (ScratchDirectory beside =
        ScratchDirectory.inUsersDirectory(
            Objects.requireNonNull(output.toAbsolutePath().getParent()))) {
      Path draft = Files.createTempFile(beside.directory(), "", "");
      try (FileChannel file = FileChannel.open(draft, StandardOpenOption.WRITE)) {
        write(reader, Channels.newOutputStream(file));
        file.force(true);
      }
      Files.move(draft, output);
    }
  }

  /** A TTL becomes a date, so that it goes on running in the file. */
  private void write(BackupReader reader, OutputStream target)
      throws IOException, InterruptedException {
    Instant since = what.keepTtl() ? clock.instant() : reader.source().taken();
    OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES);
    reader.read((key, value, timeLeft) -> {
      JsonLine line = new JsonLine(false).bytes("key", key).bytes("value", value);
      (timeLeft == null ? line : line.text("expires_at", since.plus(timeLeft).toString()))
          .print(out);
      if (++keys % KEYS_PER_CHECK == 0) {
        checkOutput();
      }
    });
    out.flush();
    checkOutput();
  }

  private void checkOutput() throws IOException {
    if (console.out().checkError()) {
      throw new IOException("standard output is closed or full");
    }
  }
}
