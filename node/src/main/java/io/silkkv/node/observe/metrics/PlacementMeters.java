package io.silkkv.node.observe.metrics;

import io.silkkv.node.cluster.placement.Journal;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.router.placement.Note;
import io.silkkv.router.placement.Plan;
import java.util.Optional;

/** The metrics of automatic placement. Its gauges are 0 on all nodes but the coordinator. */
public record PlacementMeters(Placer placer) {
  public void bindTo(NodeMetrics metrics) {
    MetricFamilies<Optional<Plan>> all = metrics.of(placer::lastPlan);
    all.gauge("placement_alarms", now -> now.map(plan -> plan.alarms().size()).orElse(0));
    all.flag(
        "placement_paused", now -> now.filter(plan -> plan.next().policy().paused()).isPresent());
    all.gauge(
        "placement_oversized_shards",
        now ->
            now.stream()
                .flatMap(plan -> plan.notes().stream())
                .filter(note -> note.kind() == Note.Kind.TOO_LARGE)
                .count());
    MetricFamilies<Journal> steps = metrics.of(placer::journal);
    for (String kind : Journal.KINDS) {
      steps.with("kind", kind).counter("placement_steps", now -> now.count(kind));
    }
    steps.counter("placement_moved_bytes", Journal::bytes);
  }
}
