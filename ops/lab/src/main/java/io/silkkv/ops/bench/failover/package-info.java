/** What the loss of a leader costs its callers, and how often leaders are deposed without need. */
@NullMarked
package io.silkkv.ops.bench.failover;

import org.jspecify.annotations.NullMarked;
