/** Writes within one shard, from their checks to the log's result. */
@NullMarked
package io.silkkv.node.serve.rpc.write;

import org.jspecify.annotations.NullMarked;
