/** Finds out whether this node is slower than its neighbours, and then gives up its leads. */
@NullMarked
package io.silkkv.node.health;

import org.jspecify.annotations.NullMarked;
