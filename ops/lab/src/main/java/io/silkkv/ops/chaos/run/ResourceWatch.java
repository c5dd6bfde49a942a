package io.silkkv.ops.chaos.run;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.LiveFiles;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.nemesis.Supervisor;
import io.silkkv.router.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Samples what the nodes' processes use, from the process file system and from {@code /metrics}.
 * Bounded: beyond so many samples every second one is dropped and the period doubled. Thread-safe.
 */
final class ResourceWatch implements AutoCloseable {
  private static final int MAX_SAMPLES = 20_000;
  private static final Duration HTTP_LIMIT = Duration.ofSeconds(1);

  private final Supervisor supervisor;
  private final LongSupplier nanoClock;
  private final long origin;
  private final HttpClient http;
  private final String scheme;
  private final ScheduledExecutorService thread;

  @GuardedBy("this")
  private List<ResourceSample> samples = new ArrayList<>();

  @GuardedBy("this")
  private int every = 1;

  @GuardedBy("this")
  private long rounds;

  ResourceWatch(Supervisor supervisor, LongSupplier nanoClock, long origin, Duration period) {
    this.supervisor = supervisor;
    Optional<ClientTls> tls = supervisor.cluster().adminCredentials().tls();
    HttpClient.Builder builder = HttpClient.newBuilder();
    tls.map(ClientTls::sslContext).ifPresent(builder::sslContext);
    this.http = builder.build();
    this.scheme = tls.isPresent() ? "https://" : "http://";
    this.nanoClock = nanoClock;
    this.origin = origin;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            new ThreadFactoryBuilder().setNameFormat("chaos-resources").setDaemon(true).build());
    var _ =
        thread.scheduleWithFixedDelay(
            this::round, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void round() {
    synchronized (this) {
      if (rounds++ % every != 0) {
        return;
      }
    }
    sample();
  }

  /** Samples all nodes now. */
  void sample() {
    try {
      for (String node : supervisor.cluster().nodes()) {
        sampleIfAlive(node);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void sampleIfAlive(String node) throws InterruptedException {
    int start = supervisor.starts(node);
    @Nullable ResourceSample sample;
    try {
      sample = sample(node, start);
    } catch (IOException | IllegalStateException e) {
      // It has just ended; its successor is sampled next time.
      sample = null;
    }
    // A process that was replaced meanwhile is not measured: nobody knows which one it was.
    if (sample != null && supervisor.starts(node) == start) {
      add(sample);
    }
  }

  private synchronized void add(ResourceSample sample) {
    samples.add(sample);
    if (samples.size() > MAX_SAMPLES) {
      // Whole rounds, so that no node is left out.
      int nodes = supervisor.cluster().nodes().size();
      List<ResourceSample> fewer = new ArrayList<>();
      for (int i = 0; i < samples.size(); i++) {
        if (i / nodes % 2 == 0) {
          fewer.add(samples.get(i));
        }
      }
      samples = fewer;
      every *= 2;
    }
  }

  synchronized List<ResourceSample> samples() {
    return List.copyOf(samples);
  }

  private @Nullable ResourceSample sample(String node, int start)
      throws IOException, InterruptedException {
    ChaosCluster cluster = supervisor.cluster();
    if (!cluster.isAlive(node)) {
      return null;
    }
    Path process = Path.of("/proc", Long.toString(cluster.pid(node)));
    List<String> status = Files.readAllLines(process.resolve("status"));
    long files = openFiles(process);
    String metrics = metrics(cluster.httpAddress(node));
    return new ResourceSample(
        (nanoClock.getAsLong() - origin) / 1e9,
        node,
        start,
        lines(metrics, "silkkv_group_term"),
        field(status, "Threads:"),
        files,
        1024 * field(status, "VmRSS:"),
        sum(metrics, "jvm_memory_used_bytes", "area=\"heap\""),
        sum(metrics, "jvm_buffer_memory_used_bytes", ""),
        cluster.data(node).isPresent() ? size(cluster.data(node).get()) : Double.NaN);
  }

  private static long openFiles(Path process) throws IOException {
    List<Path> handles;
    try (Stream<Path> open = Files.list(process.resolve("fd"))) {
      handles = open.toList();
    }
    Set<String> tables = new HashSet<>();
    long count = 0;
    for (Path handle : handles) {
      try {
        // The name of a deleted table ends with "(deleted)", so it counts.
        String file = Files.readSymbolicLink(handle).toString();
        count += file.endsWith(".sst") && tables.add(file) ? 0 : 1;
      } catch (IOException closedOrHidden) {
        count++;
      }
    }
    return count;
  }

  private static double field(List<String> status, String name) {
    return status.stream()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")))
        .findFirst()
        .orElse(Double.NaN);
  }

  /** The sum of a metric's lines with a label; NaN without such a line. */
  static double sum(String metrics, String name, String label) {
    return values(metrics, name)
        .filter(line -> line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum)
        .orElse(Double.NaN);
  }

  /** How many lines a metric has; NaN for none. */
  static double lines(String metrics, String name) {
    long lines = values(metrics, name).count();
    return lines == 0 ? Double.NaN : lines;
  }

  private static Stream<String> values(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "));
  }

  /** Empty for a node that does not answer now. */
  private String metrics(String address) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(scheme + address + "/metrics"))
            .timeout(HTTP_LIMIT)
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return "";
    }
  }

  private static double size(Path root) throws IOException {
    return LiveFiles.sizes(root).values().stream().mapToLong(Long::longValue).sum();
  }

  /** No more samples. Idempotent. */
  void end() {
    thread.shutdownNow();
  }

  @Override
  public void close() {
    end();
  }
}
