/** Reads the times that commands take. */
@NullMarked
package io.silkkv.ops.time;

import org.jspecify.annotations.NullMarked;
