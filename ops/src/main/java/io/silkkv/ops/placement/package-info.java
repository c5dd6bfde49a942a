/** The commands that change shards, their replicas and leaders, and drain nodes. */
@NullMarked
package io.silkkv.ops.placement;

import org.jspecify.annotations.NullMarked;
