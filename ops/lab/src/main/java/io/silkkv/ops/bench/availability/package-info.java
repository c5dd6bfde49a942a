/**
 * How long a cluster does not take writes when its leader dies, when leadership moves, when all
 * nodes restart one after the other, and what a follower costs that comes back after a long
 * absence.
 */
@NullMarked
package io.silkkv.ops.bench.availability;

import org.jspecify.annotations.NullMarked;
