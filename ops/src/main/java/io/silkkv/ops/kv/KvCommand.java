package io.silkkv.ops.kv;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.JsonLine;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** {@code silkkv kv}: reads and writes keys and ranges. */
@Command(
    name = "kv",
    description = "Reads and writes keys.",
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    preprocessor = DataArgument.LeadingDashes.class,
    footer = {"", "Write -- before a key or value that looks like an option (--word, -h, -V)."},
    synopsisSubcommandLabel = "(get | put | touch | incr | del | scan | txn | watch)")
public final class KvCommand {
  private static final int DEADLINE_SECONDS = 5;

  private final Console console;

  private KvCommand(Console console) {
    this.console = console;
  }

  /** With all subcommands. */
  public static CommandLine commandLine(Console console) {
    return commandLine(console, name -> true);
  }

  /** With the subcommands of certain names. The model of each costs more CPU than its call. */
  public static CommandLine commandLine(Console console, Predicate<String> wanted) {
    CommandLine kv = new CommandLine(new KvCommand(console));
    for (Method method : CommandLine.getCommandMethods(KvCommand.class, null)) {
      if (wanted.test(method.getName())) {
        kv.addSubcommand(new CommandLine(method));
      }
    }
    if (wanted.test("scan")) {
      kv.addSubcommand(new KvScanCommand(console));
    }
    if (wanted.test("txn")) {
      kv.addSubcommand(new KvTxnCommand(console));
    }
    if (wanted.test("watch")) {
      kv.addSubcommand(new KvWatchCommand(console));
    }
    return kv;
  }

