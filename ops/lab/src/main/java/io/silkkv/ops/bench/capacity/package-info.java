/** The highest rate within a limit, and the overload beyond it. */
@NullMarked
package io.silkkv.ops.bench.capacity;

import org.jspecify.annotations.NullMarked;
