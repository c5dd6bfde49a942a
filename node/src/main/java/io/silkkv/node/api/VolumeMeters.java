package io.silkkv.node.api;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.silkkv.engine.volume.VolumeFigures;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.storage.WatchedVolume;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of each volume, on a node that has several. */
public final class VolumeMeters {
  private final NodeMetrics metrics;
  private final WatchedVolume volume;

  private VolumeMeters(NodeMetrics metrics, WatchedVolume volume) {
    this.metrics = metrics;
    this.volume = volume;
  }

  public static void add(NodeMetrics metrics, List<WatchedVolume> volumes) {
    volumes.forEach(volume -> new VolumeMeters(metrics, volume).add());
  }

  private void add() {
    for (VolumeFigures.State state : VolumeFigures.State.values()) {
      Gauge.builder("silkkv.volume.state", () -> volume.tables().figures().state() == state ? 1 : 0)
          .description("1 for the present state of a volume")
          .tags("volume", volume.path().toString(), "state", state.name().toLowerCase(Locale.ROOT))
          .register(metrics.registry());
    }
    gauge("size.bytes", "Size of a volume", () -> volume.watch().figures().totalBytes());
    gauge("free.bytes", "What is free on it", () -> volume.watch().figures().freeBytes());
    gauge("tables", "SST files on it", () -> volume.tables().figures().tables());
    gauge("table.bytes", "Their size", () -> volume.tables().figures().tableBytes());
    gauge("copy.bytes", "The part that is copies", () -> volume.tables().figures().copyBytes());
    gauge("device.rate", "Its bandwidth (T)", () -> volume.tables().figures().deviceRate());
    gauge("busy", "How busy it is, 0 to 1", () -> volume.tables().figures().busy());
    counter("read.bytes", "Bytes of SST files read from it", VolumeFigures::readBytes);
    counter("written.bytes", "Bytes of SST files written to it", VolumeFigures::writtenBytes);
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder("silkkv.volume." + name, value)
        .description(description)
        .tag("volume", volume.path().toString())
        .register(metrics.registry());
  }

  private void counter(String name, String description, ToLongFunction<VolumeFigures> value) {
    FunctionCounter.builder(
            "silkkv.volume." + name,
            volume.tables(),
            each -> (double) value.applyAsLong(each.figures()))
        .description(description)
        .tag("volume", volume.path().toString())
        .register(metrics.registry());
  }
}
