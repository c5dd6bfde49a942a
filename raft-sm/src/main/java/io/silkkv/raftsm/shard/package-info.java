/**
 * The data of the shards on a node. A store belongs to the node, so that it can pass from one group
 * to another without being closed.
 */
@NullMarked
package io.silkkv.raftsm.shard;

import org.jspecify.annotations.NullMarked;
