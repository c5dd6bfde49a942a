/**
 * Where the nodes of a cluster run. Benchmarks and chaos share these conditions and their faults.
 */
@NullMarked
package io.silkkv.ops.environment;

import org.jspecify.annotations.NullMarked;
