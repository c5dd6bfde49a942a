package io.silkkv.ops.bench.engine;

import java.util.Map;

/**
 * All that a worker must know; the first line that it reads, as JSON.
 *
 * @param label name in the report
 * @param system the registered name
 * @param fixedRate bytes per second for systems with a fixed rate, else 0
 * @param options of SilkKV's engine, by key
 * @param round from 1
 * @param directory holds nothing yet
 * @param probeMillis length of each part of the device's probe; 0 for no probe
 */
record WorkerTask(
    String label,
    String system,
    long fixedRate,
    Map<String, String> options,
    int round,
    String directory,
    int probeMillis,
    WorkloadOptions workload,
    EngineSettings settings,
    RunPlan plan) {}
