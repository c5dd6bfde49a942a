/**
 * How long a cluster does not take writes when its leader dies, when leadership moves, when all
 * nodes restart one after the other, and what a follower costs that comes back after a long
 * absence. {@link io.silkkv.ops.bench.availability.AvailabilityBench} does these things to a
 * cluster of its own while {@link io.silkkv.ops.bench.availability.WriteLoad} writes; each step
 * reads what clients saw from a {@link io.silkkv.ops.bench.availability.Window} and gives {@link
 * io.silkkv.ops.bench.availability.Finding}s, which end as text, JSON and a page.
 */
@NullMarked
package io.silkkv.ops.bench.availability;

import org.jspecify.annotations.NullMarked;
