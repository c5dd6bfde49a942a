/** Does the disk work of a split or merge on all replicas, before its entry is proposed. */
@NullMarked
package io.silkkv.raftsm.prepare;

import org.jspecify.annotations.NullMarked;
