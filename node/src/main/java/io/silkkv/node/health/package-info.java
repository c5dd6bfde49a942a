/**
 * Finds out whether this node is slower than its neighbours, which should then lead in its place.
 */
@NullMarked
package io.silkkv.node.health;

import org.jspecify.annotations.NullMarked;
