/** Makes a working cluster of the data directories that are left after a quorum was lost. */
@NullMarked
package io.silkkv.node.cluster.recover;

import org.jspecify.annotations.NullMarked;
