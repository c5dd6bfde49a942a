package io.silkkv.ops.kv;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvPage;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.PriorityOption;
import io.silkkv.router.Plural;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints or counts a range of keys. */
@Command(
    name = "scan",
    description =
        "Prints keys and values in key order, as 'load' reads them (with --hex: 'load --hex').",
    mixinStandardHelpOptions = true)
final class KvScanCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 5;

  /** A scan of more keys yields to other clients. */
  private static final int SMALL_SCAN = 1_000;

  private static final int WRITE_BYTES = 64 << 10;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private ReadModeOption read = new ReadModeOption();

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
  private @Nullable DataArgument prefix;

  @Option(
      names = "--start",
      paramLabel = "KEY",
      description = "First key, inclusive; narrows a --prefix.")
  private @Nullable DataArgument start;

  @Option(
      names = "--end",
      paramLabel = "KEY",
      description = "Last key, exclusive; narrows a --prefix.")
  private @Nullable DataArgument end;

  @Option(
      names = "--after",
      paramLabel = "TOKEN",
      description = "Go on behind the token of a page or a failed scan, or behind a key in hex.")
  private @Nullable DataArgument after;

  @Option(
      names = "--page",
      paramLabel = "N",
      description = "Print up to N keys, and the token of the next page, if any, to stderr.")
  private @Nullable Integer page;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of keys; 0 is no limit.")
  private long limit;

  @Option(names = "--reverse", description = "From the last key to the first.")
  private boolean reverse;

  @Option(names = "--keys-only", description = "Print no values.")
  private boolean keysOnly;

  @Option(names = "--count", description = "Print only how many there are.")
  private boolean count;

  @Mixin private Notation notation = new Notation();

  @Option(
      names = "--snapshot",
      description = "Show all keys as of one moment, however long that takes.")
  private boolean snapshot;

  @Mixin private PriorityOption priority = new PriorityOption();

  KvScanCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    ScanOptions options = options();
    long most = page == null ? limit : page;
    boolean large = most == 0 || most > SMALL_SCAN;
    try (KvClient client = cluster.connect(DEADLINE_SECONDS, large && priority.isBackground())) {
      if (count) {
        printCount(read.of(client).count(options));
      } else if (page != null) {
        KvPage found = read.of(client).page(options, page);
        print(found.entries().iterator(), options);
        found.next().ifPresent(token -> console.report("go on with --after " + token));
      } else {
        try (KvScan scan = read.of(client).scan(options)) {
          print(scan, options);
        }
      }
    }
    return ExitCode.OK;
  }

  private ScanOptions options() {
    if (prefix == null
        && start != null
        && end != null
        && (bytes(start).isEmpty() || bytes(end).isEmpty())) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          (bytes(start).isEmpty() ? "--start" : "--end")
              + " is empty; for an open range, leave it out or give a --prefix");
    }
    if (limit < 0) {
      throw new OpsException(ExitCode.BAD_INPUT, "--limit must be 0 or more but is " + limit);
    }
    if (page != null && page < 1) {
      throw new OpsException(ExitCode.BAD_INPUT, "--page must be 1 or more but is " + page);
    }
    if (page != null && (count || limit != 0)) {
      throw new OpsException(ExitCode.BAD_INPUT, "give --page without --limit and --count");
    }
    if (page != null && snapshot) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "a page's token keeps no snapshot: give --page or --snapshot");
    }
    ScanOptions options =
        ScanOptions.prefix(bytes(prefix).toByteArray())
            .from(bytes(start).toByteArray())
            .to(bytes(end).toByteArray());
    options = reverse ? options.reversed() : options;
    options = snapshot ? options.snapshotUntilClosed() : options;
    options = keysOnly ? options.keysOnly() : options;
    return options.limit(limit).after(token(options));
  }

  /** No token consists of hex digits alone. */
  private @Nullable String token(ScanOptions options) {
    if (after == null) {
      return null;
    }
    if (after.typed().isEmpty() && page == null) {
      throw new OpsException(ExitCode.BAD_INPUT, "--after is empty; leave it out, or give --page");
    }
    return after.typed().matches("\\p{XDigit}+")
        ? options.tokenAfter(after.bytes(true))
        : after.typed();
  }

  private ByteString bytes(@Nullable DataArgument key) {
    return key == null ? ByteString.EMPTY : ByteString.copyFrom(notation.bytes(key));
  }

  private void printCount(long keys) throws IOException {
    if (notation.json()) {
      notation.line().number("count", keys).print(console.out());
    } else {
      console.out().println(keys);
    }
  }

  /** Writes whole lines only: a line that is cut would load as a shorter value. */
  private void print(Iterator<KvEntry> scan, ScanOptions options) throws IOException {
    EntryLines format = new EntryLines(console, notation);
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    KvEntry last = null;
    long printed = 0;
    try {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        format.print(lines, entry, !keysOnly, last == null && scan.hasNext());
        last = entry;
        printed++;
        if (lines.size() >= WRITE_BYTES) {
          write(lines);
        }
      }
    } catch (KvException failure) {
      write(lines);
      if (last != null) {
        console.report(howToGoOn(options.tokenAfter(last.key()), printed));
      }
      throw failure;
    }
    write(lines);
  }

  private String howToGoOn(String token, long printed) {
    return "the scan stopped after "
        + Plural.of(printed, "key")
        + "; go on with --after "
        + token
        + (limit == 0 ? "" : " --limit " + (limit - printed))
        + (snapshot ? ", which shows a later state" : "");
  }

  private void write(ByteArrayOutputStream lines) throws IOException {
    lines.writeTo(console.out());
    lines.reset();
    if (console.out().checkError()) {
      throw new OpsException(ExitCode.FAULT, "standard output was closed before the scan ended");
    }
  }
}
