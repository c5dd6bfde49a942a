package io.silkkv.ops.windows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.GuestNode;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The program of {@link WindowsFilesIT}: an embedded node from its first start to its deletion. */
final class LifeOfANode {
  private static final int KEYS = 96;

  private final Path root = Path.of(System.getProperty(WindowsLikeProvider.ROOT));
  private final String endpoint = "127.0.0.1:" + TestPorts.inARow(3);
  private final CompletableFuture<String> fault = new CompletableFuture<>();

  private LifeOfANode() throws IOException {}

  public static void main(String[] unused) {
    try {
      new LifeOfANode().live();
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.err.println("refused: " + rules().refusals());
      System.exit(1);
    }
    System.exit(0);
  }

  private static WindowsRules rules() {
    return ((WindowsLikeProvider) FileSystems.getDefault().provider()).rules();
  }

  private void live() throws Exception {
    Files.createDirectory(root);
    AutoCloseable first = start();
    try (first;
        KvClient client = client()) {
      KvWatch history = client.watch(WatchOptions.prefix("key"));
      try (history) {
        putAll(client);
        putAll(client);
      }
      reshapeUnderScans(client);
      Path records = Files.writeString(root.resolveSibling("records.tsv"), "loaded\tyes\n");
      command("load", "--ingest", records.toString());
      command("backup", root.resolveSibling("backups").toString());
    }
    assertThat(rules().openFiles()).as("after a stop").isEmpty();

    AutoCloseable second = start();
    try (second;
        KvClient client = client()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.get(key(i)).orElseThrow().value()).isEqualTo(value(i));
      }
      assertThat(client.get("loaded")).isPresent();
      putAll(client);
    }
    assertThat(rules().openFiles()).as("after a stop").isEmpty();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    assertThat(fault).isNotDone();
    assertThat(rules().refusals()).isEmpty();
  }

  /** Scans keep the files of shards open while those are split and merged. */
  private void reshapeUnderScans(KvClient client) {
    try (KvScan scan = client.scan(ScanOptions.all().pageBytes(1024).snapshotUntilClosed())) {
      assertThat(scan.next().key()).isEqualTo(key(0));
      assertThat(Files.exists(root.resolve("data/shards/2/engine"))).isTrue();
      command("shard", "split", "2", "key50");
      try (KvScan right =
          client.scan(ScanOptions.prefix("key6").pageBytes(1024).snapshotUntilClosed())) {
        assertThat(right.next().key()).isEqualTo(key(60));
        command("shard", "merge", "2", "3");
        putAll(client);
      }
    }
    for (String merged : List.of("2", "3")) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Files.notExists(root.resolve("data/shards/" + merged + "/engine")));
    }
  }

  /** Enough for flushes, compactions, blob files, and new segments of the log. */
  private static void putAll(KvClient client) {
    for (int i = 0; i < KEYS; i++) {
      client.put(key(i), value(i));
    }
  }

  private static byte[] key(int number) {
    return String.format(Locale.ROOT, "key%02d", number).getBytes(UTF_8);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[number % 2 == 0 ? 256 << 10 : 100];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  private KvClient client() {
    return KvClient.builder().endpoint(endpoint).deadline(Duration.ofMinutes(2)).build();
  }

  private void command(String... words) {
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add("--endpoint=" + endpoint);
    Console console = new Console(System.out, System.err, false, System::nanoTime, Map.of());
    assertThat(OpsMain.run(console, arguments.toArray(String[]::new))).as("%s", arguments).isZero();
  }

  /** With the test kit's settings, and little memory and log, so that files come and go. */
  private AutoCloseable start() throws Exception {
    return GuestNode.start(
        Path.of("../client/testkit/src/main/resources/io/silkkv/testkit/node.yaml"),
        List.of(
            "cluster.id=" + new UUID(1, 1),
            "cluster.bootstrap=true",
            "node.address=" + endpoint,
            "node.data-dir=" + root.resolve("data"),
            "engine.memtable-bytes=1MiB",
            "raft.keep-log-entries=1"),
        fault);
  }
}
