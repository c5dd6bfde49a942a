package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.page.Statistic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leads one system through events, so that none inherits the damage of another. It replaces a
 * cluster whose calm latency does not come back, and plays an event again when its sample is
 * invalid. For one thread.
 */
final class EventRunner {
  private static final int MAX_PROBES = 5;

  /** The p99 of a few calm seconds varies by about this factor. */
  private static final double CALM_FACTOR = 2;

  /** A warm cluster with its data. */
  interface Cluster {
    /**
     * Measures an event under the steady load.
     *
     * @param earlier how often it has happened on this cluster
     */
    EventSample play(EventKind event, int earlier) throws IOException, InterruptedException;

    /** The p99 of a few seconds of the steady load; infinite if a call failed. */
    double probeMillis() throws IOException, InterruptedException;
  }

  /** Gives a cluster that has seen no event. */
  @FunctionalInterface
  interface Starter {
    Cluster start() throws IOException, InterruptedException;
  }

  private final Starter starter;
  private final Runnable ender;
  private final int reruns;
  private final Consumer<EventSample> samples;

  /** What has happened on the current cluster. */
  private final List<EventKind> history = new ArrayList<>();

  private @Nullable Cluster cluster;
  private double calmMillis;

  /**
   * @param ender ends the cluster, which the last one does not get
   * @param reruns of an invalid sample, at most; with 0, the cluster is neither checked nor
   *     replaced
   */
  EventRunner(Starter starter, Runnable ender, int reruns, Consumer<EventSample> samples) {
    this.ender = ender;
    this.starter = starter;
    this.reruns = reruns;
    this.samples = samples;
  }

  void play(EventKind event) throws IOException, InterruptedException {
    for (int run = 0; run <= reruns; run++) {
      EventSample sample = happen(readyFor(event), event);
      samples.accept(sample);
      if (reruns > 0 && event.spoilsCluster()) {
        retire();
      }
      if (sample.isValid()) {
        return;
      }
    }
  }

  private Cluster readyFor(EventKind event) throws IOException, InterruptedException {
    Cluster used = cluster;
    if (used != null && (event.isCheap() || times(event) == 0)) {
      prepare(used, event);
      if (awaitCalm(used)) {
        return used;
      }
    }
    retire();
    Cluster fresh = starter.start();
    cluster = fresh;
    if (reruns > 0) {
      calmMillis =
          Statistic.median(List.of(fresh.probeMillis(), fresh.probeMillis(), fresh.probeMillis()))
              .value();
    }
    prepare(fresh, event);
    // What its own prerequisite leaves behind belongs to the event.
    boolean _ = awaitCalm(fresh);
    return fresh;
  }

  /** Plays what the event builds on, and keeps only a sample with failed calls. */
  private void prepare(Cluster on, EventKind event) throws IOException, InterruptedException {
    Optional<EventKind> missing =
        event == EventKind.SPLIT && times(EventKind.SPLIT) > times(EventKind.MERGE)
            ? Optional.of(EventKind.MERGE)
            : event.prerequisite().filter(needed -> times(needed) <= times(event));
    if (missing.isPresent()) {
      EventSample sample = happen(on, missing.get());
      if (sample.failed() > 0) {
        samples.accept(sample);
      }
    }
  }

  private boolean awaitCalm(Cluster on) throws IOException, InterruptedException {
    boolean calm = reruns == 0 || history.isEmpty();
    for (int probe = 0; probe < MAX_PROBES && !calm; probe++) {
      calm = on.probeMillis() < CALM_FACTOR * calmMillis;
    }
    return calm;
  }

  private EventSample happen(Cluster on, EventKind event) throws IOException, InterruptedException {
    EventSample sample = on.play(event, times(event));
    history.add(event);
    return sample;
  }

  private int times(EventKind event) {
    return Collections.frequency(history, event);
  }

  /** Ends the cluster. The next event starts a new one. */
  private void retire() {
    if (cluster != null) {
      ender.run();
    }
    cluster = null;
    history.clear();
  }
}
