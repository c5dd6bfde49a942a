/** A node's control loop and event loops. */
@NullMarked
package io.silkkv.node.runtime;

import org.jspecify.annotations.NullMarked;
