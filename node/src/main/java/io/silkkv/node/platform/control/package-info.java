/** The control loop, which runs a node's periodic work as reconcilers. */
@NullMarked
package io.silkkv.node.platform.control;

import org.jspecify.annotations.NullMarked;
