package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.Key;
import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.load.LoadState;
import io.silkkv.router.Limits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands kv and load against one node in this JVM. */
class DataCommandsTest {
  private static final String CLUSTER_ID = "6f1c2a4e-0000-4000-8000-000000000002";

  private static KvNode node;
  private static int port;

  @TempDir private Path dir;
  private String input = "";
  private boolean terminal;

  private record Result(int exitCode, String out, String err) {}

  @BeforeAll
  static void startNode(@TempDir Path home) throws Exception {
    port = TestPorts.inARow(3);
    String config =
        """
        cluster:
          id: %s
          bootstrap: true
          nodes:
            - {id: n1, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
        node: {id: n1, data-dir: "%s"}
        engine: {memtable-bytes: 8MiB, memtable-budget-bytes: 32MiB, block-cache-bytes: 8MiB}
        io: {policy: none}
        """
            .formatted(CLUSTER_ID, port, port + 1, port + 2, home.resolve("data"));
    Path file = Files.writeString(home.resolve("node.yaml"), config);
    node =
        KvNode.start(
            NodeConfigLoader.load(file, Map.of(), List.of(), 256L << 20),
            new FaultHandler(exitCode -> {}),
            System::nanoTime);
    node.ready().get(2, TimeUnit.MINUTES);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void deleteAll() {
    assertThat(run("kv del", "--yes", "--prefix", "")).isEqualTo(new Result(0, "", ""));
  }

  private Result run(String command, Object... arguments) {
    return run(new ByteArrayOutputStream(), command, arguments);
  }

  private Result run(ByteArrayOutputStream out, String command, Object... arguments) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            new ByteArrayInputStream(input.getBytes(ISO_8859_1)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            new Console.Terminals(terminal, terminal, terminal),
            () -> 0,
            Map.of());
    String[] words = (command + " --deadline 60 --endpoint 127.0.0.1:" + port).split(" ");
    int exitCode =
        OpsMain.run(
            console,
            Stream.concat(Stream.of(words), Stream.of(arguments).map(String::valueOf))
                .toArray(String[]::new));
    return new Result(exitCode, ByteText.decode(out.toByteArray()), err.toString(UTF_8));
  }

  @Test
  void statusTellsWhetherANodeMayStop() {
    Result own = run("status", "--spare");
    assertThat(own.exitCode()).isZero();
    assertThat(own.out()).contains("n1 may stop now", "does not serve while n1 is down");

    Result unknown = run("status", "--spare", "n9");
    assertThat(unknown.exitCode()).isEqualTo(2);
    assertThat(unknown.err()).contains("no node n9; its nodes are n1");
  }

