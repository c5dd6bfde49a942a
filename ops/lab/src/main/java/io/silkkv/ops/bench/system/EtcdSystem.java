package io.silkkv.ops.bench.system;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * etcd with its own defaults, but for the space that it may fill: it keeps every version of every
 * key, and would refuse writes in the middle of a long run.
 */
public final class EtcdSystem implements ClusterSystem {
  /** Under peaks, this one does not compact its history. */
  static final String UNCOMPACTED = "etcd-uncompacted";

  public static final List<String> NAMES = List.of("etcd", UNCOMPACTED);

  private static final String HOST = "127.0.0.1";
  private static final int PORTS_PER_MEMBER = 10;
  private static final long QUOTA_BYTES = 8L << 30;

  /** As many as SilkKV reads in a transaction; by default it takes 128. */
  private static final int TRANSACTION_OPS = 10_000;

  private static final Duration LEADER_LIMIT = Duration.ofSeconds(5);
  private static final Gson GSON = new Gson();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String name;
  private final Path binary;
  private final int basePort;
  private final LongSupplier nanoClock;
  private final Path root;
  private final String version;

  /** By number; read by whoever closes. */
  private final Map<Integer, Process> members = new ConcurrentHashMap<>();

  private Scale scale = Scale.DEFAULTS;
  private String listenHost = HOST;

  EtcdSystem(Testbed testbed, String name, int basePort) {
    this.name = name;
    this.binary = PeerProgram.ETCD.find(testbed.bench().console().environment());
    this.root = testbed.directory().resolve(name);
    this.basePort = basePort;
    this.nanoClock = testbed.bench().console().nanoClock();
    this.version = PeerProgram.version(binary);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void fitInto(Scale run) {
    scale = run;
  }

  @Override
  public Proxied listenAt(String host) {
    listenHost = host;
    return new Proxied(
        IntStream.range(0, MEMBERS).mapToObj(this::peer).toList(),
        () -> members.keySet().stream().collect(Collectors.toMap(this::client, this::pid)));
  }

  private SortedMap<String, String> tuning() {
    SortedMap<String, String> tuning = new TreeMap<>();
    if (scale.memoryBytes() > 0) {
      // By default, up to 100,000 log entries stay in the heap, which grows to twice its live size.
      tuning.putAll(Map.of("ETCD_SNAPSHOT_COUNT", "2500", "GOGC", "50"));
    }
    if (scale.upkeepSeconds() > 0 && !name.equals(UNCOMPACTED)) {
      tuning.put("ETCD_AUTO_COMPACTION_RETENTION", scale.upkeepSeconds() + "s");
    }
    return tuning;
  }

  @Override
  public void start() throws IOException, InterruptedException {
    for (int i = 0; i < MEMBERS; i++) {
      launch(i);
    }
    for (int i = 0; i < MEMBERS; i++) {
      awaitHealthy(i);
    }
  }

  private void launch(int index) throws IOException {
    Files.createDirectories(directory(index));
    ProcessBuilder process = new ProcessBuilder(command(index));
    process.environment().putAll(tuning());
    members.put(
        index,
        process
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log(index).toFile()))
            .start());
  }

  private Path log(int index) {
    return directory(index).resolve("etcd.log");
  }

  private Process member(int index) {
    return Objects.requireNonNull(members.get(index));
  }

  private List<String> command(int index) {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < Math.max(MEMBERS, index + 1); i++) {
      all.add("e" + i + "=" + peerUrl(i));
    }
    return List.of(
        binary.toString(),
        "--name=e" + index,
        "--data-dir=" + dataDirectory(index),
        "--listen-client-urls=http://" + client(index).replace(HOST, listenHost),
        "--advertise-client-urls=http://" + client(index),
        "--listen-peer-urls=" + peerUrl(index).replace(HOST, listenHost),
        "--initial-advertise-peer-urls=" + peerUrl(index),
        "--initial-cluster=" + String.join(",", all),
        // Ignored by a member that has its data already.
        "--initial-cluster-state=" + (index < MEMBERS ? "new" : "existing"),
        "--max-txn-ops=" + TRANSACTION_OPS,
        "--quota-backend-bytes=" + QUOTA_BYTES);
  }

  private void awaitHealthy(int index) throws IOException, InterruptedException {
    long deadline = nanoClock.getAsLong() + START_LIMIT.toNanos();

    while (!healthy(index)) {
      if (member(index).waitFor(100, TimeUnit.MILLISECONDS) || nanoClock.getAsLong() > deadline) {
        throw new OpsException(
            ExitCode.UNAVAILABLE, "etcd did not start. " + Worker.endOf(log(index)));
      }
    }
  }

  private boolean healthy(int index) throws InterruptedException {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + client(index) + "/health"))
              .timeout(Duration.ofSeconds(2))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body().contains("true");
    } catch (IOException e) {
      // Not listening yet: that is the answer.
      return false;
    }
  }

  @Override
  public List<String> endpoints() {
    return IntStream.range(0, MEMBERS).mapToObj(this::client).toList();
  }

  @Override
  public long pid(int member) {
    return member(member).pid();
  }

  @Override
  public Path dataDirectory(int member) {
    return directory(member).resolve("data");
  }

  /** Also starts a fourth member, once the others expect it. */
  @Override
  public void restart(int member) throws IOException, InterruptedException {
    launch(member);
    awaitHealthy(member);
  }

  @Override
  public boolean leads(int member) {
    JsonObject status = status(member);
    return status.has("leader") && status.get("leader").getAsString().equals(id(status));
  }

  @Override
  public void transferTo(int member) {
    Map<String, String> target = Map.of("targetID", id(member));
    IntStream.range(0, MEMBERS)
        .filter(this::leads)
        .findFirst()
        .ifPresent(leader -> call(leader, "maintenance/transfer-leadership", target, LEADER_LIMIT));
  }

  /** etcd's own name for a member. */
  public String id(int member) {
    return id(status(member));
  }

  private static String id(JsonObject status) {
    return status.getAsJsonObject("header").get("member_id").getAsString();
  }

  private JsonObject status(int member) {
    return call(member, "maintenance/status", Map.of(), LEADER_LIMIT);
  }

  /**
   * Calls the JSON form of a member's API.
   *
   * @throws OpsException when it refuses, or does not answer within the limit
   */
  @CanIgnoreReturnValue
  public JsonObject call(int member, String method, Map<String, ?> request, Duration limit) {
    HttpResponse<String> response;
    try {
      response =
          http.sendAsync(
                  HttpRequest.newBuilder(URI.create("http://" + client(member) + "/v3/" + method))
                      .timeout(limit)
                      .POST(HttpRequest.BodyPublishers.ofString(GSON.toJson(request)))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .join();
    } catch (CompletionException e) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "etcd did not answer " + method + ": " + e.getCause(), e);
    }
    if (response.statusCode() != 200) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "etcd refused " + method + ": " + response.body());
    }
    return GSON.fromJson(response.body(), JsonObject.class);
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("version", version, "environment", tuning().toString());
  }

  private Path directory(int index) {
    return root.resolve("e" + index);
  }

  /** host:port. */
  public String client(int index) {
    return HOST + ":" + (basePort + PORTS_PER_MEMBER * index);
  }

  public String peerUrl(int index) {
    return "http://" + peer(index);
  }

  private String peer(int index) {
    return HOST + ":" + (basePort + PORTS_PER_MEMBER * index + 1);
  }

  @Override
  public void close() {
    // A device can be taken away only when its process is gone.
    members.values().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
