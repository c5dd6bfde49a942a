/** A node's part in its cluster: the reconcilers wired together, and whether it is ready. */
@NullMarked
package io.silkkv.node.control;

import org.jspecify.annotations.NullMarked;