  private String stored() {
    return run("kv scan").out();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--prefix k", "--prefix k --reverse", "--start k1 --end l --json --limit 2500"})
  void aScanThatFailsEndsWithAWholeLineAndTellsHowToGoOn(String options) {
    input =
        IntStream.range(0, 3000)
            .mapToObj(i -> "k" + i + "\t" + "v".repeat(1000) + "\n")
            .collect(Collectors.joining("", "a\t1\n", "z\t1\n"));
    assertThat(run("load", "-").exitCode()).isZero();
    var interrupting =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, length);
            Thread.currentThread().interrupt();
          }
        };

    Result first = run(interrupting, "kv scan " + options);
    Thread.interrupted();

    assertThat(first.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(first.out()).endsWith("\n");
    String told =
        "silkkv: the scan stopped after " + first.out().lines().count() + " keys; go on with ";
    assertThat(first.err()).startsWith(told);
    String more = first.err().lines().findFirst().orElseThrow().substring(told.length());
    Result rest = run("kv scan " + options.replace(" --limit 2500", "") + " " + more);
    assertThat(first.out() + rest.out()).isEqualTo(run("kv scan " + options).out());
  }

  @Test
  void orderedKeysAreTypedPagedAndLoadedAsTheyArePrinted() {
    Key ada = Key.of("order", "Ada Lovelace");
    List<Key> keys = List.of(ada.and(-5), ada.and(9), ada.and(10));
    keys.forEach(key -> run("kv put", key, "v"));
    run("kv put", Key.of("order", "Ada Lovelace II", 1), "v");
    String scan = "kv scan --keys-only --reverse --page 2 --prefix order#Ada%20Lovelace#";

    Result first = run(scan, "--after", "");
    String token = first.err().strip().replace("silkkv: go on with --after ", "");

    assertThat(first.out()).isEqualTo(keys.get(2) + "\n" + keys.get(1) + "\n");
    assertThat(run(scan, "--after", token)).isEqualTo(new Result(0, keys.get(0) + "\n", ""));
    assertThat(run("kv get", Key.of("%s", 1)).err()).contains("not found: %z%25s#%a1#");
    for (String wrong :
        List.of(
            "--after " + token,
            "--reverse --prefix user --after " + token,
            "--reverse --after " + token.substring(1),
            "--page 0",
            "--page 1 --limit 1",
            "--page 1 --snapshot",
            "--page 1 --count")) {
      assertThat(run("kv scan " + wrong).exitCode()).as(wrong).isEqualTo(ExitCode.BAD_INPUT);
    }
    input = stored();
    deleteAll();
    run("load", "-");
    assertThat(stored()).isEqualTo(input);
  }

  @Test
  void aScanGoesOnOnlyBehindAKeyOfItsRange() {
    String longest = "61".repeat(Limits.MAX_KEY_BYTES);
    run("kv put --hex", longest, "31");
    run("kv put", "ab", "2");

    assertThat(run("kv scan --prefix a", "--after", longest))
        .isEqualTo(new Result(0, "ab\t2\n", ""));
    assertThat(run("kv scan --start ab --reverse --after 6162")).isEqualTo(new Result(0, "", ""));
    for (String wrong : List.of("62", "", "ab?")) {
      assertThat(run("kv scan --prefix a", "--after", wrong).exitCode())
          .isEqualTo(ExitCode.BAD_INPUT);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@pom.xml",
        "@@a",
        "-",
        "-5",
        "-0.5",
        "-08",
        "-x",
        "-hello",
        "-Very",
        "-----BEGIN",
        "-- a",
        "${sys:user.dir}",
        "_NULL_",
        "get",
        "東京"
      })
  void keysAndValuesArriveAsTyped(String text) {
    assertThat(run("kv put", text, text).err()).isEmpty();
    assertThat(run("kv scan", "--prefix", text).out()).isEqualTo(text + "\t" + text + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--hxe", "-h", "-V", "--help"})
  void aValueLikeAnOptionNeedsTwoDashes(String value) {
    Result refused = run("kv put", "k", value);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(refused.err()).contains("-- before");
    run("kv put", "--", "k", value);
    assertThat(run("kv get", "k").out()).isEqualTo(value + "\n");
  }

  @Test
  void startAndEndOnlyNarrowAPrefix() {
    Stream.of("a", "b1", "b2", "c").forEach(key -> run("kv put", key, "1"));
    String keys = "kv scan --keys-only --prefix b";
    assertThat(run(keys, "--start", "a", "--end", "").out()).isEqualTo("b1\nb2\n");
    assertThat(run(keys, "--start", "b2", "--end", "z").out()).isEqualTo("b2\n");
    assertThat(run(keys, "--start", "c")).isEqualTo(new Result(0, "", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv put k v --if-version 0", "kv txn if-version k 0 put k v"})
  void versionZeroIsThatOfAnAbsentKey(String command) {
    assertThat(run(command).exitCode()).isZero();
    assertThat(run(command).exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(stored()).isEqualTo("k\tv\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv put k v", "kv incr k", "kv touch k"})
  void aTtlThatMayBeMonthsIsRefused(String command) {
    Result result = run(command + " --ttl 6M");
    assertThat(result.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(result.err()).contains("'6M' may count months or minutes");
    assertThat(stored()).isEmpty();
  }

  @Test
  void controlBytesAreEscapedOnATerminalOnly() {
    run("kv put", "ä\7", "\33[m\n");
    assertThat(stored()).isEqualTo("ä\7\t\33[m\\n\n");
    assertThat(run("kv get", "ä\7").out()).isEqualTo("\33[m\n\n");
    terminal = true;
    assertThat(stored()).isEqualTo("ä\\x07\t\\x1b[m\\n\n");
    assertThat(run("kv get", "ä\7").out()).isEqualTo("\\x1b[m\n\n");
  }

  @ParameterizedTest
  @CsvSource({"true,y,0,[y/N]", "true,n,2,[y/N]", "true,'',2,[y/N]", "false,y,2,add --yes"})
  void deletingAllKeysAsksAPersonAndRefusesAScript(
      boolean person, String answer, int exitCode, String told) {
    terminal = person;
    input = answer;
    for (List<String> all :
        List.of(
            List.of("--prefix", ""),
            List.of("--range", "", ""),
            List.of("--range", "", "z"),
            List.of("--range", "a", ""))) {
      run("kv put", "k", "v");
      Result result = run("kv del", all.toArray());
      assertThat(result.exitCode()).isEqualTo(exitCode);
      assertThat(result.err()).contains("deletes all keys", told);
      assertThat(stored()).isEqualTo(exitCode == 0 ? "" : "k\tv\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "kv put k --file=/nowhere/x,does not exist",
    "kv put k --file=/,cannot be read",
    "kv put k --file=/dev/zero,larger than a value",
    "kv get k --file=/nowhere/x,cannot be written",
    "load /,cannot be read"
  })
  void aBadFileIsOneSentence(String command, String message) {
    run("kv put", "k", "v");
    Result result = run(command);
    assertThat(result.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(result.err()).contains(message).hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--hex|'61\t6263'|'a\tbc'",
        "--header|'id\tname\na\t1'|'a\t1'",
        "--key-column id --value-column n|{\"count\":1,\"id\":\"a\",\"key\":0,\"n\":2}|'a\t2'",
        "--trim|' a , \" 1\" '|'a\t 1'",
        "--verbatim|'a , 1'|'a \t 1'",
        "--verbatim|'a\374\t\"1\"\t2\t'|'a\\xfc\t\"1\"\\t2\\t'",
        "--no-header|key,value|'key\tvalue'",
        "--no-escapes|'a\tD:\\new'|'a\tD:\\\\new'",
        "--keep-cr|'a\t1\r\n'|'a\t1\\r'",
        "--format csv|'a\t\"1 \"\"2\"\"\"'|'a\t1 \"2\"'",
        "--encoding windows-1252|'\374;\200'|'ü\t€'",
        "--encoding utf-16be|'\0007\0,\0\374'|'7\tü'",
        "--encoding windows-1252|'\377\3767\0,\0\374\0'|'7\tü'",
        "--skip-lines 1 --key-column id --value-column Name|'Title\nname;x;id\nAda;;7'|'7\tAda'",
        "--delimiter : --key-column 3 --value-column 1|1:2:3|'3\t1'"
      })
  void optionsSayHowAFileIsMeant(String options, String text, String record) {
    input = text;
    assertThat(run("load " + options, "-").err()).doesNotContain("silkkv:");
    assertThat(stored()).isEqualTo(record + "\n");
  }

  @Test
  void theSdkTakesKeysAndPrefixesAsText() {
    try (KvClient client = KvClient.builder().endpoint("127.0.0.1:" + port).build()) {
      List.of("ä/1", "ä/2", "b/1", "c", "d").forEach(key -> client.put(key, "v"));
      assertThat(client.batchGet("ä/1", "x"))
          .extracting(Optional::isPresent)
          .containsExactly(true, false);
      client.deletePrefix("ä/");
      client.async().deletePrefix("b/").join();
      client.deleteRange("c", "d");
      assertThat(client.async().batchGet("ä/2", "b/1", "c", "d").join())
          .extracting(Optional::isPresent)
          .containsExactly(false, false, false, true);
    }
  }

  @ParameterizedTest
  @CsvSource({"1,is it a Raft port", "2,not a node's client port", "3,connection refused"})
  void aWrongPortIsNamedInPlainWords(int above, String words) throws IOException {
    String endpoint = "127.0.0.1:" + (above == 3 ? TestPorts.one() : port + above);
    try (KvClient client =
        KvClient.builder().endpoint(endpoint).deadline(Duration.ofMillis(500)).build()) {
      Awaitility.await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> client.get("k"))
                  .message()
                  .contains(endpoint, words)
                  .doesNotContain("Exception", "0 attempts"));
    }
  }

  @Test
  void aFileThatIsNamedAsCsvMayHaveTabsAndAHeader() throws IOException {
    assertThat(run("load", Files.writeString(dir.resolve("a.csv"), "key\tvalue\na\t\"1\"\n")).err())
        .doesNotContain("silkkv:");
    assertThat(stored()).isEqualTo("a\t1\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --hex"})
  void loadReadsWhatAScanWritesAsJson(String hex) {
    run("kv put", "東京", "<\"a\">\n\0\\\u009b\177");
    run("kv put", "a\udcff", "\udc80");
    run("kv put --ttl 1h", "\uFEFFb", "");
    String before = stored();

    input = new String(ByteText.encode(run("kv scan --json" + hex).out()), ISO_8859_1);
    deleteAll();

    assertThat(run("load" + hex, "-").err()).doesNotContain("silkkv:");
    assertThat(stored()).isEqualTo(before);
    assertThat(run("kv get --json", "\uFEFFb").out()).contains("ttl_millis");
  }

  @Test
  void loadReadsWhatAScanWritesThoughItLooksLikeASpreadsheet() {
    run("kv put", "sku", "price");
    run("kv put", "t\udcf6", "\"The \"\"Big\"\" One\"");
    run("kv put", "u", "\"plain\"");
    String digest = run("digest").out();
    input = stored();
    assertThat(input)
        .isEqualTo("\\x73ku\tprice\nt\\xf6\t\\x22The \"\"Big\"\" One\"\nu\t\"plain\"\n");
    deleteAll();

    assertThat(run("load -").exitCode()).isZero();
    assertThat(run("digest").out()).isEqualTo(digest);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-|'key,value,ttl_millis\na,1,\nb,2,3600000'",
        "- --lease-ttl 1h|{\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\",\"lease\":0},{\"key\":\"Yg==\",\"lease\":7}]}"
      })
  void aKeyKeepsItsTtl(String options, String text) {
    input = text;
    assertThat(run("load " + options).exitCode()).isZero();
    assertThat(run("kv get --json a").out()).contains("value").doesNotContain("ttl_millis");
    assertThat(run("kv get --json b").out()).contains("ttl_millis");
  }

  @Test
  void nothingOfADoubtfulFileIsStoredEvenWhenLinesMayBeSkipped() throws IOException {
    input = "a\t1\nb\t2\t3\n";
    for (Object file : List.of("-", Files.writeString(dir.resolve("a.tsv"), input))) {
      Result result = run("load --on-error skip", file);
      assertThat(result.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
      assertThat(result.err()).contains("line 2", "--value-column", "--verbatim");
      assertThat(stored()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kv get|ü|{'key':'ü','value':'<\\u009b>','version':N}",
        "kv get|b|{'key':'b','value_base64':'/w==','ttl_millis':N,'version':N}",
        "kv get --hex|c3bc|{'key':'c3bc','value':'3cc29b3e','version':N}",
        "kv put|k 1|{'key':'k','version':N}",
        "kv touch|--ttl 1s b|{'key':'b','ttl_millis':N}",
        "kv incr|c 5|{'key':'c','value':'5'}",
        "kv del|b|{'key':'b'}",
        "kv del|--prefix b|{'prefix':'b'}",
        "kv del|--range a c|{'start':'a','end':'c'}",
        "kv scan|--count|{'count':N}",
        "kv scan|--keys-only --prefix ü|{'key':'ü','version':N}",
        "kv txn|incr c 2|{'key':'c','value':'2'}",
        "kv txn|get ü|{'key':'ü','value':'<\\u009b>','version':N}",
        "kv watch|--scan --limit 1 ü|{'kind':'put','key':'ü','value':'<\\u009b>','version':N}"
      })
  void eachCommandPrintsJson(String command, String arguments, String line) {
    run("kv put", "ü", "<\u009b>");
    run("kv put --ttl 1h", "b", "\udcff");

    Result result = run(command + " --json " + arguments);

    assertThat(result.out().replaceAll(":\\d+", ":N"))
        .as(result.err())
        .isEqualTo(line.replace('\'', '"') + "\n");
  }

  @Test
  void aLoadThatSkipsEveryLineFails() {
    input = "a\nb\n";
    assertThat(run("load --on-error skip -").exitCode()).isEqualTo(ExitCode.BAD_INPUT);
  }

  @Test
  void aFixedFileGoesOnWhereItStopped() throws IOException {
    Path file = Files.writeString(dir.resolve("a.csv"), "key,value\na,1\nb\nc,3\n");
    assertThat(run("load", file).exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    String first = run("kv get --json", "a").out();
    Files.writeString(file, "key,value\r\na,1\r\nb,2\r\nc,3\r\n");
    assertThat(run("load", file).out()).startsWith("loaded 3 records");
    assertThat(stored()).isEqualTo("a\t1\nb\t2\nc\t3\n");
    assertThat(run("kv get --json", "a").out()).contains("version").isEqualTo(first);
    assertThat(LoadState.fileFor(file)).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kv del --yes --prefix k", "kv del k2", "kv put k2 x", "kv put k2 2 --ttl 1h"})
  void aLoadThatGoesOnStoresAgainWhatTheClusterNoLongerHas(String change) throws IOException {
    String head = "k1\told\nk2\t2\nk1\t1\n";
    Path file = Files.writeString(dir.resolve("a.tsv"), head + "k3 3\n");
    assertThat(run("load", file).exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run(change).exitCode()).isZero();
    Files.writeString(file, head + "k3\t3\n");

    assertThat(run("load", file).err()).contains("going on after line 3");

    assertThat(stored()).isEqualTo("k1\t1\nk2\t2\nk3\t3\n");
    assertThat(run("kv scan --json").out()).doesNotContain("ttl_millis");
  }

  @ParameterizedTest
  @ValueSource(strings = {"load", "load --ingest", "load --on-error skip"})
  void nothingOfAFileThatIsCutShortIsStored(String command) throws IOException {
    input = "key,value\n" + "account/1,125000\n".repeat(300) + "account/2,125";
    for (Object file : List.of("-", Files.writeString(dir.resolve("a.csv"), input))) {
      Result result = run(command, file);
      assertThat(result.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
      assertThat(result.err()).contains("line 302: it has no line end");
    }
    assertThat(stored()).isEmpty();
    assertThat(run(command + " --verbatim -").exitCode()).isZero();
    assertThat(stored()).isEqualTo("account/1\t125000\naccount/2\t125\n");
  }

  @Test
  void flagsTakeWholeNumbersAsProgramsWriteThem() {
    input = "a\t1\nb\t2\n";
    assertThat(run("load --in-flight 1e2 -").exitCode()).isZero();
    assertThat(run("kv scan --limit 1.0").out()).isEqualTo("a\t1\n");
    assertThat(run("kv scan --limit 1.5").err()).contains("'1.5' has a fraction");
  }

  @Test
  void aChangeAnywhereInTheLoadedPartIsLoaded() throws IOException {
    String head = "a\t" + "x".repeat(100_000) + "\n";
    Path file = Files.writeString(dir.resolve("a.tsv"), head + "b\tlong\nccccc 3\n");
    run("load", file);
    Files.writeString(file, head + "b\t2\nccccc\t3\n");
    assertThat(run("load", file).err()).contains("has changed");
    assertThat(stored()).isEqualTo(Files.readString(file));
  }

  @Test
  void theOffsetOfAStateInFormatOneIsNotTrusted() throws IOException {
    Path file = Files.writeString(dir.resolve("a.tsv"), "a\t1\nbbb\t2\n");
    Files.writeString(
        LoadState.fileFor(file),
        "format=1\ncluster="
            + CLUSTER_ID
            + "\nfingerprint="
            + "0".repeat(64)
            + "\noffset=5\nlines=1\nloaded=1\nskipped=0\n");
    assertThat(run("load", file).err()).contains("from line 1");
    assertThat(stored()).isEqualTo(Files.readString(file));
  }

  @Test
  void aStateThatCannotBeWrittenIsOnlyAWarning() throws IOException {
    // Its name would be too long; permissions do not stop root.
    Result result = run("load", Files.writeString(dir.resolve("a".repeat(250)), "a\t1\n"));
    assertThat(result.exitCode()).isZero();
    assertThat(result.err()).containsOnlyOnce("could not go on after a stop");
    assertThat(stored()).isEqualTo("a\t1\n");
  }

  @Test
  void nothingOfADamagedGzipFileIsStored() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write("a\t1\nb\t2\nc\t3\n".getBytes(UTF_8));
    }
    byte[] bytes = packed.toByteArray();
    bytes[bytes.length - 8]++;
    assertThat(run("load", Files.write(dir.resolve("a.gz"), bytes)).err()).contains("damaged");
    assertThat(stored()).isEmpty();
  }
}
