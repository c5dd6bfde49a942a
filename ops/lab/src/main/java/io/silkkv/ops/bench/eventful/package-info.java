/** What planned and unplanned events do to the latency of a steady load. */
@NullMarked
package io.silkkv.ops.bench.eventful;

import org.jspecify.annotations.NullMarked;
