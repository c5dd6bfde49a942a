/**
 * What every benchmark runs in. A {@link io.silkkv.ops.bench.frame.Benchmark} is a scenario. It
 * sets its systems up in a {@link io.silkkv.ops.bench.frame.Site}, drives them through {@link
 * io.silkkv.ops.bench.frame.Worker} processes, and reports to its {@link
 * io.silkkv.ops.bench.frame.Bench}.
 */
@NullMarked
package io.silkkv.ops.bench.frame;

import org.jspecify.annotations.NullMarked;
