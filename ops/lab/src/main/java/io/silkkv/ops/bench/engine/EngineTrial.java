package io.silkkv.ops.bench.engine;

import io.silkkv.engine.VolumeProbe;
import io.silkkv.ops.bench.report.Measurement;
import java.io.IOException;

/** An {@link EngineRun} as its parent calls it, in this order. */
interface EngineTrial {
  /** Pre-fill and warm-up; the device may be limited afterwards. */
  void prepare() throws IOException, InterruptedException;

  /** Finds what the device carries, and tells the engine. */
  VolumeProbe.Result probe() throws IOException, InterruptedException;

  Measurement measure() throws IOException, InterruptedException;
}
