/** Reads times as people type them and as other programs print them. */
@NullMarked
package io.silkkv.ops.time;

import org.jspecify.annotations.NullMarked;
