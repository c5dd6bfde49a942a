package io.silkkv.ops.bench.generator;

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
import io.silkkv.ops.bench.system.PlainChannels;
import io.silkkv.ops.bench.system.SilkVariants;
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

/**
 * SilkKV through its Java client, with the client's defaults but the deadline, and what its variant
 * is about.
 */
final class SilkTarget implements ClusterTarget {

  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private final String system;
  private final ReadMode reads;
  private final KvClient client;
  private final AsyncKvClient async;
  private final List<String> endpoints;
  private final PlainChannels probes;
  private final Duration deadline;

  private final ScanThreads scans;

  /**
   * @param endpoints host:port of nodes
   * @param system a name of {@link SilkVariants}
   * @param deadline of each call, with its retries
   * @param inFlight most calls under way at a time
   */
  SilkTarget(
      List<String> endpoints,
      Credentials credentials,
      String system,
      Duration deadline,
      int inFlight) {
    this.system = system;
    KvClientBuilder builder =
        credentials.clientBuilder().endpoints(endpoints).maxInFlightCalls(Math.max(2048, inFlight));
    if (system.equals(SilkVariants.BACKGROUND)) {
      builder.background(true);
    } else {
      builder.deadline(deadline).attemptTimeout(Retries.ATTEMPT_TIMEOUT);
    }
    if (system.equals(SilkVariants.UNSEPARATED)) {
      builder.bulkApart(false).largeWindowBytes(Integer.MAX_VALUE);
    }
    if (system.equals(SilkVariants.THREADS)) {
      builder.ioThreads(Math.max(1, Math.min(16, Runtime.getRuntime().availableProcessors() / 2)));
    }
    this.reads =
        switch (system) {
          case SilkVariants.ANY_REPLICA -> ReadMode.ANY_REPLICA;
          case SilkVariants.STALE -> ReadMode.stale(MAX_AGE);
          default -> ReadMode.LEADER;
        };
    this.client = builder.build().reading(reads);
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
          try (KvScan scan =
              client.scan(
                  (system.equals(SilkVariants.SNAPSHOT)
                          ? ScanOptions.all().snapshot()
                          : ScanOptions.all())
                      .from(start)
                      .limit(limit))) {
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
        !system.equals(SilkVariants.UNSEPARATED)
            ? "SilkKV Java client, calls packed, scans and large writes apart"
            : "SilkKV Java client, one stream per node, calls packed");
    facts.put(
        "client_deadline_ms",
        system.equals(SilkVariants.BACKGROUND)
            ? "that of a background client"
            : String.valueOf(deadline.toMillis()));
    if (!system.equals(SilkVariants.BACKGROUND)) {
      facts.put("client_attempt_timeout_ms", String.valueOf(Retries.ATTEMPT_TIMEOUT.toMillis()));
    }
    facts.put("reads", reads.toString());
    return facts;
  }

  @Override
  public void close() {
    scans.close();
    client.close();
    probes.close();
  }
}
