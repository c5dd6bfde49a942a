/** Groups and shards as the rest of a node uses them. */
@NullMarked
package io.silkkv.raftsm.replica;

import org.jspecify.annotations.NullMarked;
