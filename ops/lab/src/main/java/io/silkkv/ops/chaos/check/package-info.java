/**
 * Judges what {@code chaos.load} recorded. Pure: no clocks, no threads, no cluster; the same
 * history always gets the same verdict.
 */
@NullMarked
package io.silkkv.ops.chaos.check;

import org.jspecify.annotations.NullMarked;
