/** {@code bench cluster}: systems that are up together, and take the same loads in turns. */
@NullMarked
package io.silkkv.ops.bench.turns;

import org.jspecify.annotations.NullMarked;
