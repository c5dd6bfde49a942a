/**
 * Finds out whether this node is slower than its neighbours, which should then lead in its place.
 */
@NullMarked
package io.silkkv.node.observe.health;

import org.jspecify.annotations.NullMarked;
