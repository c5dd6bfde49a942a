package io.silkkv.node.observe.metrics;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.observe.sample.NodeSample.Traffic;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.v1.Reason;
import java.util.EnumSet;
import java.util.function.Function;

/** The metrics of a node's {@link NodeSample}: its calls, and its disks. */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class SampleMeters {
  private SampleMeters() {}

  public static void add(MetricFamilies<NodeSample> all) {
    addCalls(all);
    addScheduler(all);
    for (IoClass why : IoClass.values()) {
      Function<NodeSample, Traffic> moved = now -> now.disk().traffic().get(why.ordinal());
      MetricFamilies<NodeSample> one = all.with("class", why);
      one.with("direction", "read").counter("io_bytes", now -> moved.apply(now).readBytes());
      one.with("direction", "write").counter("io_bytes", now -> moved.apply(now).writtenBytes());
    }
  }

  private static void addCalls(MetricFamilies<NodeSample> all) {
    for (CallKind kind : EnumSet.complementOf(EnumSet.of(CallKind.FORWARDED))) {
      all.with("class", kind).histogram("call_seconds", now -> now.calls().latencies().get(kind));
    }
    all.counter("calls_served", now -> now.calls().answered());
    for (Reason reason : Reason.values()) {
      if (reason != Reason.UNRECOGNIZED && reason != Reason.REASON_UNSPECIFIED) {
        all.with("reason", reason).counter("calls_failed", now -> now.calls().failedFor(reason));
      }
    }
    all.flag("node_overloaded", NodeSample::overloaded);
    for (Shed reason : Shed.values()) {
      all.with("reason", reason).counter("calls_shed", now -> now.calls().shedFor(reason));
    }
  }

  /** Rates are bytes per second. */
  private static void addScheduler(MetricFamilies<NodeSample> all) {
    all.gauge("io_device_rate", now -> io(now).deviceRate());
    all.gauge("io_trusted_rate", now -> io(now).trustedRate());
    all.gauge("io_client_rate", now -> io(now).clientRate());
    all.gauge("io_replication_rate", now -> io(now).replicationRate());
    all.gauge("io_internal_rate", now -> io(now).internalRate());
    all.gauge("io_flush_floor_rate", now -> io(now).flushFloor());
    all.gauge("io_l0_floor_rate", now -> io(now).l0Floor());
    all.counter("io_collisions", now -> io(now).collisions());
    all.flag("io_deep_paused", now -> io(now).deepPaused());
    all.counter("io_deep_pauses", now -> io(now).pauses());
    all.gauge("io_deep_cores", now -> io(now).deepCores());
    all.gauge("io_device_iops", now -> iops(now).deviceIops());
    all.gauge("io_client_iops", now -> iops(now).clientIops());
    all.gauge("io_internal_iops", now -> iops(now).internalIops());
    all.gauge("io_log_sync_budget", now -> iops(now).logSyncs());
    all.counter("io_counted_requests", now -> iops(now).countedRequests());
    all.counter("io_counted_bytes", now -> iops(now).countedBytes());
  }

  private static IoStatistics io(NodeSample sample) {
    return sample.disk().io();
  }

  private static IopsStatistics iops(NodeSample sample) {
    return sample.disk().iops();
  }
}
