package io.silkkv.node.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.SettingsReference;
import io.silkkv.router.Limits;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigLoaderTest {
  private static final String GOOD =
      """
      cluster:
        id: 6f1c2a4e-0000-4000-8000-000000000001
        bootstrap: true
        shards: 4
        nodes:
          - {id: n1, address: "127.0.0.1:7400", raft-address: "127.0.0.1:7401", http-address: "127.0.0.1:7402"}
          - {id: n2, address: "127.0.0.1:7410", raft-address: "127.0.0.1:7411", http-address: "127.0.0.1:7412"}
      node: {id: n1, data-dir: data}
      """;

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void writeGoodFile() throws IOException {
    file = Files.writeString(directory.resolve("node.yaml"), GOOD);
  }

  private NodeConfig load(String... overrides) {
    return NodeConfigLoader.load(file, Map.of(), List.of(overrides), Capacity.SMALL);
  }

  @ParameterizedTest
  @CsvSource({"16, 54", "64, 64", "76, 76"})
  void theAutoBudgetHoldsAGivenMemtable(long memtable, long budget) {
    NodeConfig config =
        NodeConfigLoader.load(
            file,
            Map.of(),
            List.of("engine.memtable-bytes=" + memtable + "MiB"),
            new Capacity(128 << 20, 192 << 20, 1, 4096));
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES) >> 20).isEqualTo(budget);
  }

  @Test
  void theDataDirectoryIsTheFirstVolume() throws IOException {
    Path a = Path.of("/a");
    Path b = Path.of("/b");
    assertThat(load("node.data-dir=auto", "node.data-dirs=/a, /b").dataDirectories())
        .containsExactly(a, b);
    assertThat(load("node.data-dir=/b", "node.data-dirs=/a,/b").dataDirectories())
        .containsExactly(b, a);
    assertThatThrownBy(() -> load("node.data-dir=auto")).hasMessageContaining("must be given");
    assertThatThrownBy(() -> load("node.data-dirs=/a,/a/")).hasMessageContaining("/a twice");
    assertThatThrownBy(() -> load("node.data-dir=/a", "node.drain-dirs=/a"))
        .hasMessageContaining("node.drain-dirs has /a");
    assertThatThrownBy(() -> load("node.data-dirs=a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p"))
        .hasMessageContaining("at most 16");
  }

  @Test
  void readsTheFileAndFillsInDefaults() {
    NodeConfig config = load();
    assertThat(config.get(Setting.CLUSTER_SHARDS)).isEqualTo(4);
    assertThat(config.get(Setting.CLUSTER_BOOTSTRAP)).isTrue();
    assertThat(config.self().raft()).isEqualTo(new NodeAddress("127.0.0.1", 7401));
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BYTES)).isEqualTo(64L << 20);
    assertThat(config.get(Setting.LIMITS_VALUE_BYTES)).isEqualTo(2 << 20);
    assertThat(config.get(Setting.LIMITS_BATCH_BYTES)).isEqualTo(Limits.DEFAULT.batchBytes());
    assertThat(config.get(Setting.NODE_DATA_DIR)).isAbsolute();
  }

  @Test
  void aGivenNumberOfEntriesIsAllThatTheLogKeepsUnlessATimeIsGivenToo() {
    Setting<Integer> time = Setting.RAFT_KEEP_LOG_MILLIS;
    assertThat(load().get(time)).isEqualTo(900_000);
    assertThat(load("raft.keep-log-entries=128").get(time)).isZero();
    assertThat(load("raft.keep-log-entries=9", "raft.keep-log-millis=1s").get(time))
        .isEqualTo(1_000);
  }

  @ParameterizedTest
  @CsvSource({
    // heap, off-heap, CPUs: cache, memtable budget, memtable, readers
    "128, 192, 1, 16, 54, 13, 4",
    "256, 704, 2, 64, 256, 64, 4",
    "256, 704, 32, 64, 242, 60, 4",
    "4096, 1600, 2, 1792, 526, 64, 8",
    "65536, 16000, 32, 32512, 5350, 64, 64"
  })
  void defaultsFollowTheMachine(
      long heap, long direct, int cpus, long cache, long budget, long memtable, int readers) {
    NodeConfig config =
        NodeConfigLoader.load(
            file, Map.of(), List.of(), new Capacity(heap << 20, direct << 20, cpus, 4096));
    assertThat(config.get(Setting.ENGINE_BLOCK_CACHE_BYTES) >> 20).isEqualTo(cache);
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES) >> 20).isEqualTo(budget);
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BYTES) >> 20).isEqualTo(memtable);
    assertThat(config.get(Setting.REQUESTS_DISK_READ_WORKERS)).isEqualTo(readers);
  }

  @Test
  void autoFollowsWhatIsGiven() {
    NodeConfig config = load("engine.memtable-budget-bytes=100MiB", "engine.memtable-bytes=auto");
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BYTES)).isEqualTo(25L << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "engine.block-cache-bytes, heap of 256MiB",
    "clients.call-bytes, heap of 256MiB",
    "clients.receive-bytes, off-heap limit of 704MiB",
    "engine.memtable-bytes, off-heap limit of 704MiB",
    "engine.memtable-budget-bytes, off-heap limit of 704MiB",
    "engine.direct-io-buffer-bytes, off-heap limit of 704MiB"
  })
  void memoryThatDoesNotFitIsRefusedByName(String key, String limit) {
    assertThatThrownBy(() -> load(key + "=1GiB"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(key + " is 1024MiB", limit, "SILKKV_MEMORY_MIB");
  }

  @ParameterizedTest
  @CsvSource({
    "raft.return-wait-micros, 11ms",
    "engine.memtable-bytes, 10",
    "node.shutdown-millis, 30d",
    "node.shutdown-millis, 1GB",
    "views.held-bytes, 10s",
    "views.max, -1",
    "cluster.shards, 1001",
    "cluster.id, production",
    "node.data-dir, ~anna/data",
    "node.data-dir, $HOME/data"
  })
  void aBadValueIsRefusedByName(String key, String value) {
    assertThatThrownBy(() -> load(key + "=" + value))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(key + ": '" + value + "'");
  }

  @Test
  void connectionsMustLeaveFilesForTheEngine() {
    assertThatThrownBy(() -> load("clients.max-connections=3000"))
        .hasMessageContainingAll("clients.max-connections", "4096 open files", "ulimit -n");
  }

  @Test
  void takesUnits() {
    NodeConfig config =
        load(
            "node.shutdown-millis=1m30s",
            "views.lease-millis=250",
            "requests.scan-micros=1.5ms",
            "node.disk-reserve-bytes=1GB",
            "engine.memtable-bytes=16Mi",
            "views.held-bytes=1.5GiB",
            "raft.transfer-rate=10MB/s");
    assertThat(config.get(Setting.NODE_SHUTDOWN_MILLIS)).isEqualTo(90_000);
    assertThat(config.get(Setting.VIEWS_LEASE_MILLIS)).isEqualTo(250);
    assertThat(config.get(Setting.REQUESTS_SCAN_MICROS)).isEqualTo(1500);
    assertThat(config.get(Setting.NODE_DISK_RESERVE_BYTES)).isEqualTo(1_000_000_000);
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BYTES)).isEqualTo(16 << 20);
    assertThat(config.get(Setting.VIEWS_HELD_BYTES)).isEqualTo(1536L << 20);
    assertThat(config.get(Setting.RAFT_TRANSFER_RATE)).isEqualTo(10_000_000);
  }

  @Test
  void aTildeIsTheHomeDirectory() {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    assertThat(load("node.data-dir=~/trial").get(Setting.NODE_DATA_DIR))
        .isEqualTo(Path.of(home, "trial"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void readsFilesWithAByteOrderMarkAndCrlf(Charset charset) throws IOException {
    Files.write(
        file, ("\ufeff" + GOOD.replace("n1", "köln").replace("\n", "\r\n")).getBytes(charset));
    assertThat(load().self().id()).isEqualTo("köln");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
  void otherEncodingsAreRefusedWithTheRemedy(Charset charset) throws IOException {
    Files.write(file, ("# Köln\n" + GOOD).getBytes(charset));
    assertThatThrownBy(this::load).hasMessageEndingWith("save it as UTF-8");
  }

  @Test
  void aSectionMayBeEmpty() throws IOException {
    Files.writeString(file, GOOD + "engine:\n  # bloom-bits: 12\n");
    assertThat(load().get(Setting.ENGINE_BLOOM_BITS)).isEqualTo(10);
  }

  @Test
  void theIoPolicyFollowsFromTheDeviceRateUnlessItIsGiven() {
    assertThat(load().ioPolicy()).isEqualTo(IoPolicy.parse("silk"));
    assertThat(load("io.policy=silk:learn=off").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:learn=off"));
    assertThat(load("io.device-rate=200MB/s").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:budget=200MB/s"));
    assertThat(load("io.device-rate=200MB/s", "io.policy=silk:parts=priorities-only").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:budget=200MB/s,parts=priorities-only"));
    assertThat(load("io.device-rate=200MB/s", "io.policy=none").ioPolicy())
        .isEqualTo(IoPolicy.none());
    assertThat(load("io.policy=fixed:90MB/s").ioPolicy()).isEqualTo(new IoPolicy.Fixed(90_000_000));
    assertThat(load("io.policy=silk:budget=100MB/s").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:budget=100MB/s"));
    assertThat(load("io.device-rate=200MB/s", "io.policy=silk:read=150MB/s").ioPolicy())
        .hasToString("silk:budget=200000000,read=150000000");
    assertThat(load("io.device-rate=200MB/s", "io.policy=silk:budget=90MB/s").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:budget=90MB/s"));
    assertThatThrownBy(() -> load("io.policy=silk:read=150MB/s"))
        .hasMessageContaining("only beside budget");
    assertThat(load("io.probe-millis=0").get(Setting.IO_PROBE_MILLIS)).isZero();
    assertThatThrownBy(() -> load("io.probe-millis=60001"))
        .hasMessageContaining("io.probe-millis: '60001' must be at most 60000ms");
    assertThatThrownBy(() -> load("io.device-rate=fast")).hasMessageContaining("'fast'");
  }

  @Test
  void iopsAreMeasuredUnlessTheyAreGiven() {
    assertThat(load().deviceIops()).isEmpty();
    assertThat(load("io.device-iops=unlimited").deviceIops()).hasValue(0L);
    assertThat(load("io.device-rate=200MB/s", "io.device-iops=3000").ioPolicy())
        .isEqualTo(IoPolicy.parse("silk:budget=200MB/s,iops=3000"));
    assertThatThrownBy(() -> load("io.device-iops=3k"))
        .hasMessageContainingAll("io.device-iops: '3k'", "a whole number");
  }

  @Test
  void overridesBeatTheEnvironmentWhichBeatsTheFile() {
    Map<String, String> environment =
        Map.of("SILKKV_CLUSTER_SHARDS", "5", "SILKKV_ENGINE_MEMTABLE_BYTES", "8 MiB", "HOME", "x");
    NodeConfig config =
        NodeConfigLoader.load(
            file,
            environment,
            List.of("cluster.shards=6", "requests.queue-requests=9"),
            Capacity.SMALL);
    assertThat(config.get(Setting.CLUSTER_SHARDS)).isEqualTo(6);
    assertThat(config.get(Setting.ENGINE_MEMTABLE_BYTES)).isEqualTo(8L << 20);
    assertThat(config.get(Setting.REQUESTS_QUEUE_REQUESTS)).isEqualTo(9);
  }

  @Test
  void namesAnUnknownSettingAndSuggestsTheNearest() {
    assertThatThrownBy(() -> load("engine.memtable-byte=1"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("unknown setting 'engine.memtable-byte'")
        .hasMessageContaining("did you mean 'engine.memtable-bytes'?");
  }

  @Test
  void namesAnUnknownSettingInTheFile() throws IOException {
    Files.writeString(file, GOOD + "engin: {memtable-bytes: 1}\n");
    assertThatThrownBy(this::load)
        .hasMessageContaining("unknown setting 'engin.memtable-bytes' in " + file)
        .hasMessageContaining("did you mean 'engine.memtable-bytes'?");
  }

  @Test
  void aMisspeltVariableIsRefused() {
    Map<String, String> environment =
        Map.of("SILKKV_NODE_DATADIR", "/mnt/secret", "SILKKV_ACCESS_ENFORCED", "true");
    assertThatThrownBy(() -> NodeConfigLoader.load(file, environment, List.of(), Capacity.SMALL))
        .hasMessageContaining("SILKKV_NODE_DATADIR; did you mean 'SILKKV_NODE_DATA_DIR'?")
        .hasMessageContaining("SILKKV_ACCESS_ENFORCED; did you mean 'SILKKV_ACCESS_ENFORCE'?")
        .hasMessageNotContaining("/mnt/secret");
  }

  @Test
  void theVariablesOfOtherProgramsOnlyWarn() {
    Map<String, String> environment =
        Map.of(
            "SILKKV_HOME",
            "/opt/silkkv",
            "SILKKV_JAVA_OPTS",
            "-ea",
            "SILKKV_SERVICE_HOST",
            "127.0.0.1",
            "SILKKV_NODE_PORT_7400_TCP_ADDR",
            "127.0.0.1");
    assertThat(NodeConfigLoader.load(file, environment, List.of(), Capacity.SMALL).warnings())
        .containsExactly(
            "unknown environment variable SILKKV_HOME is ignored",
            "variables that look like Kubernetes service links are ignored:"
                + " [SILKKV_NODE_PORT_7400_TCP_ADDR, SILKKV_SERVICE_HOST]");
  }

  @Test
  void noSettingCanCollideWithAServiceLinkOrAnotherSetting() {
    assertThat(Setting.values())
        .extracting(setting -> ConfigSource.variable(setting.key()))
        .doesNotHaveDuplicates()
        .noneMatch(ConfigSource.SERVICE_LINK.asMatchPredicate());
  }

  @Test
  void everySettingIsTakenFromItsVariable() {
    List<String> complaints = new ArrayList<>();
    ConfigSource source = new ConfigSource(complaints, complaints);
    for (Setting<?> setting : Setting.values()) {
      source.readEnvironment(Map.of(ConfigSource.variable(setting.key()), "x"));
    }
    assertThat(complaints).isEmpty();
    assertThat(source.given()).containsOnlyKeys(Setting.values());
  }

  @ParameterizedTest
  @CsvSource({"io.turns, false, io.turns", "io.policy, silk:pace-seconds=5, pace-seconds"})
  void aRemovedSettingIsRefusedFromEverySource(String key, String value, String name)
      throws IOException {
    String remedy = "'" + name + "' has no effect and was removed; delete it";
    String variable = ConfigSource.variable(key);

    assertThatThrownBy(() -> load(key + "=" + value))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(remedy, "--set");
    assertThatThrownBy(
            () -> NodeConfigLoader.load(file, Map.of(variable, value), List.of(), Capacity.SMALL))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(remedy, variable);
    Files.writeString(file, GOOD + key.replace(".", ":\n  ") + ": " + value);
    assertThatThrownBy(this::load)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(remedy, file.toString());
  }

  @Test
  void aSwitchForExperimentsIsTakenButNotSuggested() {
    assertThat(load("io.count-log=false").get(Setting.IO_COUNT_LOG)).isFalse();
    assertThatThrownBy(() -> load("io.count-logs=false")).hasMessageNotContaining("'io.count-log'");
  }

  @Test
  void theKeyPrefixEndsAtACharacterAndTheEngineOptionAtAByte() {
    assertThat(load("engine.key-prefix=until:7").engineOptions().get(EngineOption.PREFIXES))
        .isEqualTo(PrefixRule.upTo((byte) '7'));
    assertThat(load("engine.options=prefixes=until:7").engineOptions().get(EngineOption.PREFIXES))
        .isEqualTo(PrefixRule.upTo((byte) 7));
  }

  @Test
  void anEngineOptionOverridesItsSettingAlsoWithTheDefault() {
    NodeConfig config = load("engine.bloom-bits=5", "engine.options=bloom-bits-per-key=10");
    assertThat(config.engineOptions().get(EngineOption.BLOOM_BITS_PER_KEY)).isEqualTo(10);
  }

  @Test
  void tellsEveryProblemAtOnce() {
    assertThatThrownBy(
            () -> load("requests.disk-read-workers=none", "limits.key-bytes=1GiB", "node.id=n9"))
        .hasMessageContaining("requests.disk-read-workers: 'none' must be a whole number")
        .hasMessageContaining("limits.key-bytes: '1GiB' must be at most 16KiB")
        .hasMessageContaining("2 problems");
  }

  @Test
  void refusesANodeThatTheClusterDoesNotKnow() {
    assertThatThrownBy(() -> load("node.id=n9"))
        .hasMessageContaining("node.id 'n9' is not one of cluster.nodes [n1, n2]");
  }

  @Test
  void listensForClientsBehindAProxyAtTheAdvertisedAddress() {
    NodeConfig config = load("node.listen-address=127.0.0.1:8400");
    assertThat(config.listen().address()).isEqualTo(new NodeAddress("127.0.0.1", 8400));
    assertThat(config.listen().raft()).isEqualTo(config.self().raft());
    assertThat(config.self().address()).isEqualTo(new NodeAddress("127.0.0.1", 7400));
  }

  @Test
  void listensOnAnotherHostThanOthersReachItBy() {
    NodeConfig config = load("node.listen-host=127.0.0.2");
    assertThat(config.listen().address()).isEqualTo(new NodeAddress("127.0.0.2", 7400));
    assertThat(config.listen().raft()).isEqualTo(new NodeAddress("127.0.0.2", 7401));
    assertThat(config.listen().http()).isEqualTo(new NodeAddress("127.0.0.2", 7402));
    assertThat(config.self().address()).isEqualTo(new NodeAddress("127.0.0.1", 7400));
    assertThat(load().listen()).isEqualTo(load().self());
    assertThatThrownBy(() -> load("node.listen-host=0.0.0.0"))
        .hasMessageContaining("0.0.0.0:7400")
        .hasMessageContaining("allow-non-loopback");
  }

  @Test
  void refusesOtherAddressesThanLoopbackUntilAllowed() throws IOException {
    Files.writeString(file, GOOD.replace("127.0.0.1:7400", "0.0.0.0:7400"));
    assertThatThrownBy(this::load)
        .hasMessageContaining("0.0.0.0:7400")
        .hasMessageContaining("set node.allow-non-loopback=true");
    assertThat(load("node.allow-non-loopback=true").self().address().host()).isEqualTo("0.0.0.0");
  }

  @Test
  void refusesAddressesThatAreUsedTwice() throws IOException {
    Files.writeString(file, GOOD.replace("7410", "7400"));
    assertThatThrownBy(this::load).hasMessageContaining("names 127.0.0.1:7400 twice");
  }

  @Test
  void refusesBrokenYamlMissingFilesAndMisshapenNodes() throws IOException {
    Files.writeString(file, "cluster: [");
    assertThatThrownBy(this::load).hasMessageContaining("is not valid YAML");
    Files.writeString(file, GOOD.replace("raft-address", "raft"));
    assertThatThrownBy(this::load).hasMessageContaining("must have exactly id, address");
    Files.writeString(file, GOOD.replace("127.0.0.1:7401", "7401"));
    assertThatThrownBy(this::load).hasMessageContaining("'7401' is not host:port");
    Files.delete(file);
    assertThatThrownBy(this::load).hasMessageContaining("does not exist");
  }

  static Stream<Arguments> yamlBeyondItsLimits() {
    StringBuilder doubling = new StringBuilder("a0: &a0 [x, y]\n");
    StringBuilder stacked = new StringBuilder("a0: &a0 [x]\n");
    for (int i = 1; i <= 20; i++) {
      doubling.append("a%d: &a%1$d [*a%d, *a%2$d]\n".formatted(i, i - 1));
      stacked.append("a%d: &a%1$d [[*a%d]]\n".formatted(i, i - 1));
    }
    return Stream.of(
        arguments("node: &n\n  more: *n\n", "line 2: *n is inside its own anchor"),
        arguments("node: &n [*n]", "line 1: *n is inside its own anchor"),
        arguments(doubling, "larger than 3MiB once its aliases are written out"),
        arguments(
            "a: &a " + "x".repeat(100_000) + "\nb: [" + "*a, ".repeat(40) + "]",
            "line 2: it is larger than 3MiB once its aliases are written out"),
        arguments("node: " + "[".repeat(20_000), "line 1: it is nested more than 32 deep"),
        arguments(stacked, "line 17: it is nested more than 32 deep"),
        arguments("#".repeat(4 << 20), "larger than 3MiB"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource
  void yamlBeyondItsLimits(CharSequence yaml, String message) throws IOException {
    Files.writeString(file, yaml);
    assertThatThrownBy(this::load)
        .hasMessageContaining(file.toString())
        .hasMessageContaining(message);
  }

  @Test
  void anchorsWork() throws IOException {
    Files.writeString(file, GOOD + "raft: {pipeline-entries: &few 2}\nviews: {max: *few}\n");
    assertThat(load().get(Setting.VIEWS_MAX)).isEqualTo(2);
  }

  @Test
  void aFileOfAnotherProgramGetsAShortAnswer() throws IOException {
    StringBuilder other = new StringBuilder("? " + "long".repeat(1000) + "\n: 1\n");
    for (int i = 0; i < 300; i++) {
      other.append("name" + i + ": 1\n");
    }
    Files.writeString(file, other);
    assertThatThrownBy(this::load)
        .hasMessageContaining("'name0'")
        .hasMessageNotContaining("long".repeat(50))
        .hasMessageNotContaining("'name50'")
        .hasMessageContaining("281 more unknown settings");
  }

  @Test
  void refusesSplitKeysThatDoNotMatchTheNumberOfShards() {
    assertThatThrownBy(() -> load("cluster.split-at=g,m"))
        .hasMessageContaining("cluster.split-at has 2 keys, which makes 3 shards");
    assertThat(load("cluster.split-at=g,m,t").get(Setting.CLUSTER_SPLIT_AT))
        .containsExactly("g", "m", "t");
  }

  @Test
  void moreOptionsOfTheEnginesAreCheckedByTheirNames() {
    assertThat(load("engine.options=l0-compaction-trigger=8,block-bytes=8KiB").engineOptions())
        .returns(8, EngineOptions::l0CompactionTrigger)
        .returns(8 << 10, options -> options.get(EngineOption.BLOCK_BYTES));
    assertThatThrownBy(() -> load("engine.options=block-bytes=1,trigger=2"))
        .hasMessageContaining("block-bytes: '1' must be at least 64")
        .hasMessageContaining(
            "unknown engine option 'trigger'; did you mean 'l0-compaction-trigger'?");
  }

  @Test
  void anyTlsFileRequiresTlsAndTheOtherFiles() {
    assertThat(load().get(Setting.TLS_MODE)).isEqualTo(TlsMode.OFF);
    assertThatThrownBy(() -> load("tls.ca=ca"))
        .hasMessageContainingAll("tls.cert must be given when tls.mode is require", "tls.key");
    assertThatThrownBy(() -> load("tls.mode=on"))
        .hasMessageContaining("off, allow, prefer or require");
    assertThatThrownBy(() -> load("access.enforce=true"))
        .hasMessageContaining("needs tls.mode=require");
  }

  @Test
  void onlyANodeThatKeepsStrangersOutListensEverywhereUnasked() throws IOException {
    Files.writeString(file, GOOD + "tls: {cert: c, key: k, ca: a}\nnode.listen-host: 0.0.0.0\n");
    assertThat(load().get(Setting.TLS_CLIENT_AUTH)).isEqualTo(ClientAuth.REQUIRED);
    assertThat(load("access.enforce=true").get(Setting.TLS_CLIENT_AUTH))
        .isEqualTo(ClientAuth.OPTIONAL);
    for (String open : List.of("tls.mode=prefer", "tls.client-auth=optional")) {
      assertThatThrownBy(() -> load(open)).hasMessageContaining("anybody could connect");
    }
  }

  @Test
  void theManualListsEverySetting() throws IOException {
    SettingsReference.assertDocumented(
        Setting.CATALOG, Path.of("../docs/reference/settings.md"), Path.of("docs/experiments.md"));
  }
}
