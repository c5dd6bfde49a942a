package io.silkkv.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.silkkv.client.CallListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records a client's calls: the timer {@code silkkv.client.calls} by {@code operation} and {@code
 * outcome}, the counter {@code silkkv.client.retries} by {@code operation}, and the gauge {@code
 * silkkv.client.in.flight}. Thread-safe.
 */
public final class KvMetrics implements CallListener {
  private final MeterRegistry registry;
  private final Tags tags;
  private final LongAdder inFlight = new LongAdder();

  /** Bounded by the operations times the error reasons. */
  private final Map<Series, Timer> timers = new ConcurrentHashMap<>();

  private record Series(String operation, String outcome) {}

  /**
   * A listener for one client.
   *
   * @param tags keys and values for all its meters, which tell several clients apart
   */
  public KvMetrics(MeterRegistry registry, String... tags) {
    this.registry = registry;
    this.tags = Tags.of(tags);
    Gauge.builder("silkkv.client.in.flight", inFlight, LongAdder::sum)
        .description("Calls that have started and not ended")
        .tags(this.tags)
        .register(registry);
  }

  @Override
  public Call started(String operation) {
    Timer.Sample sample = Timer.start(registry);
    inFlight.increment();
    return (retries, failure) -> {
      inFlight.decrement();
      sample.stop(timers.computeIfAbsent(new Series(operation, Outcome.of(failure)), this::timer));
      if (retries > 0) {
        Counter.builder("silkkv.client.retries")
            .description("Attempts after the first of a call")
            .tags(tags.and("operation", operation))
            .register(registry)
            .increment(retries);
      }
    };
  }

  private Timer timer(Series series) {
    return Timer.builder("silkkv.client.calls")
        .description("Calls with all their attempts")
        .tags(tags.and("operation", series.operation(), "outcome", series.outcome()))
        .register(registry);
  }
}
