/** What a node asks the other nodes, and the connections for it. */
@NullMarked
package io.silkkv.node.cluster.peer;

import org.jspecify.annotations.NullMarked;
