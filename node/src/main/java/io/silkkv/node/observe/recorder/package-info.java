/** Records a node's statistics, events and slow calls, and keeps them on disk. */
@NullMarked
package io.silkkv.node.observe.recorder;

import org.jspecify.annotations.NullMarked;
