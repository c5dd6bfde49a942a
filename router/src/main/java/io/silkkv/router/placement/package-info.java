/**
 * The planner: from a shard map and what the nodes report to the next steps, with their reasons.
 * {@link io.silkkv.router.placement.Placement} is the entry point. Pure functions.
 */
@NullMarked
package io.silkkv.router.placement;

import org.jspecify.annotations.NullMarked;
