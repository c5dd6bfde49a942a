package io.silkkv.node.observe.admin;

import io.silkkv.node.cluster.view.ClusterView;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.NodeStatus;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's report in the {@link ClusterView} current. The status in it is built after a
 * change, and else only every few seconds. It works on the thread of the samples.
 */
public final class OwnReport {
  /** For what nobody announces, such as free space. */
  private static final int SAMPLES_PER_STATUS = 10;

  private final StatusReport statuses;
  private final Supplier<DelayReport> delays;
  private final ClusterView view;
  private final Executor thread;
  private final AtomicBoolean outdated = new AtomicBoolean();

  // Below: confined to the thread.
  private @Nullable NodeStatus status;
  private StatusReport.@Nullable Signs signs;
  private int age;

  public OwnReport(
      StatusReport statuses, Supplier<DelayReport> delays, ClusterView view, Executor thread) {
    this.statuses = statuses;
    this.delays = delays;
    this.view = view;
    this.thread = thread;
  }

  /** The map, a leader, the disk or the node's readiness has changed. For any thread. */
  public void changed() {
    if (outdated.compareAndSet(false, true)) {
      thread.execute(new PeriodicTask("reporting a change", this::build));
    }
  }

  public void read(NodeSample sample) {
    StatusReport.Signs before = signs;
    signs = statuses.signs(sample);
    if (status == null || ++age >= SAMPLES_PER_STATUS || !signs.equals(before)) {
      build();
    } else {
      view.report(status, delays.get());
    }
  }

  private void build() {
    outdated.set(false);
    age = 0;
    status = statuses.steady();
    view.report(status, delays.get());
  }
}
