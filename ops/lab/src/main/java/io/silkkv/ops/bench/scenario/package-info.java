/**
 * A benchmark as a value, and the one way to run it. A {@link
 * io.silkkv.ops.bench.scenario.Scenario} names systems, their environment, steps of load with their
 * events, and a search. The {@link io.silkkv.ops.bench.scenario.Runner} plays the scenarios of a
 * {@link io.silkkv.ops.bench.scenario.Benchmark}.
 */
@NullMarked
package io.silkkv.ops.bench.scenario;

import org.jspecify.annotations.NullMarked;
