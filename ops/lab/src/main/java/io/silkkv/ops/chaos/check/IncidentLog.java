package io.silkkv.ops.chaos.check;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.LongSupplier;

/** The first findings of a check, each with its time. Thread-safe. */
public final class IncidentLog {
  private static final int MAX_INCIDENTS = 100;

  private final BlockingQueue<Incident> incidents = new ArrayBlockingQueue<>(MAX_INCIDENTS);
  private final LongSupplier nanoClock;

  public IncidentLog(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  public void add(Finding finding) {
    boolean _ = incidents.offer(new Incident(nanoClock.getAsLong(), finding));
  }

  public List<Incident> all() {
    return List.copyOf(incidents);
  }
}
