package io.silkkv.ops.kv;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.engine.api.Quantities;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** One transaction, whose steps are the command's words. */
@Command(
    name = "txn",
    description = "Changes keys together or not at all, or reads them as of one moment.",
    footer = {
      "",
      "Changes:    put KEY VALUE, put-for KEY VALUE TIME, touch KEY TIME,",
      "            incr KEY DELTA, del KEY, del-prefix TEXT, del-range START END",
      "Conditions: if-absent KEY, if-present KEY, if-version KEY N,",
      "            if-value KEY VALUE, if-held (within 'silkkv lock')",
      "Reads:      get KEY, beside no other kind of step",
      "",
      "Example: silkkv kv txn if-value seat/7 free put seat/7 ada incr sold 1",
      "",
      "Prints KEY<TAB>VALUE for each get and incr. Exit code 1 when a condition fails or a get finds nothing."
    },
    mixinStandardHelpOptions = true)
final class KvTxnCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 5;

  private final Console console;
  private final KvBatch batch = KvBatch.create();
  private final Conditions conditions = new Conditions(batch);
  private final List<DataArgument> gets = new ArrayList<>();
  private final List<DataArgument> counters = new ArrayList<>();

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Mixin private Notation notation = new Notation();

  @Parameters(paramLabel = "STEP", arity = "1..*")
  private List<DataArgument> words = new ArrayList<>();

  KvTxnCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    Deque<DataArgument> rest = new ArrayDeque<>(words);
    while (!rest.isEmpty()) {
      String step = rest.remove().typed();
      add(step, what -> next(rest, step, what));
    }
    if (gets.isEmpty() && batch.isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "the transaction has only conditions: add a change");
    }
    if (!gets.isEmpty() && 2 * gets.size() < words.size()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "get stands beside no other kind of step: read first, then change with if-value or if-version");
    }
    try (KvClient client = cluster.connect(DEADLINE_SECONDS)) {
      return gets.isEmpty() ? commit(client) : read(client);
    }
  }

  private static DataArgument next(Deque<DataArgument> rest, String step, String what) {
    if (rest.isEmpty()) {
      throw new OpsException(ExitCode.BAD_INPUT, "the last step, " + step + ", lacks its " + what);
    }
    return rest.remove();
  }

  private void add(String step, Function<String, DataArgument> next) {
    switch (step) {
      case "get" -> gets.add(next.apply("KEY"));
      case "put" ->
          batch.put(notation.bytes(next.apply("KEY")), notation.bytes(next.apply("VALUE")));
      case "put-for" ->
          batch.put(
              notation.bytes(next.apply("KEY")),
              notation.bytes(next.apply("VALUE")),
              TtlText.parse("the TIME of put-for", next.apply("TIME")));
      case "touch" ->
          batch.touch(
              notation.bytes(next.apply("KEY")),
              TtlText.parse("the TIME of touch", next.apply("TIME")));
      case "incr" -> {
        DataArgument key = next.apply("KEY");
        batch.increment(notation.bytes(key), delta(next.apply("DELTA")));
        counters.add(key);
      }
      case "del" -> batch.delete(notation.bytes(next.apply("KEY")));
      case "del-prefix" -> batch.deletePrefix(bound(step, "TEXT", next));
      case "del-range" -> batch.deleteRange(bound(step, "START", next), bound(step, "END", next));
      case "if-absent" -> conditions.absent(next.apply("KEY"), notation.hex());
      case "if-present" -> conditions.present(next.apply("KEY"), notation.hex());
      case "if-version" -> conditions.version(next.apply("KEY"), next.apply("N"), notation.hex());
      case "if-value" -> conditions.value(next.apply("KEY"), next.apply("VALUE"), notation.hex());
      case "if-held" -> conditions.held(console.environment());
      default ->
          throw new OpsException(
              ExitCode.BAD_INPUT,
              "'"
                  + step
                  + "' is no step, or the one before it has too many or too few words;"
                  + " 'silkkv help kv txn' lists them");
    }
  }

  /** An empty word may be a shell variable that was not set. */
  private byte[] bound(String step, String what, Function<String, DataArgument> next) {
    byte[] key = notation.bytes(next.apply(what));
    if (key.length == 0) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "the " + what + " of " + step + " is empty: to delete without a bound, use 'kv del'");
    }
    return key;
  }

  private static long delta(DataArgument delta) {
    try {
      return Quantities.whole(delta.typed());
    } catch (IllegalArgumentException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "the DELTA of incr is '" + delta.typed() + "', but must be a whole number of 64 bits",
          e);
    }
  }

  private int commit(KvClient client) throws IOException {
    List<Long> sums = conditions.commit(client).counters();
    for (int i = 0; i < sums.size(); i++) {
      print(counters.get(i), sums.get(i).toString().getBytes(StandardCharsets.US_ASCII));
    }
    return ExitCode.OK;
  }

  private int read(KvClient client) throws IOException {
    List<Optional<KvEntry>> found =
        client.snapshotGet(gets.stream().map(key -> notation.bytes(key)).toList());
    for (int i = 0; i < gets.size(); i++) {
      if (found.get(i).isPresent()) {
        new EntryLines(console, notation).print(console.out(), found.get(i).get(), true);
      } else {
        console.err().println("not found: " + ByteText.printable(gets.get(i).typed()));
      }
    }
    return found.contains(Optional.<KvEntry>empty()) ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  private void print(DataArgument key, byte[] value) throws IOException {
    new EntryLines(console, notation).print(console.out(), notation.bytes(key), value);
  }
}
