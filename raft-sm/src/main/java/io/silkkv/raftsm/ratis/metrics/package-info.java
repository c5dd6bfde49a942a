/**
 * The Raft library's own statistics, kept cheaply: counters, gauges and the count, sum and maximum
 * of each timer, without reservoirs. {@link io.silkkv.raftsm.ratis.metrics.RaftMetrics} reads them.
 */
@NullMarked
package io.silkkv.raftsm.ratis.metrics;

import org.jspecify.annotations.NullMarked;
