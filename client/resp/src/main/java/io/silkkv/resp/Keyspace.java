package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The keys as one client of the cluster sees them. Confined to the event loop, but for creating and
 * closing.
 */
final class Keyspace implements AutoCloseable {
  private final KvClient client;
  private final WatchRegistry watches = new WatchRegistry();
  private final GatewayContext shared;
  private final DatabaseCounts census;
  private final KeyQueues queues;
  private final Scans scans;

  Keyspace(KvClientBuilder cluster, GatewayContext shared) {
    client =
        cluster
            .callbackExecutor(shared.loop())
            .waitForRoom(false)
            .maxInFlightCalls(3 * KeyQueues.MAX_CALLS)
            .build();
    this.shared = shared;
    var random = new SplittableRandom();
    var rounds =
        new Rounds(client.async(), watches, new KeyTurns(client.async(), shared, random), shared);
    queues = new KeyQueues(rounds::run, shared.loop(), shared::nanos);
    scans = new Scans(client.async(), new Cursors(random), shared);
    census = new DatabaseCounts(client.async(), shared);
  }

  AsyncKvClient client() {
    return client.async();
  }

  Pipeline newPipeline() {
    return new Pipeline(queues, shared.loop(), shared::nanos);
  }

  DatabaseCounts census() {
    return census;
  }

  WatchRegistry.Watch newWatch() {
    return watches.new Watch();
  }

  Scans scans() {
    return scans;
  }

  boolean isIdle() {
    return queues.isIdle();
  }

  /** Fails unless the cluster knows the client's credentials. They need no permission. */
  CompletableFuture<Boolean> greet() {
    return Refusal.ifPermitted(client.async().get("?"));
  }

  /** Blocks for up to three seconds. */
  @Override
  public void close() {
    client.close();
  }
}
