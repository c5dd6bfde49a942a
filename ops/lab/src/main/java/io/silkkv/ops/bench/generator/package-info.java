/**
 * The process that sends load to a cluster: a {@link io.silkkv.ops.bench.generator.LoadGenerator}
 * with the system's own client.
 */
@NullMarked
package io.silkkv.ops.bench.generator;

import org.jspecify.annotations.NullMarked;
