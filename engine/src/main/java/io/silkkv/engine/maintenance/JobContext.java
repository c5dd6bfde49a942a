package io.silkkv.engine.maintenance;

import io.silkkv.engine.compaction.EngineClocks;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import java.util.function.BooleanSupplier;

/**
 * What the maintenance jobs of one engine run on.
 *
 * @param stopped whether the engine is closed or has failed
 */
public record JobContext(
    BackgroundJobs jobs, EngineClocks clocks, EngineIo io, BooleanSupplier stopped) {}
