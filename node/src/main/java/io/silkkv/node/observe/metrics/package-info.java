/** A node's metrics in Prometheus' text format. Reads from the other parts, and changes nothing. */
@NullMarked
package io.silkkv.node.observe.metrics;

import org.jspecify.annotations.NullMarked;
