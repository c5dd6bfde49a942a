/**
 * Clusters that faults can be done to: what every cluster can suffer, and what only some can. The
 * faults themselves are in {@code chaos.nemesis}.
 */
@NullMarked
package io.silkkv.ops.chaos.cluster;

import org.jspecify.annotations.NullMarked;
