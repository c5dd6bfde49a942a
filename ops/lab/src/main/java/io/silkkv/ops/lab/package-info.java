/** The commands {@code bench} and {@code chaos}, and those of their child processes. */
@NullMarked
package io.silkkv.ops.lab;

import org.jspecify.annotations.NullMarked;
