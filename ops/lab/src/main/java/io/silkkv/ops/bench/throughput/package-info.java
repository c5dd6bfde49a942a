/** Systems that are up together, and take the same loads in turns. */
@NullMarked
package io.silkkv.ops.bench.throughput;

import org.jspecify.annotations.NullMarked;
