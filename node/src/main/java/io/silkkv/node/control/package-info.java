/** When a node's reconcilers run, whether the node is ready, and how it leaves its cluster. */
@NullMarked
package io.silkkv.node.control;

import org.jspecify.annotations.NullMarked;
