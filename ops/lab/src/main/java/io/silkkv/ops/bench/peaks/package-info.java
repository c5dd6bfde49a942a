/** Peaks of load on limited disks, and the slices of a node. */
@NullMarked
package io.silkkv.ops.bench.peaks;

import org.jspecify.annotations.NullMarked;