  @Command(
      name = "get",
      description = "Prints the value of a key; exit code 1 when there is none.",
      mixinStandardHelpOptions = true)
  int get(
      @Mixin ConnectionOptions cluster,
      @Mixin ReadModeOption read,
      @Mixin Notation notation,
      @Option(
              names = "--file",
              paramLabel = "FILE",
              description = "Write the value to this file, byte for byte.")
          @Nullable Path file,
      @Option(names = "--details", description = "Print the version and remaining TTL first.")
          boolean details,
      @Parameters(paramLabel = "KEY") DataArgument key)
      throws IOException {
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      Optional<KvEntry> found = read.of(client).get(notation.bytes(key));
      if (found.isEmpty()) {
        console.err().println("not found: " + ByteText.printable(key.typed()));
        return ExitCode.NOT_FOUND;
      }
      if (notation.json()) {
        if (file != null) {
          save(file, found.get().value());
        }
        notation.line().entry(found.get(), file == null).print(console.out());
        return ExitCode.OK;
      }
      if (details) {
        console.out().println("version " + found.get().version());
        console
            .out()
            .println(
                "time left "
                    + found
                        .get()
                        .timeLeft()
                        .map(left -> left.toMillis() + "ms")
                        .orElse("unlimited"));
      }
      if (file != null) {
        save(file, found.get().value());
      } else if (notation.hex()) {
        console.out().println(HexFormat.of().formatHex(found.get().value()));
      } else if (console.terminals().out()) {
        console.out().println(ByteText.printable(found.get().value()));
      } else {
        console.out().write(found.get().value());
        console.out().println();
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "put", description = "Sets the value of a key.", mixinStandardHelpOptions = true)
  int put(
      @Mixin ConnectionOptions cluster,
      @Mixin Notation notation,
      @Option(
              names = "--file",
              paramLabel = "FILE",
              description = "Read the value from this file; - is standard input.")
          @Nullable Path file,
      @Option(names = "--ttl", paramLabel = "TIME", description = "TTL, such as 30s or 7d.")
          @Nullable DataArgument ttl,
      @Mixin Conditions.Options conditions,
      @Parameters(paramLabel = "KEY") DataArgument key,
      @Parameters(paramLabel = "VALUE", arity = "0..1") @Nullable DataArgument value)
      throws IOException {
    if ((value == null) == (file == null)) {
      throw new OpsException(ExitCode.BAD_INPUT, "give either VALUE or --file");
    }
    byte[] bytes = value == null ? content(Objects.requireNonNull(file)) : notation.bytes(value);
    Duration parsedTtl = ttl == null ? null : TtlText.parse(ttl);
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      long version;
      if (conditions.any()) {
        KvBatch batch =
            parsedTtl == null
                ? KvBatch.create().put(notation.bytes(key), bytes)
                : KvBatch.create().put(notation.bytes(key), bytes, parsedTtl);
        version = conditions.send(client, batch, key, notation.hex(), console);
      } else {
        version =
            parsedTtl == null
                ? client.put(notation.bytes(key), bytes)
                : client.put(notation.bytes(key), bytes, parsedTtl);
      }
      if (notation.json()) {
        notation.line(key).number("version", version).print(console.out());
      } else {
        console.out().println("version " + version);
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "touch",
      description = "Gives a key a new TTL; exit code 1 when there is no such key.",
      mixinStandardHelpOptions = true)
  int touch(
      @Mixin ConnectionOptions cluster,
      @Mixin Notation notation,
      @Option(
              names = "--ttl",
              required = true,
              paramLabel = "TIME",
              description = "TTL, such as 30s or 7d.")
          DataArgument ttl,
      @Parameters(paramLabel = "KEY") DataArgument key)
      throws IOException {
    Duration parsedTtl = TtlText.parse(ttl);
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      if (client.touch(notation.bytes(key), parsedTtl)) {
        if (notation.json()) {
          notation.line(key).number("ttl_millis", parsedTtl.toMillis()).print(console.out());
        }
        return ExitCode.OK;
      }
      console.err().println("not found: " + ByteText.printable(key.typed()));
      return ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "incr",
      description = "Adds to a counter, and prints its new value. An absent key counts as 0.",
      mixinStandardHelpOptions = true)
  int incr(
      @Mixin ConnectionOptions cluster,
      @Mixin Notation notation,
      @Option(names = "--ttl", paramLabel = "TIME", description = "TTL, if this creates the key.")
          @Nullable DataArgument ttl,
      @Parameters(paramLabel = "KEY") DataArgument key,
      @Parameters(
              paramLabel = "DELTA",
              arity = "0..1",
              defaultValue = "1",
              description = "May be negative; default 1.")
          long delta)
      throws IOException {
    Duration parsedTtl = ttl == null ? null : TtlText.parse(ttl);
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      long sum =
          parsedTtl == null
              ? client.increment(notation.bytes(key), delta)
              : client.increment(notation.bytes(key), delta, parsedTtl);
      if (notation.json()) {
        notation
            .line(key)
            .bytes("value", Long.toString(sum).getBytes(StandardCharsets.US_ASCII))
            .print(console.out());
      } else {
        console.out().println(sum);
      }
      return ExitCode.OK;
    }
  }

  /** {@code put KEY "$value"} must not end with exit code 0 when the value is {@code -h}. */
  public static void refuseHelpAsValue(ParseResult root) {
    ParseResult parsed = root;
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    String command = parsed.commandSpec().qualifiedName();
    int given = parsed.matchedPositionals().size();
    if (((command.equals("silkkv kv put") && given == 1)
            || (command.equals("silkkv kv txn") && given > 0))
        && (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested())) {
      throw new ParameterException(
          parsed.commandSpec().commandLine(),
          "Nothing was stored. Write -- before a key or value that is the name of an option.");
    }
  }

  /** What {@code del} removes. */
  static final class DelArguments {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "All keys with this prefix.")
    private @Nullable DataArgument prefix;

    @Option(
        names = "--range",
        arity = "2",
        paramLabel = "KEY",
        description = "All keys from the first, inclusive, to the second, exclusive.")
    private DataArgument @Nullable [] range;

    @Mixin private Notation notation = new Notation();

    @Option(
        names = "--yes",
        description = "Accept an empty --prefix, or an empty bound of --range, as no bound.")
    private boolean yes;

    @Mixin private Conditions.Options conditions = new Conditions.Options();

    @Parameters(paramLabel = "KEY", arity = "0..1")
    private @Nullable DataArgument key;

    private void check() {
      int given = (key == null ? 0 : 1) + (prefix == null ? 0 : 1) + (range == null ? 0 : 1);
      if (given != 1) {
        throw new OpsException(ExitCode.BAD_INPUT, "give one of KEY, --prefix and --range");
      }
      if (key == null && conditions.any()) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "a condition needs a KEY, not --prefix or --range");
      }
      if (range != null && range.length > 2) {
        throw new OpsException(ExitCode.BAD_INPUT, "give --range only once");
      }
    }

    /** What an empty argument does, which may be a shell variable that was not set. */
    private @Nullable String danger() {
      if (prefix != null && prefix.typed().isEmpty()) {
        return "an empty --prefix deletes all keys";
      }
      if (range == null) {
        return null;
      }
      boolean fromFirst = range[0].typed().isEmpty();
      if (range[1].typed().isEmpty()) {
        return "a --range with an empty end deletes all keys"
            + (fromFirst ? "" : " from its start on");
      }
      return fromFirst ? "a --range with an empty start deletes all keys before its end" : null;
    }

    private void remove(KvClient client, Console console) {
      if (key != null && conditions.any()) {
        var _ =
            conditions.send(
                client, KvBatch.create().delete(notation.bytes(key)), key, notation.hex(), console);
      } else if (key != null) {
        client.delete(notation.bytes(key));
      } else if (range != null) {
        removeRange(client, notation.bytes(range[0]), notation.bytes(range[1]));
      } else if (prefix != null && prefix.typed().isEmpty()) {
        client.deleteAll();
      } else if (prefix != null) {
        client.deletePrefix(notation.bytes(prefix));
      }
    }

    private static void removeRange(KvClient client, byte[] start, byte[] end) {
      if (start.length == 0 && end.length == 0) {
        client.deleteAll();
      } else if (start.length == 0) {
        client.deleteBefore(end);
      } else if (end.length == 0) {
        client.deleteFrom(start);
      } else {
        client.deleteRange(start, end);
      }
    }

    private JsonLine removed() {
      if (range != null) {
        return notation
            .line()
            .bytes("start", notation.bytes(range[0]))
            .bytes("end", notation.bytes(range[1]));
      }
      return prefix != null
          ? notation.line().bytes("prefix", notation.bytes(prefix))
          : notation.line(Objects.requireNonNull(key));
    }
  }

  @Command(
      name = "del",
      description = "Removes a key, or all keys of a range; fine when there are none.",
      mixinStandardHelpOptions = true)
  int del(@Mixin ConnectionOptions cluster, @Mixin DelArguments arguments) throws IOException {
    arguments.check();
    String danger = arguments.danger();
    if (danger != null && !arguments.yes) {
      confirm(danger);
    }
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      arguments.remove(client, console);
      if (arguments.notation.json()) {
        arguments.removed().print(console.out());
      }
      return ExitCode.OK;
    }
  }

  /** Asks a person. A script is refused, because its input is not meant as an answer. */
  private void confirm(String danger) {
    if (!console.terminals().in() || !console.terminals().err()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "nothing was deleted: " + danger + "; if that is meant, add --yes");
    }
    if (!Confirmation.agrees(console, "silkkv: " + danger + ". Continue?")) {
      throw new OpsException(ExitCode.BAD_INPUT, "nothing was deleted");
    }
  }

  private byte[] content(Path file) {
    int limit = Limits.DEFAULT.valueBytes();
    try (InputStream in = UserFiles.open(file, console)) {
      byte[] bytes = in.readNBytes(limit + 1);
      if (bytes.length > limit) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--file "
                + file
                + " is larger than a value may be ("
                + limit
                + " bytes); split it over several keys");
      }
      return bytes;
    } catch (IOException e) {
      throw UserFiles.unreadable("--file", file, e);
    }
  }

  private static void save(Path file, byte[] value) {
    try {
      Files.write(file, value);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--file " + file + " cannot be written: " + UserFiles.reason(e), e);
    }
  }
}
