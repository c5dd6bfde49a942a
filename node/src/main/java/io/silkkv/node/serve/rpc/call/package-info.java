/** A call between its arrival and its answer, its errors, and the bounds of calls. */
@NullMarked
package io.silkkv.node.serve.rpc.call;

import org.jspecify.annotations.NullMarked;
