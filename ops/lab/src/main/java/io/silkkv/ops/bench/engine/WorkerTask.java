package io.silkkv.ops.bench.engine;

import java.nio.file.Path;

/**
 * All that an {@link EngineRun} must know.
 *
 * @param round from 1
 * @param directory holds nothing yet
 */
record WorkerTask(
    EngineSystems.Chosen system,
    int round,
    Path directory,
    WorkloadOptions workload,
    EngineSettings settings,
    RunPlan plan) {}
