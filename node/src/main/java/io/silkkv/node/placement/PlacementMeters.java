package io.silkkv.node.placement;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.router.placement.Note;
import java.util.function.ToLongFunction;

/** The metrics of automatic placement. Its gauges are 0 on all nodes but the coordinator. */
public record PlacementMeters(Placer placer) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    gauge(
        registry,
        "alarms",
        "Alarms that keep the coordinator from moving anything",
        round -> round.plan().alarms().size());
    gauge(
        registry,
        "paused",
        "1 while automatic placement is paused",
        round -> round.plan().next().policy().paused() ? 1 : 0);
    gauge(
        registry,
        "oversized.shards",
        "Shards over placement.split-bytes that are not being split; at most 100",
        round ->
            round.plan().notes().stream()
                .filter(note -> note.kind() == Note.Kind.TOO_LARGE)
                .count());
    for (String kind : StepMessages.KINDS) {
      FunctionCounter.builder(
              "silkkv.placement.steps", placer.journal(), journal -> (double) journal.count(kind))
          .description("Steps that this node began as coordinator")
          .tag("kind", kind)
          .register(registry);
    }
    FunctionCounter.builder(
            "silkkv.placement.moved.bytes", placer.journal(), journal -> (double) journal.bytes())
        .description("Size of the replicas that those steps add")
        .register(registry);
  }

  private void gauge(
      MeterRegistry registry, String name, String description, ToLongFunction<Round> figure) {
    Gauge.builder(
            "silkkv.placement." + name,
            () -> {
              Round round = placer.last();
              return round == null ? 0 : figure.applyAsLong(round);
            })
        .description(description)
        .register(registry);
  }
}
