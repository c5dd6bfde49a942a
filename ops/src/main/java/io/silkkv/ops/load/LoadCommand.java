package io.silkkv.ops.load;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.PriorityOption;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.Presplit;
import io.silkkv.ops.ingest.SplitKeySampler;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Loads a file into the cluster. */
@Command(
    name = "load",
    description = {
      "Puts every record of a file or a pipe.",
      "It reads key<TAB>value lines, CSV, {\"key\":..,\"value\":..} as JSON lines or in an array,"
          + " and the output of 'etcdctl get -w json', each also packed with gzip."
    },
    mixinStandardHelpOptions = true)
public final class LoadCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 60;
  private static final Duration ADMIN_DEADLINE = Duration.ofSeconds(5);
  private static final int IN_FLIGHT_BYTES = 16 << 20;
  private static final long MIN_RATE = 64 << 10;

  private final Console console;
  private final InstantSource clock;

  /** Records whose TTL had ended. Confined to the command's thread. */
  private long expired;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private PriorityOption priority = new PriorityOption();
  @Mixin private LoadFileOptions fileOptions = new LoadFileOptions();

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "256",
      description = "Puts in flight (default ${DEFAULT-VALUE}).")
  private int inFlight;

  @Option(
      names = "--restart",
      description = "Load from the first line, whatever an earlier load has left behind.")
  private boolean restart;

  @Option(
      names = "--ingest",
      description =
          "Sort the records and send them to the replicas as SST files, bypassing the"
              + " Raft log. Much faster for large files. Needs the admin role.")
  private boolean ingest;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Where --ingest sorts; needs space for all records (default: $TMPDIR, else /tmp).")
  private @Nullable Path tempDir;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description =
          "Bytes per second that --ingest sorts, and then sends, at most (default: no limit).")
  private @Nullable String rate;

  @Parameters(paramLabel = "FILE", description = "The file; - is standard input.")
  private Path file = Path.of("-");

  public LoadCommand(Console console, InstantSource clock) {
    this.clock = clock;
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (inFlight < 1 || inFlight > 2048) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--in-flight is " + inFlight + ", but must be 1 to 2048");
    }
    if ((tempDir != null || rate != null) && !ingest) {
      throw new OpsException(ExitCode.BAD_INPUT, "--temp-dir and --rate need --ingest");
    }
    boolean isFile = !UserFiles.isDash(file) && Files.isRegularFile(file);
    try {
      if (ingest) {
        return ingest(isFile);
      }
      return isFile ? loadFile() : loadPipe();
    } catch (IOException e) {
      throw UserFiles.unreadable("load file", file, e);
    }
  }

  private int loadPipe() throws IOException, InterruptedException {
    try (LoadReader reader = fileOptions.openPipe(file, console)) {
      return load(reader, new LoadState("", BulkLoader.Totals.NONE), false);
    }
  }

  private int loadFile() throws IOException, InterruptedException {
    fileOptions.verify(file);
    LoadState start = start(new LoadState(clusterId(), BulkLoader.Totals.NONE));
    try (LoadReader reader = fileOptions.open(file, console)) {
      return load(reader, start, true);
    }
  }

  /** What an earlier load has left, if that fits the file; else the fresh state. */
  private LoadState start(LoadState fresh) throws IOException {
    LoadState earlier = restart ? null : LoadState.read(file, fresh.clusterId()).orElse(null);
    if (fresh.equals(earlier)) {
      console.report("an older version wrote " + LoadState.fileFor(file) + "; loading from line 1");
    } else if (earlier != null) {
      try (LoadReader reader = fileOptions.openQuietly(file)) {
        if (earlier.fits(reader)) {
          console.report(
              String.format(
                  Locale.ROOT,
                  "going on after line %,d, as %s says; earlier records are stored again unless the"
                      + " cluster shows that it has them",
                  earlier.done().lines(),
                  LoadState.fileFor(file)));
          return earlier;
        }
      }
      console.report(
          "warning: the loaded part of "
              + file
              + " has changed, so it is loaded again from line 1;"
              + " keys that it no longer holds stay in the cluster");
    }
    deleteState();
    return fresh;
  }

  /** Loads all records of a reader, of which an earlier load has done those of {@code start}. */
  private int load(LoadReader reader, LoadState start, boolean isFile)
      throws IOException, InterruptedException {
    long began = console.nanoClock().getAsLong();
    BulkLoader.Totals totals;
    try (KvClient client = cluster.connect(DEADLINE_SECONDS, priority.isBackground())) {
      BulkLoader loader =
          new BulkLoader(
              reader,
              new ResumedSink(sink(client.async()), client.async()::get, start.done().loaded()),
              new BulkLoader.Options(inFlight, IN_FLIGHT_BYTES, fileOptions.skipUnreadable()),
              this::reportSkipped);
      LoadMonitor watch =
          new LoadMonitor(
              console, reader, loader, start, isFile ? file : null, isFile ? Files.size(file) : 0);
      try (watch) {
        totals = loader.run();
      } catch (OpsException e) {
        throw e.getCause() instanceof KvException failure
            ? stopped(failure, loader.acknowledged())
            : e;
      }
    }
    if (isFile) {
      deleteState();
    }
    return report(totals, reader, began);
  }

  private int ingest(boolean isFile) throws IOException, InterruptedException {
    long began = console.nanoClock().getAsLong();
    try (LoadReader reader = fileOptions.open(file, console)) {
      long size = isFile ? Files.size(file) : 0;
      BulkLoader.Totals totals = sortAndIngest(reader, size);
      if (isFile) {
        deleteState();
      }
      return report(totals, reader, began);
    }
  }

  private BulkLoader.Totals sortAndIngest(LoadReader reader, long size)
      throws InterruptedException {
    Path scratch = scratch();
    long bytesPerSecond = bytesPerSecond();
    Ingester.Options options =
        Ingester.Options.DEFAULT
            .withScratch(scratch)
            .withTimeout(cluster.deadline(DEADLINE_SECONDS));
    try (AdminClient admin = cluster.admin(ADMIN_DEADLINE);
        Ingester ingester = new Ingester(admin, options);
        IngestLoader loader =
            new IngestLoader(
                ingester,
                new SplitKeySampler(admin.map().shards()),
                scratch,
                bytesPerSecond,
                console.nanoClock())) {
      BulkLoader.Totals totals;
      IngestMonitor sorting =
          new IngestMonitor(console, "sort", size, reader::bytesRead, loader::records);
      try (sorting) {
        totals = loader.sort(file, reader, this::skipOrStop);
      }
      split(admin, loader.cuts(), options.timeout());
      IngestMonitor sending =
          new IngestMonitor(
              console,
              "ingest",
              loader.recordBytes(),
              () -> ingester.done().bytes(),
              () -> ingester.done().records());
      try (sending) {
        loader.ingest();
      }
      return totals;
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.FAULT,
          "cannot keep temporary files in "
              + scratch
              + ": "
              + UserFiles.reason(e)
              + "; name another directory with --temp-dir",
          e);
    }
  }

  /** The ingest can do without: a shard that is being moved, for example, is split later. */
  private void split(AdminClient admin, SplitKeySampler cuts, Duration timeout)
      throws InterruptedException {
    try {
      new Presplit(admin, console, timeout, false).make(cuts.in(admin.map().shards()));
    } catch (OpsException e) {
      console.err().println("the cluster will split its shards later: " + e.getMessage());
    }
  }

  private long bytesPerSecond() {
    long bytes = rate == null ? Long.MAX_VALUE : ByteSize.parseRate("--rate", rate);
    if (bytes < MIN_RATE) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--rate is " + rate + ", but must be at least 64KiB");
    }
    return bytes;
  }

  private Path scratch() {
    return tempDir != null ? tempDir : console.temporaryDirectory();
  }

  private void skipOrStop(LoadLine.Unreadable bad) {
    if (!fileOptions.skipUnreadable()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "line "
              + bad.number()
              + ": "
              + bad.reason()
              + ". Nothing was loaded. Fix it, or pass over such lines with --on-error skip");
    }
    reportSkipped(bad);
  }

  private int report(BulkLoader.Totals totals, LoadReader reader, long began) {
    double seconds = Math.max(1e-3, (console.nanoClock().getAsLong() - began) / 1e9);
    console
        .out()
        .print(
            String.format(
                Locale.ROOT,
                "loaded %s from %s (%s) in %.1f s, %,.0f/s; skipped %,d%n",
                Plural.grouped(totals.loaded(), "record"),
                Plural.grouped(totals.lines(), "line"),
                ByteSize.rounded(reader.bytesRead()),
                seconds,
                totals.loaded() / seconds,
                totals.skipped()));
    if (expired > 0) {
      console.report(
          expired
              + " of these records had expired, and "
              + (expired == 1 ? "was" : "were")
              + " not stored");
    }
    if (totals.loaded() == 0 && totals.skipped() > 0) {
      throw new OpsException(ExitCode.BAD_INPUT, "every line was skipped; check the --format");
    }
    return ExitCode.OK;
  }

  private OpsException stopped(KvException failure, BulkLoader.Totals done) {
    String rest =
        done.loaded() == 0
            ? ""
            : " (loaded up to line " + done.lines() + "; run the same command again for the rest)";
    int code = failure instanceof KvException.AccessDenied ? ExitCode.DENIED : ExitCode.UNAVAILABLE;
    return new OpsException(code, cluster.diagnose(failure) + rest, failure);
  }

  private void reportSkipped(LoadLine.Unreadable bad) {
    console.clearLine();
    console.err().println("skipped line " + bad.number() + ": " + ByteText.printable(bad.reason()));
  }

  private String clusterId() {
    try (AdminClient admin = cluster.admin(ADMIN_DEADLINE)) {
      return admin.map().shards().clusterId().toString();
    }
  }

  private void deleteState() {
    Path state = LoadState.fileFor(file);
    try {
      if (Files.exists(state)) {
        Files.delete(state);
      }
    } catch (IOException e) {
      console.report(
          "warning: cannot delete "
              + state
              + " ("
              + UserFiles.reason(e)
              + "); give --restart to the next load of this file");
    }
  }

  private CompletableFuture<Long> put(
      AsyncKvClient client, byte[] key, byte[] value, @Nullable Expiry expiry) {
    if (expiry == null) {
      return client.put(key, value);
    }
    Duration left = expiry.left(clock.instant());
    if (left.compareTo(Duration.ZERO) > 0) {
      return client.put(key, value, left);
    }
    expired++;
    return CompletableFuture.completedFuture(0L);
  }

  private RecordSink sink(AsyncKvClient client) {
    return (key, value, expiry) ->
        put(client, key, value, expiry)
            .handle((version, error) -> {
              if (error == null) {
                return null;
              }
              Throwable cause = error instanceof CompletionException ? error.getCause() : error;
              throw refusal(cause == null ? error : cause);
            });
  }

  private static RuntimeException refusal(Throwable cause) {
    return cause instanceof KvException.InvalidRequest refused
        ? new RefusedRecordException(String.valueOf(refused.getMessage()))
        : new CompletionException(cause);
  }
}
