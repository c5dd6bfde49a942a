/**
 * What every benchmark runs in. A {@link io.silkkv.ops.bench.frame.Bench} shows its progress and
 * writes its {@link io.silkkv.ops.bench.frame.Result}. A {@link io.silkkv.ops.bench.frame.Testbed}
 * owns the devices of a system, and its {@link io.silkkv.ops.bench.frame.Worker} processes.
 */
@NullMarked
package io.silkkv.ops.bench.frame;

import org.jspecify.annotations.NullMarked;
