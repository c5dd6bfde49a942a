package io.silkkv.ops.bench.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.local.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The command line: a process for each call. */
record CommandStore(String endpoint) implements Store {
  @Override
  public String get(String key) throws IOException {
    return run("kv", "get", key).get(0);
  }

  @Override
  public void put(String key, String value) throws IOException {
    run("kv", "put", key, value);
  }

  @Override
  public void batch(Map<String, String> entries) throws IOException {
    txn(entries.entrySet().stream().map(put -> List.of("put", put.getKey(), put.getValue())));
  }

  @Override
  public Map<String, String> scan(String prefix) throws IOException {
    return entries(run("kv", "scan", "--prefix", prefix));
  }

  @Override
  public void transact(List<String> keys) throws IOException {
    List<List<String>> steps = new ArrayList<>();
    txn(keys.stream().map(key -> List.of("get", key)))
        .forEach(
            (key, old) -> steps.add(List.of("if-value", key, old, "put", key, Store.changed(old))));
    txn(steps.stream());
  }

  @Override
  public List<String> view(List<String> keys) throws IOException {
    return List.copyOf(txn(keys.stream().map(key -> List.of("get", key))).values());
  }

  @Override
  public void putExpiring(Map<String, String> entries) throws IOException {
    String ttl = TTL.toSeconds() + "s";
    txn(
        entries.entrySet().stream()
            .map(put -> List.of("put-for", put.getKey(), put.getValue(), ttl)));
  }

  /** The command under the lock says that it runs, and ends with its input. */
  @Override
  public Closeable lock(String key) throws IOException {
    Process holder = start("lock", key, "--wait=0", "--", "sh", "-c", "echo; cat");
    var _ = holder.inputReader(US_ASCII).readLine();
    return () -> finish(holder);
  }

  @Override
  public List<Long> increment(List<String> keys, long delta) throws IOException {
    var sums = txn(keys.stream().map(key -> List.of("incr", key, Long.toString(delta))));
    return sums.values().stream().map(Long::valueOf).toList();
  }

  @Override
  public Map<String, String> watch(String prefix, int puts, Bench.Action write)
      throws IOException, InterruptedException {
    Process watcher = start("kv", "watch", "--prefix", prefix, "--limit=" + puts);
    if (watcher.errorReader(US_ASCII).lines().anyMatch(line -> line.endsWith("watching"))) {
      write.run();
    }
    return entries(finish(watcher));
  }

  @Override
  public void load(Map<String, String> entries) throws IOException {
    pipe(entries, "--foreground");
  }

  void ingest(Map<String, String> entries) throws IOException {
    pipe(entries, "--ingest");
  }

  private void pipe(Map<String, String> entries, String option) throws IOException {
    Process load = start("load", option, "-");
    try (Writer lines = load.outputWriter(US_ASCII)) {
      for (Map.Entry<String, String> entry : entries.entrySet()) {
        lines.write(entry.getKey() + "\t" + entry.getValue() + "\n");
      }
    } finally {
      finish(load);
    }
  }

  @Override
  public long backUp(Path directory) throws IOException {
    run("backup", directory.toString());
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  void restore(Path backup, String prefix) throws IOException {
    run("restore", backup.toString(), "--prefix", prefix, "--yes");
  }

  @CanIgnoreReturnValue
  private Map<String, String> txn(Stream<List<String>> steps) throws IOException {
    Stream<String> words = Stream.concat(Stream.of("kv", "txn"), steps.flatMap(List::stream));
    return entries(run(words.toArray(String[]::new)));
  }

  /** Of lines that end in a key and its value. */
  private static Map<String, String> entries(List<String> lines) {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String line : lines) {
      String[] fields = line.split("\t", -1);
      entries.put(fields[fields.length - 2], fields[fields.length - 1]);
    }
    return entries;
  }

  @CanIgnoreReturnValue
  private List<String> run(String... words) throws IOException {
    return finish(start(words));
  }

  private Process start(String... words) throws IOException {
    List<String> line = new ArrayList<>(List.of(words));
    line.add(words[0].equals("kv") ? 2 : 1, "--deadline=" + TIMEOUT.toSeconds());
    ProcessBuilder command = Launcher.ofThisProcess().command(line);
    // These are for another cluster.
    command.environment().keySet().removeIf(name -> name.matches("SILKKV_(TOKEN|EXPECTED).*"));
    command.environment().put(ConnectionOptions.ENDPOINT_VARIABLE, endpoint);
    Process process = command.start();
    var _ =
        process
            .onExit()
            .completeOnTimeout(process, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .thenRun(process.toHandle()::destroy);
    return process;
  }

  /** Ends its input, and returns its output. */
  @CanIgnoreReturnValue
  private static List<String> finish(Process process) throws IOException {
    process.getOutputStream().close();
    List<String> lines = process.inputReader(US_ASCII).lines().toList();
    List<String> said = process.errorReader(US_ASCII).lines().toList();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("exit code " + process.exitValue() + " after " + said);
    }
    return lines;
  }
}
