/**
 * What happens when the node can no longer keep its guarantees. Reported to by the replicas, read
 * by the HTTP end points; the only place that ends the process.
 */
@NullMarked
package io.silkkv.node.platform.fault;

import org.jspecify.annotations.NullMarked;
