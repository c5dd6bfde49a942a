/** Counts answered calls: their outcomes, their latencies, and where they waited. */
@NullMarked
package io.silkkv.node.serve.rpc.count;

import org.jspecify.annotations.NullMarked;
