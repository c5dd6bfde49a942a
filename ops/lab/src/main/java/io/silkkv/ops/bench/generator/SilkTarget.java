package io.silkkv.ops.bench.generator;

import io.grpc.StatusRuntimeException;
import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvEntry;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.bench.system.PlainChannels;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * SilkKV through its Java client, with the client's defaults but the deadline, and what its variant
 * is about.
 */
final class SilkTarget implements ClusterTarget {

  private final KvClient client;
  private final AsyncKvClient async;
  private final List<String> endpoints;
  private final PlainChannels probes;

  /**
   * @param system a name of {@link SilkVariants}
   */
  SilkTarget(List<String> endpoints, Credentials credentials, String system) {
    KvClientBuilder builder =
        credentials.clientBuilder().endpoints(endpoints).maxInFlightCalls(Drive.OPEN_IN_FLIGHT);
    if (system.equals(SilkVariants.BACKGROUND)) {
      builder.background(true);
    } else {
      builder.deadline(PeerRetries.DEADLINE).attemptTimeout(PeerRetries.ATTEMPT_TIMEOUT);
    }
    if (system.equals(SilkVariants.THREADS)) {
      builder.ioThreads(Math.max(1, Math.min(16, Runtime.getRuntime().availableProcessors() / 2)));
    }
    this.client = builder.build();
    this.async = client.async();
    this.endpoints = endpoints;
    this.probes = new PlainChannels(credentials);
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
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return async.get(key).thenApply(found -> found.map(KvEntry::value).orElse(null));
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
        .filter(leader ->
            !leader.getNodeId().isEmpty() && leader.getNodeId().equals(answer.getNodeId()))
        .map(leader -> map.node(leader.getNodeId()).address())
        .findFirst();
  }

  @Override
  public void close() {
    client.close();
    probes.close();
  }
}
