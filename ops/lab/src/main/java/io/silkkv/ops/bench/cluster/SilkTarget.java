package io.silkkv.ops.bench.cluster;

import io.grpc.StatusRuntimeException;
import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.bench.load.EntrySink;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** SilkKV through its Java client, with the client's defaults but the deadline and its use. */
final class SilkTarget implements ClusterTarget {

  private final Use use;
  private final KvClient client;
  private final AsyncKvClient async;
  private final List<String> endpoints;
  private final PlainChannels probes;
  private final Duration deadline;

  private final ScanThreads scans;

  /**
   * What is asked of the client.
   *
   * @param reads how fresh they are
   * @param scans how they read
   * @param separation whether large writes take turns and, with scans, a connection of their own
   * @param background whether its calls give way to others; they keep their own deadline then
   * @param allThreads whether it uses an I/O thread per two CPUs, however busy they are
   */
  record Use(
      ReadMode reads,
      ScanOptions scans,
      boolean separation,
      boolean background,
      boolean allThreads) {
    /** As an application has it that asks for nothing special. */
    static final Use DEFAULTS = new Use(ReadMode.LEADER, ScanOptions.all(), true, false, false);
  }

  /**
   * @param endpoints host:port of nodes
   * @param deadline of each call, with its retries
   * @param inFlight most calls under way at a time
   */
  SilkTarget(
      List<String> endpoints, Credentials credentials, Use use, Duration deadline, int inFlight) {
    this.use = use;
    KvClientBuilder builder =
        credentials.clientBuilder().endpoints(endpoints).maxInFlightCalls(Math.max(2048, inFlight));
    if (use.background()) {
      builder.background(true);
    } else {
      builder.deadline(deadline).attemptTimeout(Retries.ATTEMPT_TIMEOUT);
    }
    if (!use.separation()) {
      builder.bulkApart(false).largeWindowBytes(Integer.MAX_VALUE);
    }
    if (use.allThreads()) {
      builder.ioThreads(Math.max(1, Math.min(16, Runtime.getRuntime().availableProcessors() / 2)));
    }
    this.client = builder.build().reading(use.reads());
    this.async = client.async();
    this.endpoints = endpoints;
    this.probes = new PlainChannels(credentials);
    this.deadline = deadline;

    this.scans = new ScanThreads(inFlight);
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return async.put(key, value).thenAccept(version -> {});
  }

  @Override
  public CompletableFuture<Void> putAll(List<Put> puts) {
    KvBatch batch = KvBatch.create();
    puts.forEach(put -> batch.put(put.key(), put.value()));
    return async.write(batch).thenAccept(result -> {});
  }

  @Override
  public CompletableFuture<Void> update(byte[] key, byte[] value) {
    return async
        .write(KvBatch.create().ifPresent(key).put(key, value))
        .thenAccept(
            result -> {
              if (!result.applied()) {
                throw new IllegalStateException("a conditional update did not find its key");
              }
            });
  }

  @Override
  public CompletableFuture<Void> increment(byte[] key) {
    return async.increment(key, 1).thenAccept(count -> {});
  }

  @Override
  public CompletableFuture<Void> putExpiring(byte[] key, byte[] value, Duration ttl) {
    return async.put(key, value, ttl).thenAccept(version -> {});
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return async.get(key).thenApply(found -> found.map(KvEntry::value).orElse(null));
  }

  @Override
  public CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink) {
    return scans.submit(
        () -> {
          int entries = 0;
          try (KvScan scan = client.scan(use.scans().from(start).limit(limit))) {
            while (scan.hasNext()) {
              KvEntry entry = scan.next();
              sink.entry(entry.key(), entry.value());
              entries++;
            }
          }
          return entries;
        });
  }

  @Override
  public CompletableFuture<Void> delete(byte[] key) {
    return async.delete(key).thenAccept(version -> {});
  }

  @Override
  public Optional<String> leader() {
    return endpoints.stream().flatMap(endpoint -> addressIfLeader(endpoint).stream()).findFirst();
  }

  /** The map's address of the node at an endpoint, if it says that it leads the first shard. */
  private Optional<String> addressIfLeader(String endpoint) {
    GetShardMapResponse answer;
    try {
      answer =
          AdminGrpc.newBlockingStub(probes.channel(endpoint))
              .withDeadlineAfter(1, TimeUnit.SECONDS)
              .getShardMap(GetShardMapRequest.getDefaultInstance());
    } catch (StatusRuntimeException noAnswerYet) {
      return Optional.empty();
    }
    ShardMap map = ShardMap.fromProto(answer.getMap());
    return answer.getLeadersList().stream()
        .filter(leader -> leader.getShardId() == map.shards().get(0).shardId())
        .filter(
            leader ->
                !leader.getNodeId().isEmpty() && leader.getNodeId().equals(answer.getNodeId()))
        .map(leader -> map.node(leader.getNodeId()).address())
        .findFirst();
  }

  @Override
  public SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>();
    facts.put(
        "client",
        use.separation()
            ? "SilkKV Java client, calls packed, scans and large writes apart"
            : "SilkKV Java client, one stream per node, calls packed");
    facts.put(
        "client_deadline_ms",
        use.background() ? "that of a background client" : String.valueOf(deadline.toMillis()));
    if (!use.background()) {
      facts.put("client_attempt_timeout_ms", String.valueOf(Retries.ATTEMPT_TIMEOUT.toMillis()));
    }
    facts.put("reads", use.reads().toString());
    return facts;
  }

  @Override
  public void close() {
    scans.close();
    client.close();
    probes.close();
  }
}
