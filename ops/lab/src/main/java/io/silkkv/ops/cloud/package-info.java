/** The conditions of rented machines, for benchmarks and chaos. */
@NullMarked
package io.silkkv.ops.cloud;

import org.jspecify.annotations.NullMarked;
