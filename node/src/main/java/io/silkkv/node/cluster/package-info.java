/** The layer that keeps the shard map, and makes replicas and leaders follow it. */
@NullMarked
package io.silkkv.node.cluster;

import org.jspecify.annotations.NullMarked;
