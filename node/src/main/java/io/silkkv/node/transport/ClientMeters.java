package io.silkkv.node.transport;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.node.admission.MemoryPool;

/** The metrics of {@link Connections}. */
public final class ClientMeters implements MeterBinder {
  private final Connections connections;

  public ClientMeters(Connections connections) {
    this.connections = connections;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("silkkv.connections.open", connections::open)
        .description("Connections to the client port, the spare ones included")
        .register(registry);
    Gauge.builder("silkkv.connections.limit", connections.limits()::connections)
        .description("Connections that clients may have")
        .register(registry);
    FunctionCounter.builder("silkkv.connections.refused", connections, Connections::refused)
        .description("Connections that were closed because there were too many")
        .register(registry);
    FunctionCounter.builder("silkkv.connections.evicted", connections, Connections::evicted)
        .description("Stalled connections that were closed because others needed their memory")
        .register(registry);
    bind(registry, "call", connections.calls());
    bind(registry, "receive", connections.receive());
  }

  private static void bind(MeterRegistry registry, String name, MemoryPool pool) {
    Gauge.builder("silkkv.client.memory.used.bytes", pool::used)
        .description("Memory that is reserved for clients")
        .tag("pool", name)
        .register(registry);
    Gauge.builder("silkkv.client.memory.limit.bytes", pool::limit)
        .description("Memory that may be reserved for clients")
        .tag("pool", name)
        .register(registry);
    FunctionCounter.builder("silkkv.client.memory.refused", pool, MemoryPool::refused)
        .description("Reservations that were refused")
        .tag("pool", name)
        .register(registry);
  }
}
