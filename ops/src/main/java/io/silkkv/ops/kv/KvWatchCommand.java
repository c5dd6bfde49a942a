package io.silkkv.ops.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchEvent;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.JsonLine;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.load.TsvText;
import io.silkkv.router.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints changes as they happen. */
@Command(
    name = "watch",
    description = "Prints the changes of a key or prefix until it is stopped, one a line.",
    footer = {
      "",
      "Fields, with tabs between: put VERSION KEY VALUE; delete or expire VERSION KEY; delete-range"
          + " or ingest VERSION START END. When it ends, it tells its token on standard error."
    },
    mixinStandardHelpOptions = true)
final class KvWatchCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 10;
  private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--prefix", paramLabel = "TEXT", description = "All keys with this prefix.")
  private @Nullable DataArgument prefix;

  @Option(names = "--scan", description = "Print the existing entries first, as puts.")
  private boolean scan;

  @Option(
      names = "--after",
      paramLabel = "TOKEN",
      description = "Resume from the token of an earlier watch.")
  private @Nullable String after;

  @Option(
      names = "--resume-file",
      paramLabel = "FILE",
      description = "Resume from the token in this file, if any, and save it there every second.")
  private @Nullable Path resumeFile;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "End with the event that has the Nth change; 0 is no limit.")
  private long limit;

  @Mixin private Notation notation = new Notation();

  @Parameters(paramLabel = "KEY", arity = "0..1")
  private @Nullable DataArgument key;

  /** Behind all that is printed; null before the watch is open and once it was printed. */
  @GuardedBy("this")
  private @Nullable WatchToken printed;

  KvWatchCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    try {
      return watch(options());
    } catch (KvException.HistoryLost lost) {
      throw new OpsException(ExitCode.NOT_FOUND, withRemedy(lost), lost);
    } catch (KvException.InvalidRequest refused) {
      if (resumeFile != null && "token".equals(refused.field())) {
        throw new OpsException(ExitCode.BAD_INPUT, withRemedy(refused), refused);
      }
      throw refused;
    }
  }

  /** The command does not start over by itself: its reader would miss deletes without knowing. */
  private String withRemedy(KvException failure) {
    return failure.getMessage()
        + (resumeFile == null ? "" : "; to start over, delete the --resume-file " + resumeFile);
  }

  private int watch(WatchOptions options) throws IOException {
    Thread hook = new Thread(this::printToken);
    try (KvClient client = cluster.connect(DEADLINE_SECONDS);
        KvWatch watch = client.watch(options)) {
      passed(watch.token(), true);
      console.report("watching");
      Runtime.getRuntime().addShutdownHook(hook);
      follow(watch);
      return ExitCode.OK;
    } catch (KvException.HistoryLost lost) {
      forgetToken();
      throw lost;
    } finally {
      printToken();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException stopping) {
        // The hook finds nothing left to print.
      }
    }
  }

  private WatchOptions options() {
    if ((key == null) == (prefix == null)) {
      throw new OpsException(ExitCode.BAD_INPUT, "give either KEY or --prefix");
    }
    if (after != null && resumeFile != null) {
      throw new OpsException(ExitCode.BAD_INPUT, "give either --after or --resume-file");
    }
    if (limit < 0) {
      throw new OpsException(ExitCode.BAD_INPUT, "--limit must be 0 or more but is " + limit);
    }
    WatchOptions options =
        key != null
            ? WatchOptions.key(notation.bytes(key))
            : WatchOptions.prefix(notation.bytes(Objects.requireNonNull(prefix)));
    options = scan ? options.withScan() : options;
    String token = resumeFile != null && Files.exists(resumeFile) ? read(resumeFile) : after;
    return token == null ? options : options.after(WatchToken.parse(token));
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(2 * Limits.MESSAGE_BYTES), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw UserFiles.unreadable("--resume-file", file, e);
    }
  }

  private void follow(KvWatch watch) throws IOException {
    long savedNanos = console.nanoClock().getAsLong();
    for (long count = 0; limit == 0 || count < limit; ) {
      Optional<WatchEvent> event = watch.poll(SAVE_PERIOD);
      if (event.isPresent()) {
        print(event.get().changes());
        count += event.get().changes().size();
      }
      long now = console.nanoClock().getAsLong();
      boolean due = now - savedNanos >= SAVE_PERIOD.toNanos();
      savedNanos = due ? now : savedNanos;
      passed(watch.token(), due);
    }
  }

  private void print(List<KvChange> changes) throws IOException {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    for (KvChange change : changes) {
      if (notation.json()) {
        json(change).print(lines);
      } else {
        text(lines, change);
      }
    }
    if (console.terminals().out()) {
      console.out().print(ByteText.printable(lines.toByteArray()));
    } else {
      lines.writeTo(console.out());
    }
    if (console.out().checkError()) {
      throw new OpsException(ExitCode.FAULT, "standard output was closed");
    }
  }

  private void text(OutputStream line, KvChange change) throws IOException {
    line.write((kind(change) + "\t" + change.version()).getBytes(StandardCharsets.US_ASCII));
    field(line, change.key());
    if (change instanceof KvChange.Put put) {
      field(line, put.entry().value());
    } else if (change instanceof KvChange.Range range) {
      field(line, range.end());
    }
    line.write('\n');
  }

  private JsonLine json(KvChange change) {
    JsonLine line = notation.line().text("kind", kind(change));
    if (change instanceof KvChange.Put put) {
      return line.entry(put.entry(), true);
    }
    if (change instanceof KvChange.Range range) {
      line.bytes("start", range.key()).bytes("end", range.end());
    } else {
      line.bytes("key", change.key());
    }
    return line.number("version", change.version());
  }

  private static String kind(KvChange change) {
    return change instanceof KvChange.DeleteRange
        ? "delete-range"
        : change.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  private void field(OutputStream line, byte[] bytes) throws IOException {
    line.write('\t');
    TsvText.write(
        line,
        notation.hex()
            ? HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII)
            : bytes);
  }

  private synchronized void passed(WatchToken token, boolean save) {
    printed = token;
    if (save && resumeFile != null) {
      save(token, resumeFile);
    }
  }

  private synchronized void forgetToken() {
    printed = null;
  }

  private synchronized void printToken() {
    WatchToken last = printed;
    printed = null;
    if (last != null && resumeFile != null) {
      save(last, resumeFile);
    } else if (last != null) {
      console.report("go on with --after " + last);
    }
  }

  private static void save(WatchToken token, Path file) {
    try {
      AtomicFiles.write(file, token + "\n");
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--resume-file " + file + " cannot be written: " + UserFiles.reason(e),
          e);
    }
  }
}
