/** The layer that shows a node to operators, and finds out what is slow. */
@NullMarked
package io.silkkv.node.observe;

import org.jspecify.annotations.NullMarked;
