/** Range reads, views and batches on a few keys, and the search for their serial order. */
@NullMarked
package io.silkkv.ops.chaos.range;

import org.jspecify.annotations.NullMarked;
