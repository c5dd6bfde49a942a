/** Records a node's figures, events and slow calls, and keeps them on disk. */
@NullMarked
package io.silkkv.node.recorder;

import org.jspecify.annotations.NullMarked;
