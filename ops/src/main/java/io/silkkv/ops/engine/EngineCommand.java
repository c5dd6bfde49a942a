package io.silkkv.ops.engine;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code silkkv engine}: inspects the files of a replica's engine. The work is done by {@link
 * EngineInspector}.
 */
@Command(
    name = "engine",
    description = "Inspects the files of a stopped node or of a checkpoint; changes nothing.",
    mixinStandardHelpOptions = true)
public final class EngineCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  private EngineCommand() {}

  /** The command with its subcommands. */
  public static CommandLine commandLine(Console console) {
    return new CommandLine(new EngineCommand())
        .addSubcommand(new Verify(console))
        .addSubcommand(new Stats(console))
        .addSubcommand(new Digest(console))
        .addSubcommand(new DumpTable(console))
        .addSubcommand(new DumpManifest(console));
  }

  @Override
  public void run() {
    CommandLine group = Objects.requireNonNull(spec).commandLine();
    throw new ParameterException(
        group, "name a command: " + String.join(", ", group.getSubcommands().keySet()));
  }

  private static Path directory(@Nullable Path given) {
    Path path = Objects.requireNonNull(given);
    Path whole = path.toAbsolutePath().normalize();
    if (isShardDirectory(whole) && Files.isDirectory(whole.resolve("engine"))) {
      return path.resolve("engine");
    }
    if (isShardDirectory(whole)
        || (whole.endsWith("engine")
            && !Files.exists(whole)
            && isShardDirectory(whole.getParent()))) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "there is no engine in "
              + path
              + ": its number may be a Raft group's only; 'silkkv shard list' shows the shards");
    }
    if (!Files.isDirectory(path)) {
      throw new OpsException(ExitCode.BAD_INPUT, path + " is not a directory");
    }
    return path;
  }

  /** Whether it is {@code shards/N} of a node, which holds an engine, a group's files, or both. */
  private static boolean isShardDirectory(@Nullable Path path) {
    return path != null
        && path.resolveSibling("").endsWith("shards")
        && Files.isDirectory(path)
        && !Files.exists(path.resolve("CURRENT"));
  }

  private static Path file(@Nullable Path given) {
    Path path = Objects.requireNonNull(given);
    if (!Files.isRegularFile(path)) {
      throw new OpsException(ExitCode.BAD_INPUT, "there is no file " + path);
    }
    return path;
  }

  /**
   * Loads the libraries that read SST files, so that a missing one is not taken for damage. As for
   * a node, the directory of those files is the last resort.
   */
  private static Path withLibraries(Path tables) {
    NativeLibraries.load(Files.isDirectory(tables) ? tables : tables.resolveSibling("."));
    return tables;
  }

  private static OpsException damaged(EngineException cause) {
    return new OpsException(ExitCode.NOT_FOUND, String.valueOf(cause.getMessage()), cause);
  }

  /** Compares replicas. */
  @Command(
      name = "digest",
      description =
          "SHA-256 over all keys, values and versions: equal for replicas of a shard that reflect the"
              + " log up to the same sequence.",
      mixinStandardHelpOptions = true)
  private static final class Digest implements Callable<Integer> {
    private final Console console;

    @Parameters(paramLabel = "DIR", description = "The directory with the file CURRENT.")
    private @Nullable Path directory;

    Digest(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      ReplicaDigest digest =
          ReplicaDigest.of(withLibraries(directory(directory)), console.nanoClock());
      console
          .out()
          .print(
              String.format(
                  Locale.ROOT,
                  "sequence=%d index=%d count=%d sha256=%s%n",
                  digest.sequence(),
                  digest.index(),
                  digest.entries(),
                  digest.sha256()));
      return ExitCode.OK;
    }
  }

  /** Verifies all files. */
  @Command(
      name = "verify",
      description = "Reads and checks every SST file of an engine directory. Exit code 1: damage.",
      mixinStandardHelpOptions = true)
  private static final class Verify implements Callable<Integer> {
    private final Console console;

    @Parameters(paramLabel = "DIR", description = "The directory with the file CURRENT.")
    private @Nullable Path directory;

    Verify(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      List<EngineInspector.Problem> problems =
          EngineInspector.local().verify(withLibraries(directory(directory)), this::show);
      if (console.interactive()) {
        console.err().println();
      }
      for (EngineInspector.Problem problem : problems) {
        console.out().println("damaged " + problem.file() + ": " + problem.message());
      }
      console.out().println(problems.isEmpty() ? "ok" : "damaged files: " + problems.size());
      return problems.isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
    }

    private void show(EngineInspector.Progress progress) {
      String line =
          String.format(
              Locale.ROOT,
              "%d of %s, %s of %s MiB, %s",
              progress.tables(),
              Plural.of(progress.allTables(), "SST file"),
              mebibytes(progress.bytes()),
              mebibytes(progress.allBytes()),
              progress.file());
      if (console.interactive()) {
        console.err().print("\r" + line);
        console.err().flush();
      } else if (progress.tables() == progress.allTables()) {
        console.err().println(line);
      }
    }
  }

  /** Statistics per level. */
  @Command(
      name = "stats",
      description = "Prints files, bytes, compression and deletions of each level.",
      mixinStandardHelpOptions = true)
  private static final class Stats implements Callable<Integer> {
    private final Console console;

    @Parameters(paramLabel = "DIR", description = "The directory with the file CURRENT.")
    private @Nullable Path directory;

    Stats(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      EngineInspector.Summary summary;
      EngineStats.Blobs blobs;
      try {
        summary = EngineInspector.local().summary(directory(directory), EngineOptions.DEFAULTS);
        blobs = EngineInspector.local().blobs(directory(directory));
      } catch (EngineException e) {
        throw damaged(e);
      }
      Table table =
          new Table("level", "files", "MiB", "of MiB", "entries", "deletions", "raw/stored");
      for (EngineStats.Level level : summary.levels()) {
        table.row(
            "L" + level.level() + (level.level() == summary.baseLevel() ? " base" : ""),
            level.files(),
            mebibytes(level.bytes()),
            level.targetBytes() == 0 ? "-" : mebibytes(level.targetBytes()),
            level.entries(),
            level.deletions(),
            ratio(level));
      }
      console.out().print(table);
      if (blobs.files() > 0) {
        console
            .out()
            .println(
                "of that in "
                    + Plural.of(blobs.files(), "blob file")
                    + ": "
                    + mebibytes(blobs.bytes())
                    + " MiB, with "
                    + mebibytes(blobs.garbageBytes())
                    + " MiB of garbage");
      }
      console
          .out()
          .println(
              summary.manifest()
                  + ": flushed up to term "
                  + summary.flushed().term()
                  + ", index "
                  + summary.flushed().index()
                  + ", sequence "
                  + summary.flushed().sequence()
                  + "; attachment of "
                  + Plural.of(summary.attachmentBytes(), "byte"));
      return ExitCode.OK;
    }

    private static String ratio(EngineStats.Level level) {
      return level.bytes() == 0 || level.rawBytes() == 0
          ? "-"
          : String.format(Locale.ROOT, "%.2f", (double) level.rawBytes() / level.bytes());
    }
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f", bytes / 1048576.0);
  }

  /** Dumps an SST file. */
  @Command(
      name = "dump-sst",
      description = "Prints the properties and the entries of an SST file.",
      mixinStandardHelpOptions = true)
  private static final class DumpTable implements Callable<Integer> {
    private final Console console;

    @Parameters(paramLabel = "FILE", description = "A file NNNNNN.sst.")
    private @Nullable Path file;

    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "Most entries to print (default: ${DEFAULT-VALUE}).")
    private long limit;

    DumpTable(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      if (limit < 0) {
        throw new OpsException(ExitCode.BAD_INPUT, "--limit must be 0 or more but is " + limit);
      }
      try {
        EngineInspector.local().dumpTable(withLibraries(file(file)), limit, console.out()::println);
      } catch (EngineException e) {
        throw damaged(e);
      }
      return ExitCode.OK;
    }
  }

  /** Dumps a manifest. */
  @Command(
      name = "dump-manifest",
      description = "Prints the edits of a manifest.",
      mixinStandardHelpOptions = true)
  private static final class DumpManifest implements Callable<Integer> {
    private final Console console;

    @Parameters(paramLabel = "FILE", description = "A file MANIFEST-NNNNNN.")
    private @Nullable Path file;

    DumpManifest(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      try {
        EngineInspector.local().dumpManifest(file(file), console.out()::println);
      } catch (EngineException e) {
        throw damaged(e);
      }
      return ExitCode.OK;
    }
  }
}
