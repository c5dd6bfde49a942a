package io.silkkv.ops.docs;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.docs.Page.Example;
import io.silkkv.ops.docs.Terminal.Job;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A reader who types the examples of the user pages into a terminal. The tables name a section as
 * {@code page#heading} and a command by its beginning.
 */
final class ManualReader implements AutoCloseable {
  /** What the reader is taken to have, or to have done, before a command. */
  private static final Map<String, String> GIVEN =
      Map.ofEntries(
          entry("silkkv kv put photo", "echo picture > photo.jpg"),
          entry("silkkv kv get --hex", "silkkv kv put --hex 00ff 01"),
          entry("silkkv kv get city/paris --read", "silkkv kv put city/paris 1; sleep 1"),
          entry(
              "load.md#Load a file: silkkv load cities.tsv",
              "printf 'city/bern\\t7\\n' > cities.tsv"),
          entry(
              "silkkv load cities.csv.gz",
              "printf 'name,position\\nbern,7\\n' | gzip > cities.csv.gz"),
          entry(
              "etcdctl ",
              "etcdctl() { echo '{\"kvs\":[{\"key\":\"YQ==\",\"value\":\"Yg==\"}]}'; }"),
          entry("silkkv load --ingest", "printf 'key,value\\ntea,3\\n' | gzip > products.csv.gz"),
          entry("redis-cli set", "redis-cli() { command redis-cli -e \"$@\"; }"),
          entry("silkkv resp --cacert", "cp ~/.silkkv/certs/ca.crt ."),
          entry(
              "openssl pkcs12",
              """
              silkkv certs init --dir .; silkkv certs client olga --dir .
              openssl() { command openssl "$@" -passout pass:secret; }
              """),
          entry("silkkv backup /mnt/backups", "silkkv kv put orders/1 open"),
          entry("silkkv restore /mnt/backups  ", "silkkv kv del --prefix '' --yes"),
          entry(
              "silkkv node --config node.yaml",
              """
              mkdir -p ~/mnt/c/silkkv
              sed "s|^  data-dir:|  data-dirs: [$HOME/mnt/c/silkkv]\\n&|" ~/.silkkv/n1/node.yaml > node.yaml
              sed -i "s|^  data-dir:.*|  data-dir: $HOME/data|; s|bootstrap: false|join: true|" node.yaml
              pid=$(cat ~/.silkkv/n1/node.pid); kill $pid; tail -s 0.1 --pid=$pid -f /dev/null
              cp -a ~/.silkkv/n1/data ~/data
              """),
          entry("silkkv engine verify", "ln -s ~/data data"),
          entry(
              "silkkv engine dump-sst",
              "cp \"$(ls ~/.silkkv/n2/data/shards/2/engine/*.sst | tail -1)\" 000012.sst"),
          entry(
              "silkkv engine dump-manifest", "cp data/shards/2/engine/MANIFEST-* MANIFEST-000003"),
          entry(
              "silkkv volume give-up data",
              "mkdir ~/mnt/a; cp -a ~/data ~/mnt/a/silkkv; rm -r ~/mnt/c/silkkv"));

  /** The others end with 0. */
  private static final Map<String, Integer> EXIT_CODES =
      Map.of(
          // Right after a node was killed.
          "getting-started.md#Kill a node: silkkv status", 3,
          // The change before it is done.
          "silkkv shard cancel", 2);

  private final Set<String> usedRows = new HashSet<>();
  private final List<Job> servers = new ArrayList<>();
  private final Terminal terminal;

  ManualReader(Path home) throws IOException {
    terminal = new Terminal(home, variables(home));
  }

  private static Map<String, String> variables(Path home) {
    return Map.of(
        "SILKKV_JAVA_HOME",
        System.getProperty("java.home"),
        "SILKKV_JAVA_OPTS",
        "-XX:TieredStopAtLevel=1 -Duser.home=" + home,
        // On more CPUs, further groups would take numbers that the examples give to shards.
        "SILKKV_CLUSTER_GROUPS",
        "1");
  }

  void assertAllRowsWereUsed() {
    assertThat(usedRows)
        .as("rows for commands that the manual still has")
        .containsAll(GIVEN.keySet())
        .containsAll(EXIT_CODES.keySet());
  }

  private <T> Optional<T> row(Map<String, T> table, Example example) {
    String whole = example.section() + ": " + example.line();
    Optional<String> key =
        table.keySet().stream()
            .filter(each -> whole.startsWith(each) || example.line().startsWith(each))
            .findAny();
    key.ifPresent(usedRows::add);
    return key.map(table::get);
  }

  void follow(Example example, String line) throws IOException {
    System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + example.section() + ": " + line);
    if (line.matches("(silkkv (engine|volume)|mvn) .*")) {
      stopServers();
    }
    Optional<String> given = row(GIVEN, example);
    if (given.isPresent()) {
      given(given.get());
    }
    if (line.matches("\\S*silkkv (up|node|resp)\\b.*")) {
      serve(line);
    } else if (line.matches("silkkv (kv watch|status --watch).*")) {
      watch(line);
    } else {
      Job job = terminal.run(line);
      assertThat(job.awaitExit())
          .as(job.transcript())
          .isEqualTo(row(EXIT_CODES, example).orElse(0));
      assertThat(job.out()).as(job.transcript()).startsWith(example.output());
    }
  }

  void given(String script) throws IOException {
    Job job = terminal.run(script);
    assertThat(job.awaitExit()).as(job.transcript()).isZero();
  }

  /** Each {@code up} follows a Ctrl-C of what ran before. */
  private void serve(String line) throws IOException {
    if (line.matches("\\S*silkkv up\\b.*")) {
      stopServers();
    }
    Job server = terminal.start(line);
    servers.add(server);
    server.await(() -> server.out().contains("ready ") || server.hasEnded());
    assertThat(server.hasEnded()).as(server.transcript()).isFalse();
    if (line.contains("keep-together=2:/")) {
      server.await(() -> terminal.run("silkkv placement explain").out().contains("2:/"));
    }
  }

  void stopServers() throws IOException {
    for (Job server : servers) {
      assertThat(server.stop()).as(server.transcript()).isZero();
    }
    servers.clear();
  }

  private void watch(String line) throws IOException {
    Job watcher = terminal.start(line);
    while (watcher.out().isEmpty() && !watcher.hasEnded()) {
      given("silkkv kv put city/paris 48.85,2.35");
    }
    assertThat(watcher.stop()).as(watcher.transcript()).isIn(0, 128 + 15);
    assertThat(watcher.out()).as(watcher.transcript()).isNotEmpty();
  }

  @Override
  public void close() throws IOException {
    terminal.close();
  }
}
