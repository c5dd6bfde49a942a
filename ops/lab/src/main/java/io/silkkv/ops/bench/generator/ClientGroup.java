package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.AsyncLoadTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Separate clients that take turns. Each has its own connections and limits. Thread-safe. */
final class ClientGroup implements AsyncLoadTarget {
  private final List<AsyncLoadTarget> clients;
  private final AtomicInteger turn = new AtomicInteger();

  ClientGroup(List<? extends AsyncLoadTarget> clients) {
    this.clients = List.copyOf(clients);
  }

  private AsyncLoadTarget next() {
    return clients.get(Math.floorMod(turn.getAndIncrement(), clients.size()));
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return next().put(key, value);
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return next().get(key);
  }

  @Override
  public void close() {
    clients.forEach(AsyncLoadTarget::close);
  }
}
